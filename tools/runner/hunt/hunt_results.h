// The results of all hunts in a folder: hunt.db has each failure, and for each cause there is a
// small scenario, such as commit_rule.textproto. The folder can be moved.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/storage/sqlite/sqlite.h"
#include "reports/requirement.h"

namespace wavetank {

struct KnownCause {
    std::string cause;
    std::string oracle;
    std::string scenario;  // of the shortest run
    uint64_t seed = 0;
    std::string message;
    uint64_t runs = 0;
    std::string file;        // the small scenario that fails like it; empty: none yet
    uint64_t file_seed = 0;  // with this seed
    std::string text;        // of the file
};

// An error of the database ends the hunt, because its results would be lost.
class HuntResults {
 public:
    // Creates the folder if necessary. An error if another hunt uses it, or if it is damaged.
    static Result<HuntResults> open(const std::string& folder);

    // `first` identifies the search. Runs with an unknown verdict do not count.
    bool add_runs(uint64_t first, uint64_t runs);
    bool add_failure(std::string_view cause, const RunRecord& record, const Finding& finding);
    // For a later merge: what the last hunt of each scenario has left out, open or broken.
    bool add_problem(const Requirement& row);
    bool forget_problems(std::string_view scenario);
    std::vector<Requirement> problems();
    // Also writes the file.
    std::optional<Error> add_scenario(const KnownCause& known, const std::string& text,
                                      uint64_t seed);
    // Removes its failures and its scenario. The files stay.
    bool forget(std::string_view cause);
    // Adds the results of another folder. They replace our own ones for `outdated` causes.
    std::optional<Error> merge(const std::string& folder, const std::set<std::string>& outdated);

    // What these three give is not complete if there is a read_error() afterwards.
    uint64_t runs();
    // The most frequent one first.
    std::vector<KnownCause> causes();
    // By scenario and seed. Each has cause, oracle, scenario, seed and message of one run.
    void for_each_failure(const std::function<void(const KnownCause&)>& visit);
    const std::optional<Error>& read_error() const { return read_error_; }
    Error problem() const { return database_.error("write to"); }

 private:
    HuntResults(std::string folder, SqliteDatabase database)
        : folder_(std::move(folder)), database_(std::move(database)) {}

    template <class... Values>
    bool write(const char* sql, const Values&... values);
    void read(const char* sql, const std::function<void(const SqliteStatement&)>& visit);

    std::string folder_;
    SqliteDatabase database_;
    std::optional<Error> read_error_;
};

}  // namespace wavetank
