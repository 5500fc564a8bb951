// The results of a benchmark run as a SQLite file. Each sample is written as soon as it is
// measured, so an interrupted run leaves a readable file. Form 6 has `application_id`
// 0x57544254 ("WTBT") and `user_version` 6:
//   session(started)                                    one row
//   condition(place, name, text)                        in the order of printing
//   reference(table_title, system, payload_bytes, figure, messages)
//   bar(against, concurrency, percent_min)
//   sample(...)                                         the fields of ThroughputSample
// Times are in nanoseconds. A value that a system does not report is NULL.
// The forms 1, 3, 4 and 5 of earlier releases lack some columns. They are read, and never changed.
#pragma once

#include <string>

#include "core/base/result.h"
#include "core/storage/sqlite/sqlite.h"
#include "reports/throughput/throughput.h"

namespace wavetank::bench {

class ResultFile {
 public:
    // Creates the file with all data of `session`. Returns an error if the file exists.
    static Result<ResultFile> create(const std::string& path, const ThroughputSession& session);

    // The sample is durable when this function returns.
    std::optional<Error> add(const ThroughputSample& sample);

 private:
    ResultFile(SqliteDatabase database, SqliteStatement insert)
        : database_(std::move(database)), insert_(std::move(insert)) {}

    SqliteDatabase database_;
    SqliteStatement insert_;
};

// Returns an error if this is not a result file, or if it is damaged or has a newer format version.
Result<ThroughputSession> read_result_file(const std::string& path);

}  // namespace wavetank::bench
