// Answers the questions of a timeline about single servers (ServerQuestion). It knows the names
// that steps have given, and the numbers of each server at the last mark. A copy keeps both as they
// are. A server that is down has no role, term, commit index or keys, so it fails every question
// about them. It still has the log on its disk. A server that has shown no state since its start is
// no leader and no candidate, and all else about its role and term is not known.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/fault/fault.h"
#include "sim/fault/targets.h"
#include "sim/timeline/step_signature.h"

namespace wavetank {

// A question in words: "each follower", "is" or "to be", "up". Of Kind::Number only the subject:
// "the term of server 2".
struct ServerQuestionWords {
    std::string subject;
    const char* verb = "";
    const char* infinitive = "";
    std::string object = {};
};
// Requires question.of, like all functions below.
ServerQuestionWords server_question_words(const Expect& question);

class ServerQuestions {
 public:
    // `world` must outlive this object.
    explicit ServerQuestions(const World& world) : world_(world) {}

    ServerNames& names() { return names_; }
    void mark();

    // The positions of the servers that the question is about.
    std::vector<uint32_t> asked(const Expect& question) const;
    // Those of them of which it is not known to be true.
    std::vector<uint32_t> failing(const Expect& question) const;
    // False also if it is about no server, unless its target allows that. Nothing if it depends on
    // what a server has not shown.
    std::optional<bool> truth_of(const Expect& question) const;
    // What is true of this server instead, as the rest of a sentence: "is a candidate".
    std::string seen_at(uint32_t position, const Expect& question) const;
    // The same for the signature of a failure.
    void add_seen_at(uint32_t position, const Expect& question, StepSignature* signature) const;
    // Of Kind::Number; nothing if the server is down, or was down at the mark that counts.
    std::optional<uint64_t> number_at(uint32_t position, const Expect& question) const;

 private:
    struct Numbers {
        uint64_t term = 0;
        uint64_t commit = 0;
        bool is_shown = true;
    };
    bool is_shown_at(uint32_t position, const Expect& question) const;
    bool holds_at(uint32_t position, const Expect& question) const;
    bool is_in(uint32_t position, ServerState state) const;
    std::string state_words(uint32_t position, ServerState asked) const;
    uint64_t highest_commit() const;
    std::optional<std::string> value_at(uint32_t position, const std::string& key) const;

    const World& world_;
    ServerNames names_;
    uint64_t marked_line_ = 0;                    // see LogWatch
    std::vector<std::optional<Numbers>> marked_;  // by position; empty before the first mark
};

}  // namespace wavetank
