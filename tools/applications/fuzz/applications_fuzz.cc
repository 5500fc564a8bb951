// A libFuzzer target for the commands, queries and snapshots of the applications, the lines of
// beanstalkd's protocol, and the chat's file of peers. The first byte chooses the reader. Then come
// commands, separated by ';'. A query begins with '?'. A part that begins with '!' damages a
// snapshot: its next two bytes are an offset, and the others are written there.
#include <algorithm>
#include <filesystem>

#include "core/base/check.h"
#include "core/base/text.h"
#include "core/process/temporary_folder.h"
#include "tools/applications/chat/chat.h"
#include "tools/applications/chat/peers_file.h"
#include "tools/applications/chat/words.h"
#include "tools/applications/files/catalogue.h"
#include "tools/applications/job_queue/beanstalk/request.h"
#include "tools/applications/job_queue/job_queue.h"
#include "tools/applications/stack/stack.h"

namespace wavetank {
namespace {

std::string snapshot_of(Machine& machine) {
    std::string bytes;
    machine.freeze();
    CHECK(machine.save_some(bytes, SIZE_MAX));
    return bytes;
}

// An accepted state gets no commands: `load` checks only the form, and relies on the checksum of a
// snapshot for its content.
void try_as_snapshot(MakeMachine make, std::string bytes, std::string_view damage) {
    Decoder in(damage);
    const std::size_t low = in.u8();
    const std::size_t offset = (low + std::size_t{in.u8()} * 256) % bytes.size();
    const std::string_view other = in.rest();
    bytes.replace(offset, other.size(), other);
    const std::unique_ptr<Machine> machine = make();
    const std::string before = snapshot_of(*machine);
    if (machine->load(bytes)) {
        CHECK(make()->load(snapshot_of(*machine)));
    } else {
        CHECK(snapshot_of(*machine) == before);
    }
}

// No command may break the rules of the state. A copy from a snapshot must give the same replies.
void try_as_commands(MakeMachine make, std::string_view input) {
    const std::unique_ptr<Machine> machine = make();
    const std::unique_ptr<Machine> copy = make();
    Command command{.session = SessionId(1)};
    while (!input.empty()) {
        command.text = chat::cut(input, ';');
        if (command.text.starts_with('!')) {
            try_as_snapshot(make, snapshot_of(*machine), command.text.substr(1));
            CHECK(copy->load(snapshot_of(*machine)));
        } else if (command.text.starts_with('?')) {
            CHECK(machine->query(command.text.substr(1)) == copy->query(command.text.substr(1)));
        } else {
            command.index = command.index.next();
            command.time = command.time + seconds(command.text.empty() ? 100'000 : 1);
            machine->pass(command.time);
            copy->pass(command.time);
            CHECK(machine->apply(command) == copy->apply(command));
            CHECK(machine->complaint().empty());
        }
    }
    CHECK(machine->digest() == copy->digest());
    CHECK(machine->application_figures() == copy->application_figures());
}

// The name of a tube becomes one word of a command.
void try_as_beanstalk_lines(std::string_view input) {
    while (!input.empty()) {
        const beanstalk::Request request = beanstalk::read_request(chat::cut(input, ';'));
        if (!request.error.empty()) continue;
        CHECK(!request.verb.empty());
        CHECK(std::ranges::all_of(request.tube, [](char c) { return c > ' '; }));
    }
}

// Adding a peer keeps the others.
void try_as_peers(std::string_view text) {
    static const auto folder = TemporaryFolder::make("fuzz");
    CHECK(folder.ok());
    const std::string file = folder.value().path_of("cluster.peers");
    std::filesystem::remove(file);
    CHECK(!write_file(file, text));
    Result<std::vector<chat::PeerName>> expected = chat::read_peers(file);
    if (!expected.ok()) return;
    const chat::PeerName added{.cluster = "find:added"};
    if (std::ranges::count(expected.value(), added) == 0) expected.value().push_back(added);
    CHECK(!chat::add_peer(file, added));
    CHECK(chat::read_peers(file).value() == expected.value());
}

void try_as_input(std::string_view input) {
    if (input.starts_with('b')) try_as_beanstalk_lines(input.substr(1));
    if (input.starts_with('c')) try_as_commands(make_machine<Chat>, input.substr(1));
    if (input.starts_with('f')) try_as_commands(make_machine<Catalogue>, input.substr(1));
    if (input.starts_with('j')) try_as_commands(make_machine<JobQueue>, input.substr(1));
    if (input.starts_with('p')) try_as_peers(input.substr(1));
    if (input.starts_with('s')) try_as_commands(make_machine<Stack>, input.substr(1));
}

}  // namespace
}  // namespace wavetank

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    wavetank::try_as_input({reinterpret_cast<const char*>(data), size});
    return 0;
}
