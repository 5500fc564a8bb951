// A replicated state machine: deterministic, and fed with the committed commands in log order
// (paper section 2). The server does not interpret the commands.
//
// application.h is the simple way to write one. Implement `Machine` directly if the state is so
// large that a copy of it takes too long.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/application/figures.h"
#include "core/base/ids.h"
#include "core/base/time.h"

namespace wavetank {

struct Command {
    std::string_view text;  // or any other bytes
    LogIndex index;         // its position in the log: a unique number that increases
    Instant time;           // the time of the log: equal on all servers, and never decreases
    SessionId session;      // of the client; a client has a new session after the old one expired
    // False for a stored command of release 0.7.0 or earlier, where values had no limit.
    bool has_limits = true;
};

inline constexpr const char* kKeyValueName = "wavetank";  // its application_name()

class Machine;
// Makes a state machine in its first state.
using MakeMachine = std::unique_ptr<Machine> (*)();

class Machine {
 public:
    virtual ~Machine() = default;

    // Carries out one committed command and returns the reply. The same sequence of commands must
    // give the same replies and the same digest on every server. A command that cannot be decoded
    // changes nothing and gets a reply that says so.
    virtual std::string apply(const Command& command) = 0;

    // This command is among the next hundreds. A state machine may fetch the memory that it will
    // need into the processor's cache, so that the commands of a batch wait for theirs together.
    virtual void prefetch(std::string_view command) const { static_cast<void>(command); }

    // Answers a query without changing anything.
    virtual std::string query(std::string_view question) const = 0;

    // The time of the log is now `time`. Called for each entry, before `apply`. Here the state
    // machine does what depends on the time alone, for example drops expired leases.
    virtual void pass(Instant time) { static_cast<void>(time); }
    // The next time at which `pass` has something to do. The leader makes sure that the log reaches
    // this time, also if no client sends anything.
    virtual Instant due() const { return Instant::never(); }
    // False if it never looks at a time. Then an idle cluster writes no entries to keep the time.
    virtual bool depends_on_time() const { return true; }
    // True if `pass` can change an answer before `due()`. Then a query on an idle cluster waits for
    // a new entry, which needs the disks. By default it is true if the class overrides `pass`.
    virtual bool queries_see_time() const { return overrides_pass_ && depends_on_time(); }
    void set_overrides_pass(bool overrides) { overrides_pass_ = overrides; }
    // A server calls its state machine from one thread. True allows a second thread, but never two
    // at once. Then the server's event loop can write to a fast disk itself, which lowers the
    // latency: if that disk stalls, the other thread runs the loop meanwhile.
    virtual bool allows_other_threads() const { return false; }

    // If you override this, data directories, backups and servers carry the name, and refuse those
    // with another one. By default it is the name of the class, which can be renamed as long as its
    // examples keep their verbs.
    virtual std::string application_name() const { return class_name_; }
    // The name that the application has chosen; empty if it has only that of its class.
    std::string chosen_name() const { return is_named_by_class_ ? "" : application_name(); }
    // True if data with this name is certainly of another application. Release 0.2.0 has also
    // stored the names of classes.
    bool excludes_name(const std::string& name) const {
        const std::string own = chosen_name();
        return !own.empty() && !name.empty() && name != own && name != class_name_;
    }
    void set_class_name(std::string name) {
        class_name_.clear();
        is_named_by_class_ = application_name().empty();
        class_name_ = std::move(name);
    }
    // For GET /metrics. Must take little time.
    virtual std::vector<ApplicationFigure> application_figures() const { return {}; }

    // --- Snapshots, taken without stopping: `freeze` marks the present state and takes little
    // time. The machine then continues to apply commands, while save_some writes the frozen state
    // in pieces. ---

    // Requires that no state is frozen.
    virtual void freeze() = 0;
    // Appends about `bytes_max` more bytes of the frozen state to `out`. Returns true after the
    // last piece; then no state is frozen any more.
    virtual bool save_some(std::string& out, std::size_t bytes_max) = 0;
    // Drops the frozen state.
    virtual void thaw() = 0;
    // Replaces the whole state by a saved one, and drops the frozen state. Returns false, and
    // changes nothing, if `saved` is not a valid saved state.
    [[nodiscard]] virtual bool load(std::string_view saved) = 0;

    // Digest of the state. Must take little time, because it is read after each command.
    virtual uint64_t digest() const = 0;

    // --- For tests ---

    // What is wrong with the state, in words; empty if nothing is. The simulator asks this after
    // each command. All servers make the same mistake, so only this finds, for example, a job queue
    // that loses a job.
    virtual std::string complaint() const { return {}; }
    // What simulated clients send; see application.h.
    virtual std::vector<std::string> examples() const { return {}; }
    // Another state machine that must give the same replies and answers, such as a simpler one. The
    // simulator then also compares with it; null if there is none.
    virtual MakeMachine model() const { return nullptr; }

 private:
    std::string class_name_;
    bool is_named_by_class_ = false;
    bool overrides_pass_ = true;  // only make_machine knows better
};

}  // namespace wavetank
