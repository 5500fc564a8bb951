// Fuzzes the data of snapshots with libFuzzer: sessions and state machine. The input is also read
// as a snapshot of version 1, and as the commands of a log, each after a byte with its size.
#include "core/server/test/snapshot_properties.h"
#include "core/server/version_1_state.h"

namespace wavetank {
namespace {

// Any commands must lead to a state whose snapshot can be loaded.
void try_as_commands(std::string_view bytes) {
    ReplicatedState state(std::make_unique<KvMachine>());
    Entry entry{.term = Term(1), .kind = EntryKind::Command};
    for (LogIndex index(1); !bytes.empty(); index = index.next()) {
        const std::string_view command = bytes.substr(1, static_cast<uint8_t>(bytes[0]));
        bytes.remove_prefix(1 + command.size());
        if (command.empty()) break;
        entry.payload = Payload::received(command, hash_bytes(command));
        entry.time = entry.time + seconds(1);
        state.apply(index, entry);
        (void)state.query(command);
    }
    CHECK(try_as_snapshot(saved(state)));
}

}  // namespace
}  // namespace wavetank

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    wavetank::try_as_snapshot(bytes);
    if (const auto converted = wavetank::convert_snapshot_of_version_1(bytes, {})) {
        wavetank::try_as_snapshot(*converted);
    }
    wavetank::try_as_commands(bytes);
    return 0;
}
