// Follows one write of a client through the files of all servers, by the bytes of its key and its
// value. The files are searched before and after each crash, so a loss has its very crash.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/applications/key_value/kv.h"
#include "core/env/client_messages.h"
#include "core/env/request_id.h"
#include "sim/observe/host_watcher.h"

namespace wavetank {

// A server has got or lost its copies of the write.
struct CopyChange {
    enum class Kind : uint8_t {
        Stores,
        LosesInCrash,  // or with its disk
        LosesInStart,  // the crash has left it, but the next start has removed it
        Removes,       // while it runs
    };
    Kind kind;
    ServerId server;
    uint64_t event = 0;  // of the crash; otherwise that in which the change was seen
    std::string path = {};
    bool may_be_other = false;  // Stores: another command has the same bytes

    bool is_loss() const { return kind == Kind::LosesInCrash || kind == Kind::LosesInStart; }
};

class FollowedWrite {
 public:
    // Shorter values also occur by chance.
    static constexpr std::size_t kValueBytesMin = 3;

    void follow(const CommandName& name) { name_ = name; }
    // The event in which it has first reached a server. Zero: it has not, or no files are seen.
    uint64_t asked() const { return disks_.empty() ? 0 : asked_; }
    const std::string& words() const { return words_; }  // "put k1 2.1"
    bool is_too_short() const { return wanted_.value.size() < kValueBytesMin; }
    bool has_twin() const { return has_twin_; }  // another command with the same bytes
    const std::vector<CopyChange>& changes() const { return changes_; }
    // Those that had a copy at their last search.
    std::vector<ServerId> holders() const;

    void on_event(uint64_t event);
    void on_request(const ClientRequest& request);
    void on_reply(ServerId server, const ClientReply& reply);
    void on_step(ServerId server, FileSearch search);
    void on_send(ServerId server);
    void on_crash(ServerId server);  // before its files change
    void on_start(ServerId server);
    void on_wiped(ServerId server);
    void search_all();

 private:
    using Place = std::pair<uint64_t, uint64_t>;  // inode and offset
    struct Disk {
        FileSearch search;
        std::optional<std::set<Place>> all;  // of the same bytes, at the last search
        std::set<Place> own;                 // those that are copies of the write
        uint64_t unpaid_bytes = 0;           // of the last search
        uint64_t crash = 0;                  // the event of the last one
        bool crashes = false;                // it has not been searched since
        bool starts = false;                 // it has sent nothing since
        bool is_lost = false;
    };
    void search(ServerId server, Disk& disk);
    bool has_same_bytes(const KvCommand& other) const;

    std::optional<CommandName> name_;
    std::vector<KvCommand> earlier_;  // until the write is known
    WantedPair wanted_;
    std::string words_;
    ClientId client_;
    uint64_t request_ = 0;
    uint64_t event_ = 0;
    uint64_t asked_ = 0;
    bool is_over_ = false;  // for its client
    bool has_twin_ = false;
    std::map<ServerId, Disk> disks_;
    std::vector<CopyChange> changes_;
};

}  // namespace wavetank
