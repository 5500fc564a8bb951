// Depth-first search for one legal order (Wing & Gong 1993) that remembers visited situations (Lowe
// 2015). A situation is a set of placed operations together with the resulting value; it is
// searched only once. The frontier keeps all possibilities, while this algorithm follows one at a
// time. It is faster if appends make the value depend on the order, and if many operations have an
// unknown outcome.
//
// Three rules reduce the search. None of them changes the result:
//
//   - An observer that agrees with the value is placed at once.
//   - Operations of unknown outcome are optional. They are used class by class, in invocation
//     order, and only where they change something.
//   - With appends, the next get to complete shows how the value must begin until then, if nothing
//     can replace the value before.
#pragma once

#include <cstdint>
#include <vector>

#include "sim/check/linearizability/frontier.h"
#include "sim/check/linearizability/problem.h"

namespace wavetank::linearizability {

class Search {
 public:
    // `problem` must outlive this object.
    Search(const Problem& problem, std::size_t memory_bytes_max)
        : problem_(problem), memory_bytes_max_(memory_bytes_max) {}

    // Starts from the beginning. Uses at most `expansions_max` expansions.
    Progress run(uint64_t expansions_max);

    uint64_t expansions() const { return expansions_; }

 private:
    struct Fingerprint {
        uint64_t low = 0;
        uint64_t high = 0;
        friend bool operator==(const Fingerprint&, const Fingerprint&) = default;
    };
    // A choice, and the state to restore when it is taken back.
    struct Frame {
        uint32_t choice;         // the value of cursor_
        uint32_t used_class;     // the class whose member was placed, or kNever
        uint32_t placed_before;  // the size of placed_ before the choice
        ValueId value;
        Fingerprint placed;
        uint32_t next_read;
        uint32_t resets_placed;
    };

    void reset();
    bool enter();
    bool choose();
    bool choose_answered();
    bool choose_optional();
    bool choose_other();
    bool use(uint32_t index, const KeyOperation& as, uint32_t before);
    void take_back();
    void place_observers();
    void place(uint32_t operation, uint32_t used_class, ValueId value);
    void lift(uint32_t operation);
    void put_back(uint32_t operation);
    void mark(uint32_t operation);
    void find_target();
    bool remember();
    void grow_memory();
    uint32_t bound() const;

    const Problem& problem_;
    std::size_t memory_bytes_max_;
    uint64_t expansions_ = 0;
    bool out_of_memory_ = false;

    // The events of the operations with a known outcome that are not placed yet. They form a doubly
    // linked list by position. One extra element after the last position closes the ring.
    struct Link {
        uint32_t previous;
        uint32_t next;
    };
    std::vector<Link> links_;
    uint32_t end_ = 0;

    // The present situation.
    ValueId value_ = kAbsent;
    Fingerprint set_;               // of the placed operations
    std::vector<uint32_t> placed_;  // in the order in which they were placed
    std::vector<Frame> frames_;
    uint32_t cursor_ = 0;  // next choice to try: a position, kFirstClass + a class, or kOtherChoice
    std::vector<uint32_t> class_used_;

    // Only for appends: the gets in completion order, the first of them that is not placed, and for
    // each get the condition under which its value may be used.
    struct Target {
        uint32_t operation;
        uint32_t resets_before;         // resets of known outcome, invoked before it completes
        uint32_t unknown_resets_until;  // until then, a reset of unknown outcome may take effect
    };
    std::vector<Target> targets_;
    std::vector<uint8_t> is_placed_;
    uint32_t next_read_ = 0;
    uint32_t resets_placed_ = 0;
    ValueId target_ = kNoValue;  // the value must be a prefix of it; kNoValue if nothing is known

    std::vector<Fingerprint> visited_;  // hash table with open addressing; zero: free
    std::size_t visited_count_ = 0;
};

}  // namespace wavetank::linearizability
