// Services that are written against the headers of b4c874ca. $SHOP chooses one.
#include <wavetank/application.h>

#include <cstdlib>
#include <iostream>
#include <map>
#include <thread>

using namespace wavetank;

// Uses most of the interface: time, queries, refusals, an invariant.
struct StockV1 : Application {
    struct Hold {
        std::string who;
        Instant until;
    };
    std::map<std::string, Hold> holds;
    uint64_t given = 0, ended = 0;

    std::string apply(const Command& command) override {
        if (command.text == "time") return std::to_string(command.time.nanos / 1'000'000'000);
        if (!command.text.starts_with("hold ")) return refuse("unknown command");
        const Hold hold{std::to_string(command.index.value()), command.time + seconds(3600)};
        if (!holds.emplace(command.text.substr(5), hold).second) return refuse("it is held");
        return std::to_string(++given);
    }
    Instant due() const override {
        Instant first = Instant::never();
        for (const auto& each : holds) first = std::min(first, each.second.until);
        return first;
    }
    void pass(Instant now) override {
        ended += std::erase_if(holds, [&](const auto& each) { return each.second.until <= now; });
    }
    std::string query(std::string_view) const override { return std::to_string(holds.size()); }
    std::string complaint() const override { return given == ended + holds.size() ? "" : "lost"; }
    void state(Archive& archive) override { archive(holds, given, ended); }
    std::vector<std::string> examples() const override { return {"3 hold {key}", "1 ?held"}; }
};

// The next release of that service, as a subclass with one more member.
struct StockV2 : StockV1 {
    std::string note;
    void state(Archive& archive) override {
        StockV1::state(archive);
        archive.since(2, note);
    }
};

// Drops old entries when the next entry of the log comes, and asks for no timer.
struct LazyCache : Application {
    std::map<std::string, Instant> until;
    std::string apply(const Command& command) override {
        until[std::string(command.text)] = command.time + milliseconds(1500);
        return "stored";
    }
    void pass(Instant now) override {
        std::erase_if(until, [&](const auto& each) { return each.second <= now; });
    }
    std::string query(std::string_view) const override { return std::to_string(until.size()); }
    void state(Archive& archive) override { archive(until); }
    std::vector<std::string> examples() const override { return {"3 put {key}", "1 ?size"}; }
};

// Stands for a service with a library that belongs to one thread, such as an interpreter.
struct OneThread : Application {
    uint64_t count = 0;
    std::string apply(const Command&) override {
        static const std::thread::id first = std::this_thread::get_id();
        if (std::this_thread::get_id() != first)
            std::cerr << "apply in another thread" << std::endl;
        return std::to_string(++count);
    }
    void state(Archive& archive) override { archive(count); }
    std::vector<std::string> examples() const override { return {"1 add"}; }
};

// Own commands, with names and options that 0.2.0 has too.
Result<int> ask(const Program& program, const Arguments& given) {
    const auto talk = [&](ClientSession& cluster) {
        program.out << cluster.call(true, "held").value_or("no answer") << '\n';
    };
    if (auto wrong = talk_to(given.text("cluster"), talk)) return *wrong;
    return kExitPassed;
}
Result<int> echo(const Program& program, const Arguments& given) {
    for (const auto& [name, values] : given.options) {
        for (const std::string& value : values) program.out << name << '=' << value << '\n';
    }
    for (const std::string& word : given.words) program.out << word << '\n';
    return kExitPassed;
}
constexpr Subcommand kList{"list", "count", "cluster=", ask, "usage: wavetank list\n"};
constexpr Subcommand kBackup{"backup", "echo", "set=+ jobs= text= real completion", echo,
                             "usage: wavetank backup\n"};

int main(int count, char** words) {
    const std::string which = std::getenv("SHOP") ? std::getenv("SHOP") : "v1";
    if (which == "v2") return wavetank::main<StockV2>(count, words);
    if (which == "lazy") return wavetank::main<LazyCache>(count, words);
    if (which == "thread") return wavetank::main<OneThread>(count, words);
    return wavetank::main<StockV1>(count, words, {&kList, &kBackup});
}
