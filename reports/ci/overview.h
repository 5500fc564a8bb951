// All runs of a session or of a hunt in short: which seeds of which scenarios did not pass, and
// why. Its size does not grow with the number of runs. It becomes lines of a log, or a page.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "reports/evidence_text.h"
#include "reports/seed_set.h"
#include "reports/session.h"

namespace wavetank {

// The runs of one scenario that did not pass, with one cause.
struct FailedSeeds {
    std::string scenario;
    std::string file;  // empty if it has none
    Verdict verdict = Verdict::Fail;
    std::string cause;  // its key
    std::string oracle;
    std::string message;        // of the first seed
    bool follows_known = true;  // all of them came after a known failure
    uint64_t runs = 0;
    SeedSet seeds = {};  // the first ones
    bool messages_differ = false;

    // Requires that seeds come in ascending order.
    void add(uint64_t seed, std::string_view its_message);
    // The rule and the message. It names the first seed, unless all have that message.
    std::string finding() const;
};
// Failures first, then in the order of the scenarios. Requires complete(session).
std::vector<FailedSeeds> failed_seeds_of(const Session& session);
// For example "seeds 3,7..9: timeline: line 8: waited 450ms".
std::string words_of(const FailedSeeds& failed);
// A line for each of the first `lines_max`, which begins with FAILED or UNKNOWN and the file.
std::string failure_lines(const std::vector<FailedSeeds>& all, std::size_t lines_max = SIZE_MAX);
// A line for each that does not pass, and for each limit, and then its explanation. `brief`: only
// those that do not pass, each with its command.
std::string result_lines(const std::vector<Requirement>& rows, bool brief = false);
// Of several files: a line "RAN" or "SKIPPED" for each that has no line FAILED or UNKNOWN.
std::string file_lines(const Session& session);
// "build wavetank 0.7.0, ..., commit 2f92b390e656; tested: ...", because a seed repeats only with
// the same of both. `files_name_libraries`: some scenarios have run on a library of their own.
std::string build_line(const Session& session, bool files_name_libraries = false);
// A line "NOTE file, line 7: ..." for each that was not done, but is not required.
std::string note_lines(const std::vector<Requirement>& rows, std::size_t lines_max = SIZE_MAX);

struct Overview {
    struct Link {
        std::string words;
        std::string path;  // from the working directory
    };
    struct CauseRow {
        Verdict verdict = Verdict::Fail;
        std::string key;
        std::string oracle;
        uint64_t runs = 0;
        std::string shortest;  // names that run; the next two are of it
        std::string message;
        std::string command;
        std::vector<Link> pages = {};
        std::string page_command = {};  // writes the page of the shortest run
    };
    // Seeds that follow each other in one scenario.
    struct Block {
        uint64_t first = 0;
        uint64_t last = 0;
        VerdictCounts counts = {};
        uint64_t known = 0;     // of those that passed
        std::string page = {};  // of one of these runs; empty: none has one
    };
    struct ScenarioRow {
        std::string scenario;
        std::string file;
        VerdictCounts counts = {};
        uint64_t known = 0;
        std::vector<Block> blocks = {};  // none for a hunt, whose seeds are random
        std::vector<FailedSeeds> failed = {};
        std::vector<EvidenceRow> evidence = {};
    };

    Verdict verdict = Verdict::Unknown;
    std::string headline;
    std::string notes;   // lines
    std::string origin;  // build, host and time
    std::vector<CauseRow> causes = {};
    std::vector<ScenarioRow> scenarios = {};
    std::vector<Requirement> requirements = {};

    // Adds each to the row of its scenario, which is added if it is missing.
    void add(const std::vector<FailedSeeds>& all);
};
// Links only to pages that exist. Requires complete(session).
Overview overview_of(const Session& session);
// For Overview::origin.
std::string origin_of(const Session& session);

}  // namespace wavetank
