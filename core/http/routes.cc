// A table of paths, and a function for each of them.
#include "core/http/routes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "core/application/omitted_reply.h"
#include "core/application/refuse.h"
#include "core/client/ask_status.h"
#include "core/http/event_stream.h"
#include "core/http/header_fields.h"
#include "core/http/json.h"
#include "core/http/target.h"
#include "core/http/waiting_answers.h"

namespace wavetank {
namespace {

constexpr std::string_view kKvPrefix = "/v1/kv/";
constexpr std::string_view kQueryPrefix = "/v1/query/";
constexpr const char* kMayHave = "it may have taken effect, or may still do so";
constexpr const char* kNothingWithKey =
    "An earlier request with this Idempotency-Key may still take effect, but this one did nothing";
constexpr const char* kWithKey =
    "Repeat it with the same Idempotency-Key: it will be executed only once";
constexpr const char* kWithoutKey = "With an Idempotency-Key it could be repeated safely";

HttpAnswer unavailable(std::string_view why) {
    HttpAnswer answer = refusal(503, why);
    answer.fields.emplace_back("Retry-After", "1");
    return answer;
}

HttpAnswer not_allowed(std::string_view method, const std::string& allowed) {
    HttpAnswer answer =
        refusal(405, fmt::format("{} is not allowed here; allowed: {}", method, allowed));
    answer.fields.emplace_back("Allow", allowed);
    return answer;
}

// True if `word` is in the list, whose words are separated by blanks or commas.
bool has_word(std::string_view list, std::string_view word) {
    while (!list.empty()) {
        const std::size_t end = std::min(list.find_first_of(", "), list.size());
        if (end > 0 && list.substr(0, end) == word) return true;
        list.remove_prefix(std::min(end + 1, list.size()));
    }
    return false;
}

// A server that has lost its disk refuses its status.
std::string no_answer(ServerId self, const ClientSession& session) {
    if (!session.refused().empty()) return session.refused();
    return fmt::format("server {} does not answer its own gateway", self.value());
}

// The request id in the field Idempotency-Key. Quotation marks around it are optional.
Result<std::string> request_id_of(const HttpRequest& request) {
    std::string id = request.idempotency_key.value_or("");
    if (id.size() > 1 && id.starts_with('"') && id.ends_with('"')) id = id.substr(1, id.size() - 2);
    const bool fits = !id.empty() && id.size() <= kRequestIdBytesMax;
    if (fits || !request.idempotency_key) return id;
    return Error{fmt::format("an Idempotency-Key has 1 to {} bytes", kRequestIdBytesMax)};
}

// The answer for a command that was carried out.
HttpAnswer answer_to(const KvCommand& command, const std::string& reply, bool raw) {
    if (const auto why = refused_size_in(reply)) return refusal(409, *why);
    const std::optional<KvResult> decoded = decode_kv_result(reply);
    if (!decoded) {
        return refusal(502,
                       "the reply is not one of the key-value store: the cluster runs another "
                       "application. All servers need the same program, and an application gets "
                       "/v1/command only if its examples() are not empty");
    }
    const KvResult& result = *decoded;
    if (command.function == KvFunction::CompareAndSet && !result.ok) {
        return refusal(412, "the key does not have the expected value; nothing was stored");
    }
    if (!result.ok) return refusal(404, "there is no such key");
    if (command.function == KvFunction::Delete) return {.body = flag_json("deleted", true)};
    if (command.function != KvFunction::Get) return {.body = flag_json("stored", true)};
    if (raw) return {.content_type = "application/octet-stream", .body = result.value};
    return {.body = value_json(command.key, result.value)};
}

}  // namespace

struct Routes::Call {
    const HttpRequest& request;
    const RequestTarget& target;
    const std::string& request_id;  // empty: none
    const Done& done;
};

struct Routes::Route {
    // The applications that have this path.
    enum class Of : uint8_t { All, KeyValue, Text };

    std::string_view path;
    bool prefix;          // matches all longer paths as well
    const char* allowed;  // allowed methods
    const char* queries;  // allowed names in the query
    Purpose purpose;
    Of of;
    void (Routes::*reads)(const Call&);
    void (Routes::*writes)(const Call&);
};

const Routes::Route Routes::kRoutes[] = {
    {kKvPrefix, true, "GET, HEAD, PUT, POST, DELETE", "raw expected", Purpose::Data,
     Route::Of::KeyValue, &Routes::kv, &Routes::kv},
    {"/v1/command", false, "POST", "", Purpose::Data, Route::Of::Text, nullptr, &Routes::command},
    {kQueryPrefix, true, "GET, HEAD", "unless", Purpose::Data, Route::Of::Text, &Routes::query,
     nullptr},
    {"/v1/members", false, "GET, HEAD, POST", "", Purpose::Look, Route::Of::All,
     &Routes::get_members, &Routes::post_members},
    {"/v1/transfer", false, "POST", "", Purpose::Look, Route::Of::All, nullptr, &Routes::transfer},
    {"/livez", false, "GET, HEAD", "", Purpose::Probe, Route::Of::All, &Routes::live, nullptr},
    {"/readyz", false, "GET, HEAD", "", Purpose::Probe, Route::Of::All, &Routes::ready, nullptr},
    {"/healthz", false, "GET, HEAD", "", Purpose::Probe, Route::Of::All, &Routes::ready, nullptr},
    {"/settledz", false, "GET, HEAD", "", Purpose::Look, Route::Of::All, &Routes::settled, nullptr},
    {"/metrics", false, "GET, HEAD", "", Purpose::Look, Route::Of::All, &Routes::metrics, nullptr},
};

const Routes::Route* Routes::find(std::string_view path) {
    for (const Route& route : kRoutes) {
        if (route.prefix ? path.starts_with(route.path) : path == route.path) return &route;
    }
    return nullptr;
}

Purpose Routes::purpose_of(const HttpRequest& request) {
    const Result<RequestTarget> target = parse_target(request.target);
    const Route* route = target.ok() ? find(target.value().path) : nullptr;
    if (route == nullptr) return Purpose::Look;
    if (route->path != kQueryPrefix || request.method == "POST") return route->purpose;
    const bool waits = target.value().find("unless") != nullptr;
    return request.wants_events || waits ? Purpose::Events : route->purpose;
}

void Routes::handle(const HttpRequest& request, const Done& done) {
    if (const auto refused = refuse_foreign_page(request, setup_.names)) return done(*refused);
    const Result<RequestTarget> target = parse_target(request.target);
    if (!target.ok()) return done(refusal(400, target.error().message));
    const Route* route = find(target.value().path);
    const Route::Of other = setup_.text ? Route::Of::KeyValue : Route::Of::Text;
    if (route == nullptr || route->of == other) {
        return done(refusal(
            404, fmt::format("there is nothing at this path; the paths are {}, /v1/members, "
                             "/v1/transfer, /livez, /readyz, /settledz and /metrics",
                             setup_.text ? "/v1/command, /v1/query/QUERY" : "/v1/kv/KEY")));
    }
    if (!has_word(route->allowed, request.method)) {
        return done(not_allowed(request.method, route->allowed));
    }
    const bool reads = request.method == "GET" || request.method == "HEAD";
    if (request.conditional && !reads) {
        return done(refusal(400,
                            "conditional requests are not supported; for PUT there is "
                            "?expected=VALUE"));
    }
    for (const auto& [name, value] : target.value().query) {
        if (has_word(route->queries, name)) continue;
        return done(refusal(400, "the query has an unknown parameter"));
    }
    if (!request.body.empty() && (reads || request.method == "DELETE")) {
        return done(refusal(400, fmt::format("a {} has no body", request.method)));
    }
    // Web pages of other sites cannot send this content type without our permission, which we never
    // give.
    const bool order = request.method == "POST" && route->purpose != Purpose::Data;
    if (order && !request.content_type.starts_with("application/json")) {
        return done(refusal(415, "the body must be JSON; send Content-Type: application/json"));
    }
    const Result<std::string> request_id = request_id_of(request);
    if (!request_id.ok()) return done(refusal(400, request_id.error().message));
    const auto serve = reads ? route->reads : route->writes;
    (this->*serve)({request, target.value(), request_id.value(), done});
}

std::string Routes::trouble(ClientSession& session, const std::optional<ServerStatus>& own) const {
    if (!own) return no_answer(setup_.self, session);
    if (own->configuration.all().empty()) return "it waits to be added to the cluster";
    if (!own->configuration.contains(own->server)) return "it is not a member of the cluster";
    if (!own->leader) return "it knows no leader: is there a majority?";
    if (own->leader == setup_.self) return "";
    // Servers still find each other after one of them has moved. Clients, including this gateway,
    // do not.
    const auto leader = setup_.servers.find(own->leader);
    if (leader != setup_.servers.end() && ask_status(session, own->leader)) return "";
    return fmt::format(
        "server {} leads, but this gateway {}: if that server has moved or is new, make this one "
        "read the cluster's file again (SIGHUP)",
        own->leader.value(),
        leader == setup_.servers.end() ? "does not know its address"
                                       : "gets no answer at " + to_string(leader->second));
}

void Routes::refuse(const std::string& what, const Done& done) {
    const auto job = [=, this](ClientSession& session) {
        const std::string why = trouble(session, ask_status(session, setup_.self));
        done(unavailable(fmt::format("{}. Server {}: {}", what, setup_.self.value(),
                                     why.empty() ? "is there a majority?" : why)));
    };
    if (!lanes_.begin(Purpose::Look, job)) done(unavailable(what));
}

void Routes::begin(Purpose purpose, Lanes::Job job, const Done& done) {
    if (lanes_.begin(purpose, std::move(job))) return;
    ++overloaded_;
    done(unavailable("too many requests are in progress; nothing was done"));
}

// --- Keys ---

void Routes::kv(const Call& call) {
    Result<std::string> key =
        percent_decoded(std::string_view(call.target.path).substr(kKvPrefix.size()));
    if (!key.ok()) return call.done(refusal(400, key.error().message));
    if (key.value().empty()) return call.done(refusal(400, "the key is empty"));
    const std::string* raw = call.target.find("raw");
    const std::string* expected = call.target.find("expected");
    const std::string& method = call.request.method;
    KvCommand command{.key = std::move(key.value()), .value = call.request.body};
    if (method == "PUT") {
        command.function = expected != nullptr ? KvFunction::CompareAndSet : KvFunction::Put;
        if (expected != nullptr) command.expected = *expected;
    } else if (method == "POST") {
        command.function = KvFunction::Append;
    } else {
        command.function = method == "DELETE" ? KvFunction::Delete : KvFunction::Get;
    }
    if (raw != nullptr && (command.function != KvFunction::Get || !raw->empty())) {
        return call.done(refusal(400, "?raw is for GET, and has no value"));
    }
    if (expected != nullptr && method != "PUT") {
        return call.done(refusal(400, "?expected=VALUE is for PUT"));
    }
    run(command, raw != nullptr, call.request_id, call.done);
}

void Routes::run(const KvCommand& command, bool raw, const std::string& request_id,
                 const Done& done) {
    const auto job = [=, this](ClientSession& session) {
        const bool reads = command.function == KvFunction::Get;
        const auto reply = session.call(reads, encode(command), request_id);
        if (reply) return done(answer_to(command, *reply, raw));
        no_reply(session, reads, request_id, done);
    };
    begin(Purpose::Data, job, done);
}

void Routes::no_reply(ClientSession& session, bool reads, const std::string& request_id,
                      const Done& done) {
    if (const auto refused = refusal_by_cluster(session)) return done(*refused);
    const std::string patience = to_string(setup_.operation_timeout);
    const std::string nothing = request_id.empty() ? "Nothing was done" : kNothingWithKey;
    if (session.met_overload() && (reads || session.had_no_effect())) {
        ++overloaded_;
        done(unavailable(
            fmt::format("{}: the cluster is overloaded, and had no room for this within {}",
                        nothing, patience)));
    } else if (reads) {
        refuse(fmt::format("No answer within {}", patience), done);
    } else if (session.name().sequence == 0) {
        refuse(fmt::format("Nothing was done: no session could be opened within {}", patience),
               done);
    } else if (session.ended_in_vain()) {
        done(unavailable(
            "Nothing was done: the cluster had ended the gateway's session; ask again"));
    } else if (session.had_no_effect()) {
        refuse(fmt::format("{}: no server accepted this within {}", nothing, patience), done);
    } else {
        done(refusal(
            504,
            fmt::format("the result is unknown: the cluster did not report it within {}; {}. {}",
                        patience, kMayHave, request_id.empty() ? kWithoutKey : kWithKey)));
    }
}

// --- Other applications ---

void Routes::command(const Call& call) {
    const auto job = [this, body = call.request.body, request_id = call.request_id,
                      done = call.done](ClientSession& session) {
        const auto reply = session.call(false, body, request_id);
        if (reply == kNoKeyValueCommand)
            return done(refusal(502, fmt::format("{}; {}", *reply, kMayBeDoneElsewhere)));
        // Proxies and clients repeat a request after 500, 502, 503 and 504, but not after 507.
        if (const auto why = reply ? omission_in(*reply) : std::nullopt)
            return done(refusal(507, *why));
        if (reply) return done(answer_of(*reply));
        no_reply(session, false, request_id, done);
    };
    begin(Purpose::Data, job, call.done);
}

// With ?unless=ANSWER, the reply comes when the answer is another one.
void Routes::query(const Call& call) {
    const Result<std::string> question =
        percent_decoded(std::string_view(call.target.path).substr(kQueryPrefix.size()));
    if (!question.ok()) return call.done(refusal(400, question.error().message));
    const std::string* unless = call.target.find("unless");
    const Awaited awaited{.question = question.value(),
                          .unless = unless != nullptr ? std::optional(*unless) : std::nullopt,
                          .last_event_id = call.request.last_event_id};
    if (call.request.wants_events) return answer_with_events(watches_, awaited, call.done);
    if (awaited.unless) return answer_on_change(watches_, awaited, call.done);
    const auto job = [this, question = question.value(), done = call.done](ClientSession& session) {
        const auto answer = session.call(true, question);
        if (answer) return done(answer_of(*answer));
        no_reply(session, true, "", done);
    };
    begin(Purpose::Data, job, call.done);
}

// --- Members ---

std::optional<ServerStatus> Routes::leader_status(ClientSession& session) const {
    const auto own = ask_status(session, setup_.self);
    if (own && own->role == Role::Leader) return own;
    std::vector<ServerId> others;
    if (own && own->leader && setup_.servers.contains(own->leader)) others.push_back(own->leader);
    for (const auto& [server, address] : setup_.servers) {
        if (server != setup_.self && (!own || server != own->leader)) others.push_back(server);
    }
    for (const ServerId server : others) {
        auto status = ask_status(session, server);
        if (status && status->role == Role::Leader) return status;
    }
    return std::nullopt;
}

bool Routes::known(ServerId server, const Done& done) const {
    if (setup_.servers.contains(server)) return true;
    done(refusal(400, fmt::format("the cluster's file has no server {}; add it there first",
                                  server.value())));
    return false;
}

void Routes::get_members(const Call& call) {
    const auto job = [this, done = call.done](ClientSession& session) {
        const auto leader = leader_status(session);
        if (!leader) return refuse("There is no leader", done);
        done({.body = members_json(*leader, setup_.servers)});
    };
    begin(Purpose::Look, job, call.done);
}

void Routes::post_members(const Call& call) {
    const Result<MembersOrder> read = parse_members_order(call.request.body);
    if (!read.ok()) return call.done(refusal(400, read.error().message));
    const MembersOrder order = read.value();
    // A server that is no longer in the file can still be removed.
    if (order.add && !known(order.server, call.done)) return;
    const bool repeatable = !call.request_id.empty();
    const auto job = [this, order, repeatable, done = call.done](ClientSession& session) {
        const auto leader = leader_status(session);
        if (!leader) {
            return done(unavailable("there is no leader; nothing was done"));
        }
        if (!order.add && !leader->configuration.contains(order.server)) {
            if (repeatable) return done({.body = flag_json("done", true)});
            return done(
                refusal(409, fmt::format("server {} is not a member", order.server.value())));
        }
        const auto wanted = order.add ? members_with(*leader, order.server, order.as)
                                      : members_without(*leader, order.server);
        if (!wanted.ok()) return done(refusal(409, wanted.error().message));
        change(leader->server, RequestKind::ChangeMembers, encode(wanted.value()), done,
               order.notice);
    };
    begin(Purpose::Look, job, call.done);
}

void Routes::transfer(const Call& call) {
    const Result<TransferRequest> wanted = parse_transfer_order(call.request.body);
    if (!wanted.ok()) return call.done(refusal(400, wanted.error().message));
    const ServerId target = wanted.value().target;
    if (target && !known(target, call.done)) return;
    const bool repeatable = !call.request_id.empty();
    if (repeatable && !target) {
        return call.done(refusal(400,
                                 "with an Idempotency-Key, name the target server: a repeated "
                                 "request could choose another one"));
    }
    const auto job = [this, order = wanted.value(), repeatable,
                      done = call.done](ClientSession& session) {
        const auto leader = leader_status(session);
        if (!leader) return done(unavailable("there is no leader; nothing was done"));
        if (repeatable && leader->server == order.target)
            return done({.body = flag_json("done", true)});
        change(leader->server, RequestKind::Transfer, encode(order), done);
    };
    begin(Purpose::Look, job, call.done);
}

void Routes::change(ServerId first, RequestKind kind, const std::string& wanted, const Done& done,
                    const std::string& notice) {
    const auto job = [=, this](ClientSession& session) {
        session.prefer(first);
        const auto reply = session.administer(kind, wanted);
        if (!reply) {
            done(refusal(504, fmt::format("the result is unknown: no answer within {}; {}",
                                          to_string(setup_.change_timeout), kMayHave)));
        } else if (reply->status == ReplyStatus::Ok) {
            done({.body = done_json(notice)});
        } else if (reply->status == ReplyStatus::Forbidden) {
            done(refusal(403, reply->body));
        } else {
            done(refusal(409, "not done: " + reply->body));
        }
    };
    begin(Purpose::Change, job, done);
}

// --- This server ---

// Does not depend on the other servers: if they have a problem, restarting this one would not help.
// Nor must a server be restarted that has lost its disk: its memory may be the last copy.
void Routes::live(const Call& call) {
    const auto job = [this, done = call.done](ClientSession& session) {
        const Duration disk = setup_.server_counts().disk_silence;
        const bool answers = ask_status(session, setup_.self).has_value();
        if (!answers && session.refused().empty()) {
            done(unavailable(no_answer(setup_.self, session)));
        } else if (answers && disk >= setup_.disk_patience) {
            done(
                unavailable(fmt::format("the disk has finished no write for {}", to_string(disk))));
        } else {
            done({.body = "{\"status\":\"ok\"}\n"});
        }
    };
    begin(Purpose::Probe, job, call.done);
}

void Routes::ready(const Call& call) {
    const auto job = [this, done = call.done](ClientSession& session) {
        const auto status = ask_status(session, setup_.self);
        if (!status) return done(unavailable(no_answer(setup_.self, session)));
        const std::string why = trouble(session, status);
        HttpAnswer answer{.status = why.empty() ? 200U : 503U, .body = health_json(*status, why)};
        if (!why.empty()) answer.fields.emplace_back("Retry-After", "1");
        done(answer);
    };
    begin(Purpose::Probe, job, call.done);
}

std::string Routes::why_unsettled(ClientSession& session) const {
    constexpr int kLooks = 10;  // under load, each server is a little behind
    const auto leader = leader_status(session);
    if (!leader) return "there is no leader";
    if (leader->configuration.joint()) return "the members are changing";
    const auto is_behind = [&](ServerId id) {
        for (int look = 0; look < kLooks && setup_.servers.contains(id); ++look) {
            const auto status = ask_status(session, id);
            if (!status || has_caught_up(*status, *leader)) return !status;
            session.rest(milliseconds(25));
        }
        return true;
    };
    if (is_behind(setup_.self)) return "it has not caught up";
    const std::vector<ServerId>& voters = leader->configuration.voters();
    std::vector<uint32_t> behind;
    for (const ServerId id : voters) {
        if (is_behind(id)) behind.push_back(id.value());
    }
    // With one or two voters, no moment is better than that at which all have caught up.
    if (behind.empty() || (behind.size() + 1) * 2 < voters.size()) return "";
    return fmt::format("these voters are down or behind: {}", fmt::join(behind, ", "));
}

void Routes::settled(const Call& call) {
    const auto job = [this, done = call.done](ClientSession& session) {
        const auto status = ask_status(session, setup_.self);
        std::string why = trouble(session, status);
        if (why.empty()) why = why_unsettled(session);
        done(why.empty() ? HttpAnswer{.body = health_json(status.value(), why)} : unavailable(why));
    };
    begin(Purpose::Look, job, call.done);
}

void Routes::metrics(const Call& call) {
    using Format = OpenMetricsText::Format;
    const Accept accept{call.request.accept};
    const Acceptance text = accept.of("text/plain");
    const bool plain = text.quality > 0 && text > accept.of("application/openmetrics-text");
    const auto job = [this, plain, done = call.done](ClientSession& session) {
        ServerFigures figures{.build = setup_.build, .status = ask_status(session, setup_.self)};
        const auto own =
            figures.status ? session.administer(RequestKind::Figures, "") : std::nullopt;
        if (own && own->status == ReplyStatus::Ok) {
            figures.application = decode_figures(own->body).value_or(figures.application);
        }
        figures.counts = setup_.server_counts();
        figures.http = setup_.http_counts();
        figures.http.overloaded += overloaded_;
        figures.process = process_figures();
        done({.content_type =
                  plain ? OpenMetricsText::kPrometheusContentType : OpenMetricsText::kContentType,
              .body = metrics_text(figures, plain ? Format::Prometheus : Format::OpenMetrics),
              .fields = {{"Vary", "Accept"}}});
    };
    begin(Purpose::Look, job, call.done);
}

}  // namespace wavetank
