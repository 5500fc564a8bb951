#include "sim/hosting/exec/maelstrom/maelstrom_node.h"

#include <fmt/format.h>

#include <charconv>
#include <nlohmann/json.hpp>

#include "core/base/time.h"
#include "sim/hosting/exec/maelstrom/message_words.h"
#include "sim/hosting/exec/run_exit.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

// Maelstrom waits as long for the answers to `init`.
constexpr Duration kInitTime = seconds(10);
// Clients wait for these answers, but not for long: a node may work without giving one.
constexpr Duration kClientsWaitMax = seconds(1);

// Maelstrom's errors that say that a request has no effect. After any other one, nobody knows.
bool is_definite_error(int code) {
    return std::set{1, 10, 11, 12, 14, 20, 21, 22, 30}.contains(code);
}

// No such key, or another value than expected: the errors that are results of an operation.
bool is_result_error(int code, int kind) {
    return (code == 20 && kind != WT_WRITE) || (code == 22 && kind == WT_CAS);
}

std::string type_of_request(int kind) {
    return kind == WT_READ ? "read" : kind == WT_WRITE ? "write" : "cas";
}

}  // namespace

uint64_t MaelstromNumbers::of(wt_bytes bytes) {
    const std::string text(static_cast<const char*>(bytes.data), bytes.size);
    const uint64_t number = numbers_.try_emplace(text, numbers_.size() + 1).first->second;
    texts_.try_emplace(number, text);
    return number;
}

std::string MaelstromNumbers::text(const nlohmann::json& value) const {
    const auto found =
        value.is_number_unsigned() ? texts_.find(value.get<uint64_t>()) : texts_.end();
    return found == texts_.end() ? "a value that nobody has written: " + value.dump()
                                 : found->second;
}

MaelstromNode::MaelstromNode(Parts parts) : parts_(std::move(parts)) {
    wt_log(host_, ("its name is " + name_of(host_->id)).c_str());
    ++cluster_.open_inits;
    nlohmann::json names = nlohmann::json::array();
    for (uint32_t id = 1; id <= host_->servers; ++id) names.push_back(name_of(id));
    give({.kind = MaelstromClients::kInit},
         {{"type", "init"}, {"node_id", name_of(host_->id)}, {"node_ids", names}});
}

std::string MaelstromNode::name_of(uint32_t id) const {
    return fmt::format("n{}", id - 1 + parts_.first_number);
}

void MaelstromNode::fail(const std::string& deed) const {
    exit_as_failure(kCrashRule, fmt::format("the node {} {}", name_of(host_->id), deed));
}

// The message has no effect.
void MaelstromNode::drop(const std::string& type, const std::string& why) {
    if (cluster_.complaints.is_one_too_many(type)) fail(why);
    cluster_.last_dropped = why;
    wt_log(host_, ("this is dropped: the node " + why).c_str());
}

bool MaelstromNode::ask(uint64_t request, const wt_operation& operation) {
    const Duration age{wt_elapsed(host_) - started_};
    if (!cluster_.has_answered && age >= kInitTime) {
        fail("has not answered init with init_ok for 10 s: it " +
             (cluster_.last_dropped.empty()
                  ? "must write each message to standard output, end it with a newline, and flush"
                  : cluster_.last_dropped));
    }
    if (cluster_.open_inits > 0 && age < kClientsWaitMax) return false;
    nlohmann::json body = {{"type", type_of_request(operation.kind)},
                           {"key", cluster_.keys.of(operation.key)}};
    if (operation.kind == WT_CAS) body["from"] = cluster_.values.of(operation.expected);
    if (operation.kind != WT_READ)
        body[operation.kind == WT_CAS ? "to" : "value"] = cluster_.values.of(operation.value);
    wt_log(host_, ("gets this as " + body.dump()).c_str());
    give({.number = request, .kind = operation.kind}, std::move(body));
    return true;
}

void MaelstromNode::give(MaelstromClients::Request request, nlohmann::json body) {
    const MaelstromClients::Sender client = cluster_.clients.open(host_->id, request);
    body["msg_id"] = client.msg_id;
    const nlohmann::json message = {
        {"src", client.name}, {"dest", name_of(host_->id)}, {"body", std::move(body)}};
    input_ += message.dump() + "\n";
}

bool MaelstromNode::exchange() {
    has_input_ = !input_.empty();
    if (has_input_) parts_.write_input(std::exchange(input_, {}));
    return has_input_;
}

// A message begins with a random number, because Maelstrom never repeats one, but Wavetank does.
void MaelstromNode::receive(std::string_view bytes) {
    uint64_t number = 0;
    std::from_chars(bytes.begin(), bytes.end(), number);
    if (received_.insert(number).second) input_.append(bytes.substr(bytes.find('{'))) += '\n';
}

std::string MaelstromNode::words_of_message(std::string_view bytes) {
    return words_of_body(nlohmann::json::parse(bytes.substr(bytes.find('{'))).at("body"));
}

bool MaelstromNode::take_output(std::string_view text) {
    const std::string line(text);
    const std::size_t begin = line.find_first_not_of(" \t\r");
    if (begin == line.npos || line[begin] != '{')
        fail("writes what is no message; a log belongs on standard error: " + line);
    if (line.find('}') == line.npos)
        fail("writes what is no message; each must be on one line: " + line);
    try {
        pass_on(nlohmann::json::parse(line), line);
    } catch (const nlohmann::json::exception& error) {
        fail(fmt::format("writes what is no message ({}): {}", error.what(), line));
    }
    return true;
}

void MaelstromNode::pass_on(const nlohmann::json& message, const std::string& line) {
    for (const char* field : {"dest", "body"}) {
        if (!message.contains(field))
            fail(fmt::format("writes a message without {}: {}", field, line));
    }
    const std::string to = message.at("dest");
    const nlohmann::json& body = message.at("body");
    if (to.starts_with('c')) return answer(to, body, line);
    uint32_t id = host_->servers;
    while (id > 0 && name_of(id) != to) --id;
    if (id == 0) {
        fail(fmt::format("sends to '{}', which is no server; they are {} to {}", to, name_of(1),
                         name_of(host_->servers)));
    }
    const std::string storm = cluster_.storm.on_message(
        body.contains("type") ? body.at("type").dump() : "none", wt_elapsed(host_), !has_input_);
    if (!storm.empty()) exit_as_unknown(storm);
    if (id == host_->id) {
        input_ += line + "\n";
        return;
    }
    const std::string bytes = std::to_string(wt_random(host_)) + line;
    wt_send(host_, id, bytes.data(), bytes.size());
    parts_.on_message();
}

void MaelstromNode::answer(const std::string& client, const nlohmann::json& body,
                           const std::string& line) {
    const std::string type = body.value("type", "");
    const MaelstromClients::Sender asker{client, body.value("in_reply_to", uint64_t{0})};
    if (!body.contains("in_reply_to"))
        return drop(type, "writes an answer whose body has no in_reply_to: " + line);
    if (!cluster_.clients.has_sent(asker)) {
        return drop(type, fmt::format("answers msg_id {}, but {} has not sent that: {}",
                                      asker.msg_id, client, line));
    }
    cluster_.complaints.understood(type);
    cluster_.has_answered = true;
    const auto request = cluster_.clients.close(asker);
    if (!request) return;
    if (request->kind == MaelstromClients::kInit) {
        --cluster_.open_inits;
        return;
    }
    const ServerAnswer answer = answer_in(request->kind, body, line);
    if (answer.kind == ServerAnswer::Kind::Done || answer.kind == ServerAnswer::Kind::Absent)
        cluster_.storm.on_answer();
    parts_.on_answer(request->number, request->kind, answer);
}

ServerAnswer MaelstromNode::answer_in(int kind, const nlohmann::json& body,
                                      const std::string& line) const {
    using Kind = ServerAnswer::Kind;
    const std::string type = body.value("type", "");
    if (type == "error") {
        const int code = body.value("code", 0);
        if (is_result_error(code, kind)) return {Kind::Absent};
        wt_log(host_, ("answers with " + body.dump()).c_str());
        return {is_definite_error(code) ? Kind::Refused : Kind::Unknown};
    }
    if (type != type_of_request(kind) + "_ok") {
        fail(fmt::format("answers with the type '{}'; it must be {}_ok or error: {}", type,
                         type_of_request(kind), line));
    }
    if (kind != WT_READ) return {Kind::Done};
    if (!body.contains("value")) fail("answers with a read_ok that has no value: " + line);
    const nlohmann::json& value = body.at("value");
    if (value.is_null()) return {Kind::Absent};
    wt_log(host_, ("answers with the value " + value.dump()).c_str());
    return {Kind::Done, cluster_.values.text(value)};
}

}  // namespace wavetank
