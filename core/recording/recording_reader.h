// RecordingReader: reads the items of one file (format.h), call by call. Any bytes are safe. The
// file may end anywhere, because its server may have been killed while it wrote.
#pragma once

#include <cstdint>
#include <fstream>
#include <optional>
#include <sstream>
#include <string>
#include <variant>
#include <vector>

#include "core/recording/format.h"

namespace wavetank {

// One call into the replica, with what its Environment has answered during it.
struct RecordedCall {
    using Answer =
        std::variant<ClockReading, std::optional<EntryRange>, std::optional<Payload>, uint64_t>;

    RecordingTag tag = RecordingTag::Start;
    Input input = Wake{};   // unless it is Start, Release or Request
    ClientRequest request;  // of Request
    std::vector<Answer> answers;
    bool whole = false;              // false: the file ends here, so answers may be missing
    std::optional<uint64_t> digest;  // if it ends a turn, and is whole

    bool ends_turn() const { return tag == RecordingTag::Start || tag == RecordingTag::Release; }
};

class RecordingReader {
 public:
    // Reads the first `bytes` bytes of the file, because its server may still write, and then the
    // blocks `tail`.
    RecordingReader(const std::string& path, uint64_t bytes, const std::string& tail);

    // Call this once, first. Nothing if the file ends before all of it.
    std::optional<RecordedStart> read_start();
    // Replaces `call` by the next one. False at the end.
    bool read_call(RecordedCall& call);
    // True if it has ended at bytes that no server has written.
    bool damaged() const { return damaged_; }

 private:
    bool read_block();
    void refuse();
    uint8_t byte();
    uint64_t number();
    uint32_t small_number();
    int64_t signed_number();
    uint64_t word();
    std::string bytes(uint64_t size);
    Payload payload();
    ClockReading reading();
    Configuration members();
    LogBase base();
    SnapshotMeta snapshot();
    std::vector<Entry> entries();
    EntryRange range();
    Options options();
    Recovered recovered();
    Recv message();
    ClientRequest request();
    void read_tag();
    void read_input(RecordedCall& call);
    RecordedCall::Answer read_answer();

    std::ifstream file_;
    std::istringstream tail_;
    std::istream* source_ = &file_;
    uint64_t left_;  // in the source
    std::string block_;
    std::size_t taken_ = 0;
    bool ended_ = false;  // all values are zero from now on
    bool damaged_ = false;
    std::optional<RecordingTag> next_;
    bool started_ = false;
    ClockReading last_reading_;
};

}  // namespace wavetank
