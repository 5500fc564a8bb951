// A note for each thing that a scenario asks for: operations of clients, actions and conditions of
// steps, and random faults. The note is entered when the thing is asked for, and is pending until
// somebody closes it as done. So a case that nobody has thought of gives a note, not a silent PASS.
//
// All rounds of a step, and all operations of a kind, share one entry. Nothing in a run depends on
// the notes. reports/unmet_in_runs.h joins those of all seeds.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>

namespace wavetank {

class PendingNotes {
 public:
    enum class Kind : uint8_t { Operations, Watches, Effect, Span, Claim, RandomFault, Settings };
    // With a number that is the same for all seeds.
    using Key = std::pair<Kind, uint64_t>;
    // An entry keeps the last of these that it has had.
    enum class Outcome : uint8_t { Open, WithoutEffect, Refused, Done };

    class Entry {
     public:
        bool is_done() const { return outcome_ == Outcome::Done; }
        void set_done() {
            outcome_ = Outcome::Done;
            ++times_done_;
        }
        uint64_t times_done() const { return times_done_; }
        void close(Outcome outcome, std::string note) {
            if (outcome <= outcome_) return;
            outcome_ = outcome;
            note_ = std::move(note);
        }
        // What the user is told unless it is done. For a random fault, only its name.
        const std::string& note() const { return note_; }

     private:
        friend class PendingNotes;
        Outcome outcome_ = Outcome::Open;
        uint64_t times_done_ = 0;
        std::string note_;
    };

    // `note` returns the words for the case that the entry stays open. It is called only the first
    // time. The result is valid as long as this object.
    template <class Words>
    Entry& enter(Key key, const Words& note) {
        const auto [place, is_new] = entries_.try_emplace(key);
        if (is_new) place->second.note_ = note();
        return place->second;
    }
    const std::map<Key, Entry>& entries() const { return entries_; }

 private:
    std::map<Key, Entry> entries_;
};

}  // namespace wavetank
