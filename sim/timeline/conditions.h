// The conditions of steps: whether one holds, and its words for messages. A condition is a question
// about the cluster (questions.h) or about servers (server_questions.h), or is made of other ones.
#pragma once

#include <optional>
#include <string>

#include "sim/timeline/questions.h"
#include "sim/timeline/server_questions.h"

namespace wavetank {

// Nothing if it depends on what a server has not shown.
std::optional<bool> truth_of(const Expect& question, const Questions& cluster,
                             const ServerQuestions& servers);
inline bool is_true(const Expect& question, const Questions& cluster,
                    const ServerQuestions& servers) {
    return truth_of(question, cluster, servers).value_or(false);
}
// The part that makes a condition true, or false. That is the whole if it needs all its parts. The
// negation of a limit becomes the opposite limit.
Expect deciding_part(const Expect& question, const Questions& cluster,
                     const ServerQuestions& servers);

// "a leader", "term to be at least 2".
std::string question_words(const Expect& expect);
// "at least 2", "3..5".
std::string range_words(const Expect& expect);
// "it is 3", "server 2 is down, server 3 is a follower in term 2".
std::string answer_words(const Expect& question, const Questions& cluster,
                         const ServerQuestions& servers);

// True for leader_exists and one_leader, which a leader satisfies until it knows of its fault.
bool asks_for_any_leader(const Expect& question);
// True for a lower limit of something that only grows.
bool stays_true(const Expect& question);
bool uses_mark(const Expect& question);
bool uses_name(const Expect& question);
// True for a count of operations, entries or messages.
bool counts_work(const Expect& question);
// True for `server { is: STATE }`.
bool asks_whether(const Expect& question, ServerState state);

}  // namespace wavetank
