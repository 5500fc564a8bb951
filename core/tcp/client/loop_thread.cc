// The thread creates, resumes and unwinds the fibers of the lanes.
#include "core/tcp/client/loop_thread.h"

#include <csignal>

#include "core/tcp/sockets/asio.h"

namespace wavetank {

LoopThread::LoopThread(std::unique_ptr<ClientLoop> loop) : loop_(std::move(loop)) {
    sigset_t all;
    sigset_t before;
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_SETMASK, &all, &before);
    thread_ = std::thread([this] {
        loop_->run();
        const std::lock_guard lock(mutex_);
        loop_.reset();
    });
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

LoopThread::~LoopThread() {
    {
        const std::lock_guard lock(mutex_);
        if (loop_) asio::post(loop_->io(), [loop = loop_.get()] { loop->stop(); });
    }
    thread_.join();
}

}  // namespace wavetank
