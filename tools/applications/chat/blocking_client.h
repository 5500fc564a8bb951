// A client of a cluster whose calls block the calling thread. Its connections stay open between
// the calls, so one thread can work with two clusters in turn.
#pragma once

#include <wavetank/commands.h>

#include <condition_variable>
#include <functional>
#include <mutex>
#include <stop_token>
#include <thread>

namespace wavetank::chat {

class BlockingClient {
 public:
    // Runs in the client's own thread, possibly after `run` has returned, so it must own its data.
    using Job = std::function<std::optional<std::string>(ClientSession&)>;

    // After a request to `stop`, all calls return an error at once.
    BlockingClient(const Deployed& cluster, const std::stop_token& stop);

    uint64_t cluster() const { return cluster_; }
    // The reply, which may be a refusal of the application. An error if there is none.
    Result<std::string> run(Job job);
    // These make an error of a refusal, too.
    Result<std::string> ask(const std::string& question);
    Result<std::string> command(const std::string& text);

 private:
    void serve(const ClientLoop::Setup& setup, const std::stop_token& stop);
    void serve_jobs(ClientLoop::Lane& lane, ClientSession& session, const std::stop_token& stop);
    Result<std::string> call(bool read_only, const std::string& text);

    const uint64_t cluster_;
    std::mutex mutex_;
    std::condition_variable_any changed_;
    Job job_;  // empty: none waits
    std::optional<Result<std::string>> result_;
    std::jthread thread_;
    std::stop_callback<std::function<void()>> on_stop_;
};

}  // namespace wavetank::chat
