// Hands each job to the thread that runs the connections, and waits for its result.
#include "tools/applications/chat/blocking_client.h"

#include <fmt/format.h>

#include <utility>

#include "core/application/refuse.h"
#include "tools/applications/chat/commands.h"

namespace wavetank::chat {
namespace {

constexpr Duration kStopCheck = milliseconds(50);

}  // namespace

BlockingClient::BlockingClient(const Deployed& cluster, const std::stop_token& stop)
    : cluster_(cluster.cluster),
      thread_([this, setup = client_setup(cluster, [](const std::string&) {})](
                  const std::stop_token& own) { serve(setup, own); }),
      on_stop_(stop, [this] { thread_.request_stop(); }) {}

void BlockingClient::serve(const ClientLoop::Setup& setup, const std::stop_token& stop) {
    SharedSession shared;
    const std::unique_ptr<ClientLoop> loop = ClientLoop::make(setup);
    loop->add([&](ClientLoop::Lane& lane) {
        ClientSession session = session_of(*loop, lane, shared);
        serve_jobs(lane, session, stop);
        loop->stop();
    });
    loop->add([&](ClientLoop::Lane& lane) {
        while (!stop.stop_requested()) lane.rest(kStopCheck);
        loop->stop();
    });
    loop->run();
}

void BlockingClient::serve_jobs(ClientLoop::Lane& lane, ClientSession& session,
                                const std::stop_token& stop) {
    while (true) {
        std::unique_lock lock(mutex_);
        if (!changed_.wait(lock, stop, [this] { return job_ != nullptr; })) return;
        const Job job = std::exchange(job_, nullptr);
        lock.unlock();
        lane.rest(nanoseconds(1));  // lets the loop read the clock after this wait
        const uint64_t expired = session.expired();
        std::optional<std::string> reply = job(session);
        // All commands of the exchange can be repeated.
        if (session.expired() != expired) reply = job(session);
        const std::string why = session.forbidden() + session.refused();
        lock.lock();
        if (reply) {
            result_.emplace(*std::move(reply));
        } else {
            result_.emplace(Error{fmt::format("cluster {} {}{}", cluster_,
                                              why.empty() ? "does not answer" : "refuses: ", why)});
        }
        changed_.notify_all();
    }
}

Result<std::string> BlockingClient::run(Job job) {
    std::unique_lock lock(mutex_);
    job_ = std::move(job);
    result_.reset();
    changed_.notify_all();
    const std::stop_token stop = thread_.get_stop_token();
    changed_.wait(lock, stop, [this] { return result_.has_value(); });
    if (stop.stop_requested() || !result_) return Error{"stopped"};
    return *std::move(result_);
}

Result<std::string> BlockingClient::call(bool read_only, const std::string& text) {
    Result<std::string> reply =
        run([=](ClientSession& session) { return session.call(read_only, text); });
    if (!reply.ok() || !refusal_in(reply.value())) return reply;
    return Error{fmt::format("cluster {} refuses: {}", cluster_, reply_text(reply.value()))};
}

Result<std::string> BlockingClient::ask(const std::string& question) {
    return call(true, question);
}

Result<std::string> BlockingClient::command(const std::string& text) {
    return call(false, text);
}

}  // namespace wavetank::chat
