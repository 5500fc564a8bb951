// Compares the order of a history's lines with that of its stamps, and orders a history by them.
//
// A recorder stamps an event and then writes it, and another thread may come in between. So two
// operations may overlap by their lines and not by their stamps, or the other way round. But such a
// recorder never writes an operation wholly below one that began after its end: that comes from
// joined files, or from several clocks.
#pragma once

#include <cstdint>

#include "sim/histories/read_history.h"

namespace wavetank {

// From the mildest to the worst.
enum class Disorder : uint8_t {
    None,
    Small,      // the orders only differ in which operations overlap
    Opposite,   // one operation is before another by the lines, and after it by the stamps
    Backwards,  // the stamps of one process decrease, so they give no order
};

struct OrderComparison {
    Disorder disorder = Disorder::None;
    // The first case of the worst disorder: `line` has a smaller stamp than `line_above`.
    uint64_t line = 0;
    uint64_t line_above = 0;
    uint64_t line_without_stamp = 0;  // the first one, or 0
};

// Requires that the history has the order of its lines, and that the stamps are its own.
OrderComparison compare_order(const RecordedHistory& history, const Stamps& stamps);

// Operations of different processes overlap if their stamps are equal. If several processes each
// end one operation and begin the next with the same stamp, no single order can express that.
enum class EqualStamps : uint8_t {
    KeepProcessOrder,  // may order operations that overlap, so only "linearizable" is certain
    AllOverlap,        // may forget the order within a process, so only "illegal" is certain
};

struct OrderedHistory {
    RecordedHistory history;  // without stamps
    bool exact = true;  // with KeepProcessOrder: there is no such case, so both results are certain
};

// Requires what compare_order requires, that no stamp is missing, and no Disorder::Backwards.
OrderedHistory in_order_of(const RecordedHistory& history, const Stamps& stamps, EqualStamps equal);

}  // namespace wavetank
