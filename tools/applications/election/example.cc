// A scheduler on three hosts, of which one works at a time. Here all of them are on this host. The
// very first time: `scheduler ID FOLDER new`; later: `scheduler ID FOLDER`.
#include <wavetank/election.h>

#include <iostream>
#include <thread>

int main(int count, char** words) {
    auto started = wavetank::Election::start(
        {.id = uint32_t(std::stoul(words[1])),
         .members = {{1, "127.0.0.1:7511"}, {2, "127.0.0.1:7512"}, {3, "127.0.0.1:7513"}},
         .directory = words[2],
         .create = count == 4});
    if (!started.ok()) return std::cerr << started.error().message << '\n', 1;
    wavetank::Election& election = *started.value();
    while (election.await_leadership()) {
        std::cout << "member " << words[1] << " works" << std::endl;
        while (election.is_leader()) std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
}
