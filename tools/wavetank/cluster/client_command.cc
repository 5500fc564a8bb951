// `wavetank client`: one operation on a real cluster.
#include <fmt/format.h>

#include "core/application/refuse.h"
#include "core/applications/key_value/kv.h"
#include "core/base/streams/inert_output.h"
#include "core/base/text.h"
#include "core/config/suggest.h"
#include "core/env/request_id.h"
#include "core/service/deployed.h"
#include "core/service/joining/roster_client.h"
#include "tools/wavetank/base/json_output.h"
#include "tools/wavetank/cluster/client_operators.h"
#include "tools/wavetank/cluster/commands.h"

namespace wavetank {
namespace {

// Why a command has the result "not ok".
std::string why_not_ok(const KvCommand& command) {
    const std::string key = printable(command.key);
    if (command.function != KvFunction::CompareAndSet)
        return fmt::format("there is no key '{}'", key);
    return fmt::format("nothing was stored, because the key '{}' does not have the value '{}'", key,
                       printable(command.expected));
}

int carry_out(const Program& program, const ClientCall& call, const KvCommand& command) {
    std::optional<std::string> reply;
    std::string refusal;
    talk_to(call.deployment, {.operation = call.timeout}, [&](ClientSession& session) {
        const bool reads = command.function == KvFunction::Get;
        reply = session.call(reads, encode(command), call.request_id);
        refusal = session.forbidden() + session.refused();
        if (reply) refusal = refused_size_in(*reply).value_or("");
    });
    if (!refusal.empty()) {
        program.err << "wavetank client: not done: " << refusal << "\n";
        // For a read, 1 says that there is no such key.
        return command.function == KvFunction::Get ? kExitUnknown : kExitFailed;
    }
    if (!reply) {
        const char* outcome = "it may have been done or not; with --request-id it can be repeated";
        if (!call.request_id.empty()) outcome = "repeat it with the same --request-id";
        if (command.function == KvFunction::Get) outcome = "is there a majority?";
        program.err << fmt::format("wavetank client: no answer within {}; {}\n{}",
                                   to_string(call.timeout), outcome,
                                   complaints_about(call.deployment));
        return kExitUnknown;
    }
    const std::optional<KvResult> result = decode_kv_result(*reply);
    if (!result) {
        program.err << fmt::format(
            "wavetank client: this cluster runs another application, which has its own client; it "
            "replied: {}\n",
            *reply);
        return kExitFailed;
    }
    if (command.function == KvFunction::Get && result->ok)
        InertOutput::as(OutputFormat::Raw, program.out) << result->value << "\n";
    // A script has the exit code, and may expect no message.
    if (!result->ok && program.err_is_terminal)
        program.err << "wavetank client: " << why_not_ok(command) << "\n";
    return result->ok ? kExitPassed : kExitFailed;
}

bool is_of_operators(const std::string& name) {
    return name == "status" || name == "member" || name == "transfer" || name == "snapshot";
}

Result<int> run_operation(const Program& program, const ClientCall& call) {
    const std::string& name = call.words.front();
    if (!program.examples.empty() && !is_of_operators(name)) return send_text(program, call);
    if (name == "status") {
        if (call.words.size() != 1) return Error{"write status"};
        return show_status(program, call.deployment, call.json);
    }
    if (name == "member") return change_members(program, call);
    if (name == "transfer") return transfer_leadership(program, call);
    if (name == "snapshot") return take_snapshot(program, call);
    const Result<KvCommand> command = kv_command_of(call.words);
    if (command.ok()) return carry_out(program, call, command.value());
    const std::string meant = nearest(name, {"status", "member", "transfer", "snapshot", "get",
                                             "put", "append", "cas", "delete"});
    if (meant.empty() || meant == name) return command.error();
    return Error{fmt::format("there is no operation '{}'; did you mean '{}'?", name, meant)};
}

Result<int> run_client(const Program& program, const Arguments& given) {
    if (given.words.empty()) return Error{"which operation?"};
    const std::vector<std::string> member_list = {"member", "list"};
    if (option::kJson.in(given) && given.words.front() != "status" && given.words != member_list)
        return Error{"--json is only for status and member list"};
    ClientCall call{.words = given.words, .role = option::kRole.text(given)};
    option::kTimeout.read(given, &call.timeout);
    if (option::kRequestId.in(given)) {
        call.request_id = option::kRequestId.text(given);
        if (call.request_id.empty() || call.request_id.size() > kRequestIdBytesMax) {
            return Error{fmt::format("--request-id has 1 to {} bytes", kRequestIdBytesMax)};
        }
    }
    OurCertificate certificate{.folder = option::kTls.text(given)};
    if (option::kAsClient.in(given)) certificate.name = option::kAsClient.text(given);
    Result<Deployed> deployment = load_deployed(option::kCluster.text(given), certificate);
    if (!deployment.ok()) {
        program.err << deployment.error().message << "\n";
        return kExitUsage;
    }
    call.deployment = std::move(deployment.value());
    if (is_of_operators(call.words.front())) call.deployment = with_joined_servers(call.deployment);
    return run_with_json(program, given, [&](const Program& shown, std::string* json) {
        call.json = json;
        return run_operation(shown, call);
    });
}

}  // namespace

constexpr CommandRow kClientRows[] = {
    row::text(R"(usage: wavetank client --cluster FILE OPERATION [OPTIONS]

Executes one operation on a real cluster and prints the result.

)"),
    row::verb({"get"}, "KEY", "print the value"),
    row::verb({"put"}, "KEY VALUE", "store a value"),
    row::verb({"append"}, "KEY VALUE", "add to the end of the value"),
    row::verb({"cas"}, "KEY EXPECTED NEW", "store NEW if the value is EXPECTED"),
    row::verb({"delete"}, "KEY", "remove the key and its value"),
    row::text("\n"),
    row::verb({"status"}, "", "show the state of every server"),
    row::verb({"member list"}, "", "show the members of the cluster"),
    row::verb({"member add"}, "ID", "add a running server listed in FILE"),
    row::verb({"member remove"}, "ID", "remove a server"),
    row::verb({"transfer"}, "[ID]", "transfer leadership to this server or the best one"),
    row::verb({"snapshot"}, "ID", "take a snapshot and compact this server's log"),
    row::text(R"(
examples:
  wavetank client --cluster cluster.textproto put colour green
  wavetank client --cluster find:orders get colour
)"),
    row::more(),
    row::text("\noptions:\n"),
    row::option(option::kCluster, "FILE",
                "the servers and their addresses (core/config/deployment.proto)"),
    row::option(option::kCluster, "find:NAME",
                "the cluster that is announced under this name on the local network. Without TLS, "
                "anybody there could reply, and receive what you write"),
    row::option(option::kTimeout, "TIME", "how long to wait for an answer; default 10s"),
    row::option(option::kRole, "voter|learner",
                "for member add; a new voter first gets the whole log"),
    row::option(option::kRole, "witness",
                "the same as voter; it serves no client if its own FILE gives it priority 0"),
    row::output(option::kJson,
                "for status and member list: also write the result as JSON; - prints only that"),
    row::option(option::kRequestId, "ID",
                "an idempotency key for this write, at most 255 bytes. If it is repeated with the "
                "same ID, it is executed only once, and has the same result. The cluster remembers "
                "it for an hour or for 100000 later ones (`sessions` in FILE)"),
    row::option(option::kTls, "DIR",
                "use mutual TLS 1.3 with the certificates in DIR; the default is the folder that "
                "FILE names, if any"),
    row::option(option::kAsClient, "NAME", "use NAME.pem and NAME.key in DIR; default client"),
    row::text(R"(
With TLS, the certificate has rights: read (get), write (put, append, cas,
delete), admin (member add, member remove, transfer, snapshot). Each one may use
status and member list.

more examples:
  wavetank client --cluster cluster.textproto member add 4
  id=$(uuidgen); until wavetank client --cluster cluster.textproto \
      --request-id "$id" append orders " 4711"; do sleep 1; done
  wavetank client --cluster cluster.textproto --tls certificates \
      --as-client alice get colour

Write -- before a key or value that may begin with a dash.

exit code: 0 done; 1 there is no such key, the value is not EXPECTED, or a write
is refused; 2 no answer in time, so the outcome is unknown, or a read is
refused; 64 wrong usage or file
)"),
    row::required(option::kCluster),
};

constexpr CommandTable kClientCommand{
    .name = "client",
    .summary = "read and write on a real cluster, or change its members",
    .rows = kClientRows,
    .run = run_client};

}  // namespace wavetank
