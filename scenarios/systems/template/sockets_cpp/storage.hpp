// The file `vote` has the term and the vote, and is replaced as a whole. The file `log` only grows.
// Each of its records is a checksum and a message, whose entries replace those behind its index.
#pragma once

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <functional>

#include "message.hpp"

namespace raft {

class Storage {
 public:
    // Change these, and then call `save`.
    uint64_t term = 0, vote = 0;
    std::vector<Entry> log{Entry()};  // begins with an empty entry of index 0

    // After an error of the disk, it calls `on_error`, and ends the process.
    Storage(const std::string& folder, std::function<void()> on_error)
        : folder_(folder), on_error_(std::move(on_error)) {
        if (mkdir(folder.c_str(), 0755) != 0 && errno != EEXIST) must(-1);
        if (access((folder + "/vote").c_str(), F_OK) == 0 || errno != ENOENT) {
            const std::string bytes = read_file("/vote");
            std::string_view rest = bytes;
            if (!take(rest, term) || !take(rest, vote)) std::abort();
        }
        log_file_ = open_file("/log", O_WRONLY | O_CREAT);
        const std::string bytes = read_file("/log");
        std::string_view rest = bytes;
        off_t sound = 0;
        for (uint64_t sum = 0; take(rest, sum); sound = rest.data() - bytes.data()) {
            const std::optional<Message> record = take_message(rest);
            if (!record || sum != checksum(encode(*record))) break;
            drop_behind(record->index);
            log.insert(log.end(), record->entries.begin(), record->entries.end());
        }
        must(ftruncate(log_file_, sound));  // a crash may have torn the last record
        // After a failed sync, Linux may show data that no later sync stores. So it is written again.
        write_all(log_file_, std::string_view(bytes).substr(0, sound));
        must(lseek(log_file_, 0, SEEK_END));
        must(fsync(log_file_));
        // A new name is durable when its folder is synced.
        sync_and_close(open_file("/.", O_RDONLY));
        sync_and_close(open_file("/..", O_RDONLY));
        saved_vote_ = encode(term) + encode(vote);
        saved_ = last();
    }

    uint64_t last() const { return log.size() - 1; }
    void drop_behind(uint64_t index) {
        log.resize(index + 1);
        saved_ = std::min(saved_, index);
    }

    // Returns when all changes are durable.
    void save() {
        if (const std::string bytes = encode(term) + encode(vote); bytes != saved_vote_) {
            const int file = open_file("/vote.new", O_WRONLY | O_CREAT | O_TRUNC);
            write_all(file, saved_vote_ = bytes);
            sync_and_close(file);
            must(std::rename((folder_ + "/vote.new").c_str(), (folder_ + "/vote").c_str()));
            sync_and_close(open_file("", O_RDONLY));
        }
        if (saved_ == last()) return;
        Message record{.index = saved_};
        while (saved_ < last()) record.entries.push_back(log[++saved_]);
        write_all(log_file_, encode(checksum(encode(record))) + encode(record));
        must(fdatasync(log_file_));
    }

 private:
    ssize_t must(ssize_t result) const {
        if (result >= 0) return result;
        on_error_();
        std::abort();
    }
    static uint64_t checksum(std::string_view bytes) {  // FNV-1a
        uint64_t sum = 0xcbf29ce484222325;
        for (const char byte : bytes) sum = (sum ^ static_cast<uint8_t>(byte)) * 0x100000001b3;
        return sum;
    }
    void write_all(int file, std::string_view bytes) const {
        while (!bytes.empty()) bytes.remove_prefix(must(write(file, bytes.data(), bytes.size())));
    }
    void sync_and_close(int file) const {
        must(fsync(file));
        must(close(file));
    }
    int open_file(const char* name, int flags) const {
        return static_cast<int>(must(open((folder_ + name).c_str(), flags, 0644)));
    }
    std::string read_file(const char* name) const {
        const int file = open_file(name, O_RDONLY);
        std::string bytes, part(1 << 16, '\0');
        while (const ssize_t size = must(read(file, part.data(), part.size()))) {
            bytes.append(part, 0, size);
        }
        must(close(file));
        return bytes;
    }

    const std::string folder_;
    const std::function<void()> on_error_;
    int log_file_ = -1;
    std::string saved_vote_;
    uint64_t saved_ = 0;  // up to this index, the log is durable
};

}  // namespace raft
