// Options and clients of the chat's own commands.
#include "tools/applications/chat/commands.h"

#include <fmt/format.h>

namespace wavetank {

namespace {

// The clients of a chat mostly wait for messages, so a new cluster lets its followers serve them.
Result<int> run_chat_cluster(const Program& program, const Arguments& given) {
    Arguments spread = given;
    spread.options[option::kSpread.name] = {""};
    return kClusterCommand.run(program, spread);
}

}  // namespace

constexpr CommandRow kChatClusterRows[] = {row::like(kClusterCommand)};
constexpr CommandTable kChatClusterCommand{
    .name = "cluster", .summary = nullptr, .rows = kChatClusterRows, .run = run_chat_cluster};

Result<Deployed> read_cluster(const Arguments& given, const Option& file) {
    if (!given.words.empty()) return Error{fmt::format("what is '{}'?", given.words.front())};
    if (!file.in(given)) return Error{fmt::format("--{} is missing", file.name)};
    return load_deployed(file.text(given), {.folder = option::kTls.text(given)});
}

bool begins_with_number(const std::string& reply) {
    return reply.find_first_of("0123456789") == 0;
}

ClientSession session_of(const ClientLoop& loop, ClientLoop::Lane& lane, SharedSession& shared) {
    return {lane,
            shared,
            {.client = lane.id(),
             .servers = loop.servers_from(lane.id().value()),
             .request_timeout = seconds(1),
             .operation_timeout = seconds(10)}};
}

}  // namespace wavetank
