// A libFuzzer target for stored results: records and sessions as JSON, binary records, and files of
// event digests. All reports must be able to show an accepted run, as they do after a merge.
#include <filesystem>

#include "core/base/check.h"
#include "core/base/text.h"
#include "core/process/temporary_folder.h"
#include "reports/ci/junit.h"
#include "reports/result.h"
#include "reports/stored/event_digests.h"
#include "reports/stored/record_format.h"
#include "reports/summary.h"

namespace wavetank {
namespace {

void check_reports(const std::vector<RunEntry>& runs) {
    if (runs.empty()) return;
    Session session;
    session.planned = runs.size();
    for (const RunEntry& run : runs) add_run(session, run);
    complete(session, {});
    (void)result_text(session, {});
    (void)session_summary(session);
    (void)run_summary(session, runs.front());
    (void)junit_xml(session, JunitFlavor::Gitlab);
    (void)overview_of(session);
    const Result<Session> again = session_from_json(session_to_json(session));
    CHECK(again.ok());
    CHECK(again.value().runs.size() == runs.size());
}

void check_record(const Result<RunRecord>& record) {
    if (!record.ok()) return;
    const std::string bytes = encode_record(record.value());
    const Result<RunRecord> again = decode_record(bytes);
    CHECK(again.ok());
    CHECK(again.value().digest == record.value().digest);
    CHECK(again.value().verdict() == record.value().verdict());
    check_reports({{.file = "file", .record = record.value()}});
}

void try_as_json(std::string_view json) {
    check_record(record_from_json(json));
    const Result<Session> session = session_from_json(json);
    if (session.ok()) check_reports(session.value().runs);
}

void try_as_digests(std::string_view bytes) {
    static const auto folder = TemporaryFolder::make("fuzz");
    CHECK(folder.ok());
    const std::string path = folder.value().path_of("digests");
    CHECK(!write_file(path, bytes));
    if (const Result<EventDigests> run = read_event_digests(path); run.ok()) {
        CHECK(!write_event_digests(path, run.value()));
        CHECK(read_file(path) == bytes);
    }
    std::filesystem::remove(path);
}

}  // namespace
}  // namespace wavetank

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, std::size_t size) {
    const std::string_view input(reinterpret_cast<const char*>(data), size);
    if (input.starts_with('{')) {
        wavetank::try_as_json(input);
    } else if (input.starts_with('W')) {
        wavetank::try_as_digests(input);
    } else {
        wavetank::check_record(wavetank::decode_record(input));
    }
    return 0;
}
