// ItemWriter: puts the items of format.h into a file.
#pragma once

#include <optional>
#include <string>

#include "core/recording/format.h"
#include "core/recording/recording_file.h"

namespace wavetank {

class ItemWriter {
 public:
    // `file` must outlive the writer.
    explicit ItemWriter(RecordingFile& file) : file_(file) {}

    void start(const RecordedStart& start);
    void tag(RecordingTag tag) { file_.byte(static_cast<uint8_t>(tag)); }
    // An input that no server gives to its replica has no item, and ends the recording.
    void input(const Input& input);
    void request(const ClientRequest& request);

    void answer(const ClockReading& reading);
    void answer(const std::optional<EntryRange>& entries);
    void answer(const std::optional<Payload>& piece);
    void answer(uint64_t syncs);
    void digest(uint64_t digest);

 private:
    void signed_number(int64_t value);
    void text(std::string_view text);
    void put(const Payload& payload);
    void put(const ClockReading& clock);
    void put(const Configuration& configuration);
    void put(const LogBase& base);
    void put(const SnapshotMeta& snapshot);
    void put(const Options& options);
    void put(const Recovered& recovered);
    void put(const Recv& recv);
    template <class Entries>
    void put_entries(LogIndex first, const Entries& entries);

    RecordingFile& file_;
    ClockReading last_reading_;
    std::string encoded_;
};

}  // namespace wavetank
