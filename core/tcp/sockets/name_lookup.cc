// A table of names, owned together by its users and its detached threads.
#include "core/tcp/sockets/name_lookup.h"

#include <pthread.h>

#include <algorithm>
#include <csignal>
#include <map>
#include <mutex>
#include <system_error>
#include <thread>

namespace wavetank {
namespace {

constexpr std::size_t kNamesMax = 512;  // and so threads
constexpr std::size_t kAddressesOfNameMax = 32;

// The thread takes no signals, which the program may be waiting for elsewhere.
bool start_detached(std::function<void()> work) {
    sigset_t all;
    sigset_t before;
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_SETMASK, &all, &before);
    bool started = true;
    try {
        std::thread(std::move(work)).detach();
    } catch (const std::system_error&) {
        started = false;
    }
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
    return started;
}

}  // namespace

Result<IpAddresses> resolve_name(const std::string& name) {
    asio::io_context io;
    boost::system::error_code error;
    IpAddresses addresses;
    for (const auto& place : tcp::resolver(io).resolve(name, "0", error)) {
        const asio::ip::address address = place.endpoint().address();
        const bool known = std::ranges::find(addresses, address) != addresses.end();
        if (!known && addresses.size() < kAddressesOfNameMax) addresses.push_back(address);
    }
    if (addresses.empty()) return Error{error ? error.message() : "it has no address"};
    return addresses;
}

struct NameLookup::Shared {
    struct Name {
        bool running = false;
        IpAddresses last_answer;
        std::map<uint64_t, OnAnswer> waiting;
    };

    void look_up(const std::string& text) {
        const Result<IpAddresses> answer = resolve(text);
        const std::lock_guard lock(mutex);
        Name& name = names.at(text);
        name.running = false;
        if (answer.ok()) name.last_answer = answer.value();
        for (const auto& [number, on_answer] : std::exchange(name.waiting, {})) on_answer(answer);
    }
    void withdraw(const std::string& text, uint64_t number) {
        const std::lock_guard lock(mutex);
        const auto name = names.find(text);
        if (name != names.end()) name->second.waiting.erase(number);
    }
    // Requires the mutex.
    bool make_room_for(const std::string& text) {
        if (names.size() < kNamesMax || names.contains(text)) return true;
        return std::erase_if(names, [](const auto& each) { return !each.second.running; }) > 0;
    }

    Resolve resolve;
    std::mutex mutex;  // protects the fields below
    std::map<std::string, Name> names;
    uint64_t questions = 0;
};

NameLookup::NameLookup(Resolve resolve) : shared_(std::make_shared<Shared>()) {
    shared_->resolve = std::move(resolve);
}

NameLookup NameLookup::of_process() {
    static const NameLookup lookup(resolve_name);
    return lookup;
}

NameLookup::Interest NameLookup::ask(const std::string& name, OnAnswer on_answer) const {
    const std::lock_guard lock(shared_->mutex);
    Shared::Name* entry = shared_->make_room_for(name) ? &shared_->names[name] : nullptr;
    if (entry != nullptr && !entry->running) {
        entry->running = start_detached([shared = shared_, name] { shared->look_up(name); });
    }
    const uint64_t number = ++shared_->questions;
    if (entry != nullptr && entry->running) {
        entry->waiting[number] = std::move(on_answer);
    } else {
        on_answer(Error{"no thread is available for that"});
    }
    return {shared_.get(),
            [shared = shared_, name, number](void*) { shared->withdraw(name, number); }};
}

IpAddresses NameLookup::last_answer(const std::string& name) const {
    const std::lock_guard lock(shared_->mutex);
    const auto found = shared_->names.find(name);
    return found == shared_->names.end() ? IpAddresses() : found->second.last_answer;
}

}  // namespace wavetank
