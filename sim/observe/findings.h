// Findings: the list to which oracles report violations. It knows the event that is being
// processed, so an oracle gives only its name and a message. One violation often causes many
// others. So all are counted, but only the first ones are kept, and only a few of each oracle, so
// that one oracle cannot hide the others.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/base/inlining.h"
#include "core/base/strong.h"
#include "core/base/time.h"
#include "sim/record/known_failure.h"
#include "sim/record/run_record.h"

namespace wavetank {

// In messages, identifiers are printed as numbers.
template <class Tag, class Rep>
Rep in_words(const Strong<Tag, Rep>& id) {
    return id.value();
}
inline const char* in_words(const char* text) {
    return text;
}
inline const std::string& in_words(const std::string& text) {
    return text;
}
inline uint64_t in_words(uint64_t number) {
    return number;
}
inline std::string in_words(const CommandName& command) {
    return fmt::format("{} of session {}", command.sequence, command.session.value());
}

// Words about entries, with the indexes and terms that they name.
struct Described {
    std::string words;
    Subject subject;
};
inline const std::string& in_words(const Described& described) {
    return described.words;
}

template <class... Args>
using WordsFormat = fmt::format_string<decltype(in_words(std::declval<const Args&>()))...>;

template <class... Args>
WAVETANK_RARE std::string phrase(WordsFormat<Args...> format, const Args&... args) {
    return fmt::format(format, in_words(args)...);
}

template <class... Args>
WAVETANK_RARE Subject subject_of(const Args&... args) {
    Subject subject;
    [[maybe_unused]] const auto add = [&](const auto& arg) {
        if constexpr (requires { subject.add(arg); }) subject.add(arg);
        if constexpr (requires { subject.add(arg.subject); }) subject.add(arg.subject);
    };
    (add(args), ...);
    return subject;
}

template <class... Args>
WAVETANK_RARE Described described(WordsFormat<Args...> format, const Args&... args) {
    return {phrase(format, args...), subject_of(args...)};
}

// "server 3", or `none` for the id zero.
WAVETANK_RARE inline Described server_or(ServerId server, const char* none) {
    return server ? described("server {}", server) : Described{none, {}};
}

// A fact of the present event.
template <class... Args>
WAVETANK_RARE Fact fact(ServerId server, WordsFormat<Args...> format, const Args&... args) {
    return {phrase("server {}", server), phrase(format, args...), 0, subject_of(server, args...)};
}
// For what is true of several servers together.
template <class... Args>
WAVETANK_RARE Fact cluster_fact(WordsFormat<Args...> format, const Args&... args) {
    return {"cluster", phrase(format, args...), 0, subject_of(args...)};
}
// The same fact, but it is true since an earlier event.
WAVETANK_RARE inline Fact since(uint64_t event, Fact fact) {
    fact.event = event;
    return fact;
}

// The id of a rule, and the function that reports it.
struct RuleAt {
    template <class Id>
    RuleAt(const Id& rule, const char* in_file = __builtin_FILE(),
           const char* in_function = __builtin_FUNCTION())
        : id(rule), file(in_file), function(in_function) {}
    std::string_view id;
    const char* file;
    const char* function;
    uint32_t step = 0;  // see Finding
};

class Findings {
 public:
    static constexpr std::size_t kKeptMax = 10;
    static constexpr std::size_t kKeptPerOracleMax = 3;

    // Sets the event that is processed from now on, and its true time.
    void now(uint64_t event, Instant at) {
        event_ = event;
        at_ = at;
    }
    uint64_t event() const { return event_; }
    // `inputs` must outlive this object; see Subject::input.
    void count_inputs_with(const uint64_t* inputs) { inputs_ = inputs; }

    // True if such a violation would be a known failure.
    bool expects(std::string_view oracle, std::string_view message) const;

    // From now on, violations of the rules of conformance are no findings.
    void ignore_conformance() { conformance_ = false; }

    // From now on, these violations are only listed in known().
    void expect(std::vector<KnownFailure> failures) { expected_ = std::move(failures); }
    // The first finding of each known failure at each site. They are of the kind Known.
    const std::vector<Finding>& known() const { return known_; }
    bool has_known(std::string_view oracle) const;
    // True after a violation that is not known, or that is known to end the run.
    bool ends_run() const { return ends_run_; }

    // `listener` is called at once for each violation that is kept, because the system under test
    // may crash the process during the same event.
    using Listener = std::function<void(const Finding&)>;
    void tell(Listener listener) { listener_ = std::move(listener); }

    // Reports a violation. `message` says what is wrong, names the servers, terms and indexes, and
    // gives both values.
    WAVETANK_RARE void report(const RuleAt& oracle, std::string message,
                              std::vector<Fact> facts = {}, Subject subject = {});

    // The same, but the message is formatted only if it will be kept.
    template <class First, class... Rest>
    WAVETANK_RARE void report(const RuleAt& oracle, WordsFormat<First, Rest...> format,
                              const First& first, const Rest&... rest) {
        report(oracle, {}, format, first, rest...);
    }

    // With the states that contradict each other, the earliest first. The message then only says
    // what is wrong with them.
    template <class... Args>
    WAVETANK_RARE void report(const RuleAt& oracle, std::vector<Fact> facts,
                              WordsFormat<Args...> format, const Args&... args) {
        report(oracle, keeps(oracle.id) ? phrase(format, args...) : "", std::move(facts),
               subject_of(args...));
    }

    // Reports that something could not be checked. `message` says what and why.
    void unknown(std::string_view oracle, std::string message, uint32_t step = 0);

    // True if a rule of safety is violated.
    bool unsafe() const { return unsafe_; }

    // In the order in which they were found, except that those of safety come first.
    const std::vector<Finding>& kept() const { return kept_; }
    // The number of all violations, kept or not.
    uint64_t count() const { return count_; }
    bool empty() const { return count_ == 0; }

 private:
    bool keeps(std::string_view oracle) const;
    bool take_if_known(const RuleAt& oracle, const std::string& message);

    Listener listener_;
    const uint64_t* inputs_ = nullptr;
    bool conformance_ = true;
    bool unsafe_ = false;
    bool ends_run_ = false;
    std::vector<KnownFailure> expected_;
    std::vector<Finding> known_;
    std::vector<Finding> kept_;
    uint64_t count_ = 0;
    uint64_t event_ = 0;
    Instant at_;
};

}  // namespace wavetank
