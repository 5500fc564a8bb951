// The replicated part of the file store: which files there are, and of which chunks each consists.
// The chunks themselves are on the disks of the servers (chunks/).
//
// Commands, as text:
//   put SIZE CHUNK,CHUNK,... NAME  replies "stored", or "missing CHUNK,CHUNK,..."
//   have CHUNK,...                 a majority of the servers has stored these chunks
//   lost CHUNK,...                 no server has them any more
//   remove NAME
//   place SERVER ADDRESS           this server offers its chunks at this address
// Queries:
//   file NAME                      the size and the chunks; empty if there is no such file
//   list NAME, chunks CHUNK        the next files, or chunks, after this one: one in each line
//   total                          the number of files, their bytes, and the number of chunks
//   places                         lines with a server and its address
//   version                        changes when servers should compare their chunks
//
// To store a file, a client gives the command `put`, stores the missing chunks, says `have`, and
// repeats `put` until nothing is missing. So after a crash it only gives the same command again.
// The file appears, or replaces the one of the same name, with the last `put`.
#pragma once

#include <compare>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/application/application.h"

namespace wavetank {

class Catalogue final : public Application {
 public:
    std::string apply(const Command& command) override;
    std::string query(std::string_view question) const override;
    void pass(Instant time) override;
    Instant due() const override;
    std::string complaint() const override;
    void state(Archive& archive) override { archive(files_, uploads_, chunks_, places_, version_); }
    std::vector<std::string> examples() const override;
    std::string application_name() const override { return "files"; }
    bool allows_other_threads() const override { return true; }

 private:
    struct File {
        uint64_t size = 0;
        std::vector<std::string> chunks;
        friend auto operator<=>(const File&, const File&) = default;
    };
    struct Chunk {
        uint64_t users = 0;   // how often it occurs in files and uploads
        bool stored = false;  // a majority of the servers has it
    };

    std::string put(std::string_view words, Instant now);
    std::string remove(const std::string& name);
    std::string mark(std::string_view chunks, bool stored);
    std::string place(std::string_view words);
    void hold(const File& file);
    void release(const File& file);
    std::string list(std::string_view after) const;
    std::string chunks(std::string_view after) const;
    std::string total() const;

    std::map<std::string, File, std::less<>> files_;
    // Files with missing chunks. They are forgotten at this time.
    std::map<std::pair<std::string, File>, Instant> uploads_;
    std::map<std::string, Chunk, std::less<>> chunks_;  // those in files and uploads
    std::map<uint64_t, std::string> places_;            // addresses by server
    uint64_t version_ = 0;
};

}  // namespace wavetank
