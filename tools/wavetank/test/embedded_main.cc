// A program with Wavetank's server, client and election in it, for embedded_test.py.
#include <sys/stat.h>
#include <unistd.h>
#include <wavetank/election.h>
#include <wavetank/server.h>

#include <string>
#include <utility>
#include <vector>

namespace {

// `take` returns and resets the count, as that many bytes. `deny` gives them as its reason.
struct Counter : wavetank::Application {
    uint64_t count = 0;

    std::string apply(const wavetank::Command& command) override {
        if (command.text == "take") return std::string().append(std::exchange(count, 0), 'x');
        if (command.text == "deny") return wavetank::refuse(std::string(count, 'x'));
        count += std::stoull(std::string(command.text));
        return "ok";
    }
    std::string query(std::string_view /*question*/) const override {
        return std::to_string(count);
    }
    void state(wavetank::Archive& archive) override { archive(count); }
    std::vector<std::string> examples() const override { return {"1 take"}; }
};

// False if a socket, an event loop or a file has the number of a standard stream.
bool has_only_devices() {
    for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
        struct stat status {};
        if (::fstat(stream, &status) != 0 || !S_ISCHR(status.st_mode)) return false;
    }
    return true;
}

bool leads_alone(const std::string& address) {
    const auto started = wavetank::Election::start(
        {.id = 1, .members = {{1, address}}, .directory = "member", .create = true});
    return started.ok() && started.value()->await_leadership() && has_only_devices();
}

bool learns_of_omission(const std::string& cluster_file) {
    bool is_told = false;
    const auto error = wavetank::talk_to(cluster_file, [&](wavetank::ClientSession& session) {
        const std::string reply = session.call(false, "take").value_or("");
        is_told =
            wavetank::omission_in(reply) && !wavetank::refusal_in(reply) && has_only_devices();
    });
    return !error && is_told;
}

}  // namespace

// NOLINTNEXTLINE(bugprone-exception-escape): an exception ends the test, as it should.
int main(int count, char** words) {
    const std::string verb = count == 3 ? words[1] : "";
    if (verb == "lead") return leads_alone(words[2]) ? 0 : 1;
    if (verb == "talk") return learns_of_omission(words[2]) ? 0 : 1;
    return wavetank::server_main<Counter>(count, words);
}
