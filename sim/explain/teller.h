// Collects the steps of a story. The parts below choose them: each follows one thing that a finding
// names through the course of the run, for example an entry of the log.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/explain/story.h"
#include "sim/record/oracles.h"

namespace wavetank {

class Teller {
 public:
    using Found = std::vector<const Moment*>;
    // If there are too many steps, those of low weight are left out first.
    enum Weight : uint8_t { Fault, Detail, Needed, Main, Cause, Wrong };

    // Both must outlive this object. Without a finding, the story is about the whole run.
    Teller(const Course& course, const Finding* finding);

    const Course& course() const { return course_; }
    const Subject& subject() const { return subject_; }
    // The event of the finding; without one, none is as late.
    uint64_t end() const { return end_; }
    std::size_t size() const { return chosen_.size(); }
    // The first event that was chosen so far; zero if that is only the last one.
    uint64_t beginning() const;
    // The input that made a server break the rule. If that showed at the end of a turn: some of the
    // turn's inputs, and its end. Empty if no input did.
    const std::vector<const Handled*>& deciding() const { return deciding_; }
    bool is_deciding(const Said& said) const;
    // The last of them that is a message or request; null if there is none.
    const Said* cause() const;

    // True if the finding or a step names this server.
    bool names(ServerId server) const { return named_.contains(server); }
    void name(ServerId server) { named_.insert(server); }

    bool precedes_end(const Moment& moment) const {
        return moment.event > 0 &&
               (moment.event < end_ || (moment.event == end_ && !moment.follows_failure));
    }
    // True if a step tells of this already.
    bool has(const ServerEvent& place) const;

    // All such moments until the end, in order. What was so before the first event does not count.
    template <class Wanted>
    Found find(Moment::Kind kind, const Wanted& wanted) const {
        Found found;
        for (const Moment& moment : course_.moments) {
            if (moment.kind != kind || !precedes_end(moment)) continue;
            if (wanted(moment)) found.push_back(&moment);
        }
        return found;
    }

    // The wanted message that was sent last; null if there is none.
    template <class Wanted>
    const Said* last_sent(const Wanted& wanted) const {
        const Said* found = nullptr;
        for (const Said& said : course_.messages.all()) {
            if (wanted(said) && (found == nullptr || said.last >= found->last)) found = &said;
        }
        return found;
    }

    // The same happened at these moments. Returns the step, which may be there already.
    StoryStep& choose(Weight weight, const Found& moments, std::string what);
    StoryStep& choose(Weight weight, Fact fact, const ServerEvent& place);
    // What this server has done in this event.
    StoryStep& add(Weight weight, const ServerEvent& place, std::string what);
    // That this was sent, and what became of it.
    void choose_sent(Weight weight, const Said& said);
    void choose_received(Weight weight, const Said& said);

    // In the order of time; the heaviest ones that fit.
    std::vector<StoryStep> steps();

 private:
    void find_deciding();

    struct Chosen {
        StoryStep step;
        Weight weight;
    };

    const Course& course_;
    const Subject subject_;
    const uint64_t end_;
    std::set<ServerId> named_;
    const bool has_cause_;  // the finding's own event may have decided
    std::vector<const Handled*> deciding_;
    std::vector<Chosen> chosen_;
};

std::string servers_of(const Teller::Found& moments);  // "servers 1, 3"
// The kinds of a library's messages that make up less than a tenth of them.
std::set<std::string> rare_kinds(const Course& course);
std::string kind_of(const Said& said);  // "AppendEntries" of "AppendEntries{term:3}"
// Of a library's message that is older than an election timeout or than the term of its receiver:
// " (sent 2.1 s earlier, in term 6)". Otherwise empty.
std::string words_of_age(const Course& course, const Said& said);

// For a failed step: the changes of roles, terms and members in its event. False if there are none.
bool tell_last_news(Teller& teller);
// Who has made the snapshots that the finding names by server and index.
void tell_snapshot_origins(Teller& teller);
// When the state machine of the finding's server has reached the indexes that the finding names.
void tell_machine_steps(Teller& teller);
// The last writes that have made rows of the finding's server unused.
void tell_freeing_writes(Teller& teller);
// The last command that the log has twice, under two numbers.
void tell_repeated_command(Teller& teller);
// What the client of the finding has asked and heard last.
void tell_client(Teller& teller);
// The files, commits and syncs of the finding's server. False if it has no files.
bool tell_storage(Teller& teller);
// The last checkpoint of SQLite at the finding's server, and the commits since.
void tell_checkpoints(Teller& teller);
// The configuration of the finding's server, and the voters that it does not hear.
void tell_silent_voters(Teller& teller);
// That the finding's server is a new leader which must wait for a lease, and has committed nothing.
void tell_wait_for_lease(Teller& teller);

// The first step that the states prove wrong, if there is one, and what led to it.
void tell_wrong_step(Teller& teller, std::string_view oracle);

// The faults that a story may tell. Crashes always count.
struct Suspects {
    std::vector<FaultKind> kinds;
    uint64_t beginning = 0;
    bool delays_count = true;     // otherwise a fault of the network must have lost a message
    bool old_disks_count = true;  // a disk that a server of the finding has lost at any time
};
// The last ones that have touched a server of the story.
void tell_faults(Teller& teller, const Suspects& suspects);
void tell_faults_in_force(Teller& teller);
// The last faults of any server, for a failure that names none.
void tell_last_faults(Teller& teller);
// The crash after which this server has last started, if it has had one.
void tell_last_crash(Teller& teller, ServerId server);
// The last faults that have lasted until the recovery.
void tell_faults_before_recovery(Teller& teller);
// The last error that a server of a library or an executable has got from its disk. Only of the
// story's servers, unless the whole cluster `is_concerned`.
void tell_disk_errors(Teller& teller, bool is_concerned);
// The crashes after which a server has lacked an entry, a term or a vote of the finding. They may
// do their harm much later.
void tell_lost_data(Teller& teller);
// Who has stored the write that a client has missed, and what has become of it there. True if a
// crash has lost it.
bool tell_missed_write(Teller& teller);
// The clocks that are far from the true time at the end, unless all agree.
void tell_wrong_clocks(Teller& teller, Teller::Weight weight);
// Marks the steps of these faults, and adds those that are missing.
void tell_needed_faults(Teller& teller, const ProvedFaults& proved);

// The requests and messages that do not get on, and where the servers concerned have stopped.
// Unless something `is_stuck` for sure, this tells nothing of a leader whose followers keep up.
void tell_what_is_stuck(Teller& teller, bool is_stuck);
// The last admin requests that were not refused, and the last change of the voters. If the run
// `waits` for a request, only that one, and how far it has come.
void tell_administration(Teller& teller, bool waits);
// The last line that the server has logged, unless that was before the event `since`.
void tell_logged(Teller& teller, Teller::Weight weight, ServerId server, uint64_t since);
// The role of the server at the end, and how far its log is.
void tell_position(Teller& teller, Teller::Weight weight, ServerId server);

// The deciding input, and what the server did with it.
void tell_cause(Teller& teller);
// Where threads of the finding's servers were stopped last while others ran.
void tell_interruptions(Teller& teller);
void tell_held_goroutines(Teller& teller);
// The request that the finding names, and those of the operator that its server has not answered.
void tell_open_requests(Teller& teller);

// An entry: in which terms there was one at this place, who had it, and who led these terms.
void tell_entry(Teller& teller);
// The election of the leader whose term the finding names.
void tell_leader(Teller& teller);
void tell_leader_of(Teller& teller, Term term);
// The last two elections. Every server is named then.
void tell_last_leaders(Teller& teller);
// Who voted for whom.
void tell_votes(Teller& teller);
// The first of these that the finding is about.
void tell_entry_or_votes(Teller& teller);
// The last changes of the members.
void tell_members(Teller& teller);
// What a server has begun to write, and what is not on its disk.
void tell_writes(Teller& teller);
// The last snapshot that each server of the finding has loaded since it started.
void tell_snapshots(Teller& teller);
// What a server did last with its log.
void tell_server(Teller& teller);

// What two servers have last said to each other.
void tell_link(Teller& teller);
// The same about a snapshot, although other messages may have followed.
void tell_last_piece(Teller& teller);
// The last messages of a library that came from an earlier term than that of their receiver. False
// if there are none.
bool tell_old_messages(Teller& teller);
// The last message to the finding's server whose kind is rare in this run, such as a snapshot.
void tell_rare_messages(Teller& teller);
// The message of a library's server that names the finding's entry, although its log lacks it.
void tell_claim_of_entry(Teller& teller);
// A command: to whom its client sent it, and where it is in the log.
void tell_commands(Teller& teller);
// The last commands of the log that the finding is about, with their replies.
void tell_last_commands(Teller& teller);
// A read: which write it should have seen, who answered it, and why that server believed it could.
void tell_read(Teller& teller);

}  // namespace wavetank
