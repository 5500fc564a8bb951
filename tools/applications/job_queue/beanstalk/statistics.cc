// Values are copied from the cluster's answer by their keys, or taken from the front end.
#include "tools/applications/job_queue/beanstalk/statistics.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/resource.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <set>

namespace wavetank::beanstalk {
namespace {

constexpr std::string_view kVersion = "1.12";  // of the beanstalkd whose protocol this is
constexpr std::array kCurrentJobs = {"current-jobs-urgent", "current-jobs-ready",
                                     "current-jobs-reserved", "current-jobs-delayed",
                                     "current-jobs-buried"};

std::string_view value_in(std::string_view answer, std::string_view key) {
    const std::string start = fmt::format("\n{}: ", key);
    const std::size_t at = answer.find(start);
    if (at == std::string_view::npos) return "0";
    answer.remove_prefix(at + start.size());
    return answer.substr(0, answer.find('\n'));
}

class Yaml {
 public:
    explicit Yaml(std::string_view answer) : answer_(answer) {}

    template <class Value>
    void add(std::string_view key, const Value& value) {
        text_ += fmt::format("{}: {}\n", key, value);
    }
    // Clients read ASCII and know no escapes, so other characters are left out.
    void add_quoted(std::string_view key, std::string value) {
        std::erase_if(value, [](char c) { return c < ' ' || c > '~' || c == '"' || c == '\\'; });
        add(key, '"' + value + '"');
    }
    void copy(std::string_view key) { add(key, value_in(answer_, key)); }
    const std::string& text() const { return text_; }

 private:
    std::string_view answer_;
    std::string text_ = "---\n";
};

void add_commands(Yaml& yaml, const FrontEnd& front) {
    for (const std::string_view verb : {"put",
                                        "peek",
                                        "peek-ready",
                                        "peek-delayed",
                                        "peek-buried",
                                        "reserve",
                                        "reserve-with-timeout",
                                        "delete",
                                        "release",
                                        "use",
                                        "watch",
                                        "ignore",
                                        "bury",
                                        "kick",
                                        "touch",
                                        "stats",
                                        "stats-job",
                                        "stats-tube",
                                        "list-tubes",
                                        "list-tube-used",
                                        "list-tubes-watched",
                                        "pause-tube"}) {
        const auto count = front.commands.find(verb);
        yaml.add(fmt::format("cmd-{}", verb), count == front.commands.end() ? 0 : count->second);
    }
}

void add_process(Yaml& yaml, const FrontEnd& front, Instant now) {
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    utsname host{};
    ::uname(&host);
    const auto decimal = [](const timeval& time) {
        return fmt::format("{}.{:06}", time.tv_sec, time.tv_usec);
    };
    yaml.add("pid", ::getpid());
    yaml.add_quoted("version", std::string(kVersion));
    yaml.add("rusage-utime", decimal(usage.ru_utime));
    yaml.add("rusage-stime", decimal(usage.ru_stime));
    yaml.add("uptime", (now - front.started).nanos / seconds(1).nanos);
    for (const char* key :
         {"oldest-index", "current-index", "records-migrated", "records-written", "max-size"}) {
        yaml.add(fmt::format("binlog-{}", key), 0);
    }
    yaml.add("draining", front.draining);
    // It begins with a letter, so that no client takes it for a number.
    yaml.add("id", fmt::format("f{:015x}", front.id >> 4));
    yaml.add_quoted("hostname", host.nodename);
    yaml.add_quoted("os", host.version);
    yaml.add_quoted("platform", host.machine);
}

// In seconds; zero if the tube is not paused. The cluster knows only the whole seconds that are
// left. They stand in for the length of a pause that began elsewhere.
uint64_t pause_length(const LocalTube& tube, uint64_t left, Instant now) {
    const bool last_second = now < tube.pause_end && tube.pause_end - now <= seconds(1);
    if (left == 0 && !last_second) return 0;
    return std::max(left, static_cast<uint64_t>(tube.pause.nanos / seconds(1).nanos));
}

}  // namespace

uint64_t figure_in(std::string_view answer, std::string_view key) {
    const std::string_view digits = value_in(answer, key);
    uint64_t value = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), value);
    return value;
}

std::vector<std::string> all_tubes(const FrontEnd& front, std::string_view answer) {
    constexpr std::string_view kItem = "\n- ";
    std::set<std::string> names;
    for (std::size_t at = 0; (at = answer.find(kItem)) != std::string_view::npos;) {
        answer.remove_prefix(at + kItem.size());
        names.emplace(answer.substr(0, answer.find('\n')));
    }
    for (const auto& [name, tube] : front.tubes) {
        if (tube.in_use()) names.insert(name);
    }
    names.erase(kDefaultTube);
    std::vector<std::string> tubes = {kDefaultTube};
    tubes.insert(tubes.end(), names.begin(), names.end());
    return tubes;
}

std::string tube_list(const std::vector<std::string>& tubes) {
    return fmt::format("---\n- {}\n", fmt::join(tubes, "\n- "));
}

std::string server_statistics(const FrontEnd& front, std::string_view answer, std::size_t tubes,
                              Instant now) {
    const FrontEnd::Connections connections = front.connections();
    Yaml yaml(answer);
    for (const char* key : kCurrentJobs) yaml.copy(key);
    add_commands(yaml, front);
    yaml.copy("job-timeouts");
    yaml.copy("total-jobs");
    yaml.add("max-job-size", front.settings.job_bytes_max);
    yaml.add("current-tubes", tubes);
    yaml.add("current-connections", front.conversations + connections.unserved);
    yaml.add("current-producers", front.producers);
    yaml.add("current-workers", front.workers);
    yaml.add("current-waiting", front.waiting.workers());
    yaml.add("total-connections", connections.total);
    add_process(yaml, front, now);
    return yaml.text();
}

std::string tube_statistics(FrontEnd& front, const std::string& tube, std::string_view answer,
                            const LocalTube& before, Instant now) {
    LocalTube& local = front.tubes[tube];
    // Each of these is a lower bound of the number of jobs that the tube has ever had.
    const uint64_t jobs = figure_in(answer, "total-jobs") - figure_in(answer, "cmd-delete");
    const uint64_t total = std::max({figure_in(answer, "total-jobs"), before.puts,
                                     before.total_shown, before.deleted_shown + jobs});
    local.total_shown = std::max(local.total_shown, total);
    local.deleted_shown = std::max(local.deleted_shown, total - jobs);
    // A new connection uses and watches the default tube.
    const uint64_t unserved = tube == kDefaultTube ? front.connections().unserved : 0;

    Yaml yaml(answer);
    yaml.add("name", tube);
    for (const char* key : kCurrentJobs) yaml.copy(key);
    yaml.add("total-jobs", local.total_shown);
    yaml.add("current-using", local.users + unserved);
    yaml.add("current-watching", local.watchers + unserved);
    yaml.add("current-waiting", front.waiting.workers(tube));
    yaml.add("cmd-delete", local.deleted_shown);
    yaml.add("cmd-pause-tube", local.pauses);
    yaml.add("pause", pause_length(local, figure_in(answer, "pause-time-left"), now));
    yaml.copy("pause-time-left");
    front.tidy(tube);
    return yaml.text();
}

std::string job_statistics(const FrontEnd& front, std::string_view answer) {
    const auto known = front.disconnects.find(figure_in(answer, "id"));
    const uint64_t disconnects = known == front.disconnects.end() ? 0 : known->second;
    Yaml yaml(answer);
    for (const char* key : {"id", "tube", "state", "pri", "age", "delay", "ttr", "time-left"}) {
        yaml.copy(key);
    }
    yaml.add("file", 0);
    yaml.copy("reserves");
    yaml.copy("timeouts");
    yaml.add("releases", std::max(figure_in(answer, "releases"), disconnects) - disconnects);
    yaml.copy("buries");
    yaml.copy("kicks");
    return yaml.text();
}

}  // namespace wavetank::beanstalk
