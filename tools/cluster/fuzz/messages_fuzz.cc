// A libFuzzer target for the small messages and texts with which a real cluster is found, joined
// and administered. The first byte chooses the readers. If a reader accepts a value, it must also
// accept the written form of that value, and read the same from it.
#include <filesystem>

#include "core/application/figures.h"
#include "core/base/check.h"
#include "core/base/text.h"
#include "core/config/host.h"
#include "core/discovery/message.h"
#include "core/env/administration.h"
#include "core/env/backup_messages.h"
#include "core/process/temporary_folder.h"
#include "core/service/joining/roster_files.h"
#include "core/tcp/roster/roster_messages.h"
#include "core/tls/certificate_name.h"
#include "tools/relay/cuts.h"

namespace wavetank {
namespace {

constexpr auto kEncode = [](const auto& value) { return encode(value); };
constexpr auto kPrint = [](const auto& value) { return to_string(value); };

template <class Value>
const Value* value_in(const std::optional<Value>& read) {
    return read ? &*read : nullptr;
}
template <class Value>
const Value* value_in(const Result<Value>& read) {
    return read.ok() ? &read.value() : nullptr;
}

template <class Read, class Write>
void check_round_trip(std::string_view bytes, const Read& read, const Write& write) {
    const auto first = read(bytes);
    if (value_in(first) == nullptr) return;
    const std::string written = write(*value_in(first));
    const auto second = read(written);
    CHECK(value_in(second) != nullptr);
    CHECK(write(*value_in(second)) == written);
}

void try_as_datagram(std::string_view bytes) {
    if (const auto read = decode_announcement(bytes)) CHECK(encode(*read) == bytes);
    std::string padded(bytes);
    padded.resize(kDatagramBytesMax);
    check_round_trip(padded, decode_question, kEncode);
}

void try_as_body(std::string_view bytes) {
    check_round_trip(bytes, decode_roster_request, kEncode);
    check_round_trip(bytes, decode_roster_reply, kEncode);
    check_round_trip(bytes, decode_members_request, kEncode);
    check_round_trip(bytes, decode_transfer_request, kEncode);
    check_round_trip(bytes, decode_server_status, kEncode);
    check_round_trip(bytes, decode_confirmed_index, encode_confirmed_index);
    check_round_trip(bytes, decode_snapshot_piece_request, kEncode);
    check_round_trip(bytes, decode_snapshot_piece_reply, kEncode);
    check_round_trip(bytes, decode_figures, encode_figures);
}

void try_as_text(std::string_view text) {
    check_round_trip(text, parse_address, kPrint);
    check_round_trip(text, parse_certificate_name, to_uri);
    check_round_trip(text, parse_cuts, kPrint);
    check_round_trip(text, parse_delays, kPrint);
    // Addresses are single words in files and logs.
    if (const Result<Address> address = parse_listen_address(text, 1); address.ok()) {
        const std::string word = to_string(address.value());
        for (const char c : word) CHECK(static_cast<uint8_t>(c) > uint8_t{' '});
        CHECK(parse_address(word).ok());
    }
    // Servers send the hosts of a cluster's file to each other.
    if (const Result<std::string> host = read_host(std::string(text)); host.ok()) {
        CHECK(parse_address(to_string(Address{.host = host.value(), .port = 1})).ok());
    }
}

void try_as_joined_servers(std::string_view text) {
    static const auto folder = TemporaryFolder::make("fuzz");
    CHECK(folder.ok());
    const std::string path = folder.value().path_of("joined-servers");
    std::filesystem::remove(path);
    CHECK(!write_file(path, text));
    const Result<RosterFiles::Joined> joined = RosterFiles(folder.value().path()).joined(7);
    if (!joined.ok()) return;
    for (const auto& [id, server] : joined.value()) {
        CHECK(id);
        CHECK(parse_address(to_string(server.address)).ok());
    }
}

}  // namespace
}  // namespace wavetank

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    const std::string_view input(reinterpret_cast<const char*>(data), size);
    if (input.starts_with('d')) wavetank::try_as_datagram(input.substr(1));
    if (input.starts_with('b')) wavetank::try_as_body(input.substr(1));
    if (input.starts_with('t')) wavetank::try_as_text(input.substr(1));
    if (input.starts_with('j')) wavetank::try_as_joined_servers(input.substr(1));
    return 0;
}
