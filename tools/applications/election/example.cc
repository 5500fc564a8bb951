// A scheduler on three hosts, of which one works at a time. Here all of them are on this host. The
// very first time: `scheduler ID FOLDER new`; later: `scheduler ID FOLDER`.
#include <wavetank/election.h>

#include <iostream>
#include <thread>

int main(int count, char** words) {
    const std::string id = count > 1 ? words[1] : "";
    const bool create = count == 4 && std::string(words[3]) == "new";
    if ((id != "1" && id != "2" && id != "3") || (count != 3 && !create)) {
        return std::cerr << "usage: scheduler 1|2|3 FOLDER [new]\n", 64;
    }
    auto started = wavetank::Election::start(
        {.id = uint32_t(std::stoul(id)),
         .members = {{1, "127.0.0.1:7511"}, {2, "127.0.0.1:7512"}, {3, "127.0.0.1:7513"}},
         .directory = words[2],
         .create = create});
    if (!started.ok()) return std::cerr << started.error().message << '\n', 1;
    wavetank::Election& election = *started.value();
    while (election.await_leadership()) {
        std::cout << "member " << id << " works" << std::endl;
        while (election.is_leader()) std::this_thread::sleep_for(std::chrono::milliseconds(10));
    }
}
