// Copies each field between the structs and the Protobuf messages.
#include "reports/stored/record_format.h"

#include <fmt/format.h>
#include <google/protobuf/stubs/common.h>
#include <google/protobuf/util/json_util.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <sstream>
#include <utility>

#include "core/base/format_version.h"
#include "core/base/text.h"
#include "reports/checks.h"
#include "reports/evidence_text.h"
#include "reports/reproduction.h"
#include "reports/stored/evidence_format.h"
#include "reports/stored/json_list.h"
#include "run_record.pb.h"
#include "sim/record/oracles.h"

namespace wavetank {
namespace {

constexpr uint32_t kFormatVersion = 1;

Finding::Kind kind_from(std::string_view verdict) {
    if (verdict == "pass") return Finding::Kind::Known;
    // An unknown word may come from a newer version of the program.
    return verdict == "fail" ? Finding::Kind::Violation : Finding::Kind::Doubt;
}

RequirementKind requirement_from(std::string_view name) {
    auto kind = RequirementKind::Advice;
    while (kind != RequirementKind::OfFile && name != name_of(kind))
        kind = static_cast<RequirementKind>(static_cast<int>(kind) - 1);
    return kind;
}

double wall_seconds(Duration span) {
    return static_cast<double>(span.nanos) / 1e9;
}

// JSON can have any number here, also "NaN". No verdict depends on it, so an impossible time counts
// as zero.
Duration wall_from(double seconds) {
    constexpr double kSecondsMax = 1e9;
    const bool is_possible = seconds >= 0 && seconds <= kSecondsMax;
    return is_possible ? nanoseconds(static_cast<int64_t>(seconds * 1e9)) : Duration();
}

// A 64-bit integer would be a string in JSON, and then "0" counts as true in many languages.
uint32_t json_number(uint64_t count) {
    return static_cast<uint32_t>(std::min<uint64_t>(count, UINT32_MAX));
}

// The numbers that only the record has, besides those that the cluster counts.
constexpr struct {
    const char* name;
    uint64_t RunRecord::*value;
} kNumbers[] = {
    {"operations_ok", &RunRecord::operations_ok},
    {"operations_fail", &RunRecord::operations_fail},
    {"operations_info", &RunRecord::operations_info},
    {"highest_term", &RunRecord::highest_term},
    {"highest_commit", &RunRecord::highest_commit},
};

// Calls `f` with each number of the record, its name, and its field; null if the schema has none.
template <class Record, class F>
void for_each_number(Record& record, const F& f) {
    struct Number {
        std::string name;
        uint64_t RunRecord::*value;
        const google::protobuf::FieldDescriptor* field =
            format::RunRecord::descriptor()->FindFieldByName(name);
    };
    // The search for a field is slow, and each run's record comes here twice.
    static const std::vector<Number> kAll = [] {
        std::vector<Number> all;
        for (const RunCount& count : kRunCounts) all.push_back({count.name, count.value});
        for (const auto& number : kNumbers) all.push_back({number.name, number.value});
        return all;
    }();
    for (const Number& number : kAll) f(record.*number.value, number.name, number.field);
}
bool has_32_bits(const google::protobuf::FieldDescriptor* field) {
    return field->type() == google::protobuf::FieldDescriptor::TYPE_UINT32;
}

// For both messages that have a subject.
template <class Message>
void fill_subject(Message& out, const Subject& subject) {
    if (subject.servers.empty() && subject.indexes.empty() && subject.terms.empty()) return;
    format::Subject& words = *out.mutable_subject();
    for (const ServerId server : subject.servers) words.add_servers(server.value());
    for (const LogIndex index : subject.indexes) words.add_indexes(index.value());
    for (const Term term : subject.terms) words.add_terms(term.value());
}

void fill(format::Fact& out, const Fact& fact) {
    out.set_who(printable(fact.who));
    out.set_what(printable(fact.what));
    out.set_event(json_number(fact.event));
    fill_subject(out, fact.subject);
}

void fill(format::Finding& out, const Finding& finding) {
    out.set_oracle(printable(finding.oracle));
    out.set_verdict(name_of(finding.verdict()));
    if (finding.verdict() == Verdict::Fail)
        out.set_kind(std::string(stored_name_of(kind_of(finding.oracle))));
    out.set_message(printable(finding.message));
    out.set_at_nanos(finding.at.nanos);
    out.set_event(json_number(finding.event));
    for (const Fact& fact : finding.facts) fill(*out.add_facts(), fact);
    fill_subject(out, finding.subject);
    out.set_site(printable(finding.site));
    out.set_step(finding.step);
}

void fill(format::FailedTimeline& out, const FailedTimeline& timeline) {
    out.set_story(printable(timeline.story));
    out.set_fact(printable(timeline.fact));
    out.set_reason(printable(timeline.reason));
    out.set_signature(printable(timeline.signature));
    out.set_steps_in_file(timeline.steps_in_file);
    for (const StepRecord& step : timeline.steps) {
        format::StepRecord& added = *out.add_steps();
        added.set_number(step.number);
        added.set_line(step.line);
        added.set_depth(step.depth);
        added.set_text(printable(step.text));
        added.set_state(name_of(step.state));
        added.set_at_nanos(step.at.nanos);
        added.set_event(json_number(step.event));
        added.set_note(printable(step.note));
        for (const ServerId server : step.servers) added.add_servers(server.value());
    }
}

FailedTimeline timeline_from(const format::FailedTimeline& in) {
    FailedTimeline timeline{in.story(), in.fact(), in.reason(), in.signature(), in.steps_in_file()};
    for (const format::StepRecord& step : in.steps()) {
        StepRecord& added = timeline.steps.emplace_back(StepRecord{.number = step.number(),
                                                                   .line = step.line(),
                                                                   .depth = step.depth(),
                                                                   .text = step.text(),
                                                                   .at = Instant{step.at_nanos()},
                                                                   .event = step.event(),
                                                                   .note = step.note()});
        for (const StepState state : {StepState::Waiting, StepState::Done, StepState::Failed}) {
            if (step.state() == name_of(state)) added.state = state;
        }
        for (const uint32_t server : step.servers()) added.servers.emplace_back(server);
    }
    return timeline;
}

void fill(format::RunRecord& out, const RunRecord& record) {
    if (record.timeline) fill(*out.mutable_timeline(), *record.timeline);
    out.set_scenario(printable(record.scenario));
    out.set_seed(record.seed);
    out.set_verdict(name_of(record.verdict()));
    for (const Finding& finding : record.findings) fill(*out.add_findings(), finding);
    for (const Fact& fact : record.story) fill(*out.add_story(), fact);
    for (const Check& check : record.checks) {
        format::Check& added = *out.add_checks();
        added.set_what(check.what);
        added.set_missing_because(why_missing(check));
        if (check.is_lost) added.set_lost(true);
        if (check.reason != CheckReason::Other) added.set_reason(std::to_underlying(check.reason));
        if (check.is_of_executable) added.set_of_executable(true);
    }
    out.set_digest(digest_text(record.digest));
    for_each_number(record, [&](uint64_t value, const std::string& name, const auto* field) {
        const auto* fields = out.GetReflection();
        if (field == nullptr) {
            if (value == 0) return;
            format::Count& count = *out.add_other_counts();
            count.set_name(name);
            count.set_value(json_number(value));
        } else if (has_32_bits(field)) {
            fields->SetUInt32(&out, field, json_number(value));
        } else {
            fields->SetUInt64(&out, field, value);
        }
    });
    out.set_ended_nanos(record.ended.nanos);
    if (record.lease_margin) out.set_lease_margin_nanos(record.lease_margin->nanos);
    if (record.lease_drift_ppm) out.set_lease_drift_ppm(*record.lease_drift_ppm);
    if (record.longest_unavailability > Duration{}) {
        out.set_longest_unavailability_nanos(record.longest_unavailability.nanos);
    }
    out.set_longest_outage_nanos(record.longest_outage.nanos);
    for (const Unmet& unmet : record.unmet) {
        format::Unmet& added = *out.add_unmet();
        added.set_kind(name_of(unmet.kind));
        added.set_key(printable(unmet.key));
        added.set_why(printable(unmet.why));
        added.set_unsupported(unmet.is_unsupported);
        out.add_remarks(added.why());
        out.add_remark_keys(added.key());
        if (unmet.kind == RequirementKind::OfFault) out.add_idle_random_faults(added.why());
    }
    out.set_has_account(record.has_account);
    if (record.evidence) {
        for (const CheckEvidence& check : record.evidence->checks) fill(*out.add_evidence(), check);
    }
    for (const auto& [name, values] : record.figures) {
        format::Figure& figure = *out.add_figures();
        figure.set_name(name);
        for (const uint64_t word : values.words()) figure.add_words(word);
    }
    out.set_figures_gap(printable(record.figures_gap));
    for (const std::string& mark : record.sometimes_reached)
        out.add_sometimes_reached(printable(mark));
}

Subject subject_from(const format::Subject& in) {
    Subject subject;
    for (const uint32_t server : in.servers()) subject.add(ServerId(server));
    for (const uint64_t index : in.indexes()) subject.add(LogIndex(index));
    for (const uint64_t term : in.terms()) subject.add(Term(term));
    return subject;
}

Fact fact_from(const format::Fact& in) {
    return {in.who(), in.what(), in.event(), subject_from(in.subject())};
}

Finding finding_from(const format::Finding& in) {
    Finding finding{.oracle = in.oracle(),
                    .kind = kind_from(in.verdict()),
                    .message = in.message(),
                    .at = Instant{in.at_nanos()},
                    .event = in.event()};
    for (const format::Fact& fact : in.facts()) finding.facts.push_back(fact_from(fact));
    finding.subject = subject_from(in.subject());
    finding.site = in.site();
    finding.step = in.step();
    return finding;
}

Result<RunRecord> record_from(const format::RunRecord& in) {
    const std::optional<uint64_t> digest = parse_digest(in.digest());
    if (!digest) return Error{fmt::format("a run record's digest is '{}', no number", in.digest())};
    RunRecord record;
    record.scenario = in.scenario();
    record.seed = in.seed();
    for (const format::Finding& finding : in.findings())
        record.findings.push_back(finding_from(finding));
    for (const format::Fact& fact : in.story()) record.story.push_back(fact_from(fact));
    for (const format::Check& check : in.checks()) {
        record.checks.push_back({check.what(), check.missing_because(), check.lost(),
                                 static_cast<CheckReason>(check.reason()), check.of_executable()});
    }
    record.digest = *digest;
    if (in.has_timeline()) record.timeline = timeline_from(in.timeline());
    for_each_number(record, [&](uint64_t& value, const std::string& name, const auto* field) {
        for (const format::Count& count : in.other_counts()) {
            if (count.name() == name) value = count.value();
        }
        if (field == nullptr) return;
        const auto* fields = in.GetReflection();
        value = has_32_bits(field) ? fields->GetUInt32(in, field) : fields->GetUInt64(in, field);
    });
    record.ended = Instant{in.ended_nanos()};
    if (in.has_lease_margin_nanos()) record.lease_margin = nanoseconds(in.lease_margin_nanos());
    if (in.has_lease_drift_ppm()) record.lease_drift_ppm = in.lease_drift_ppm();
    record.longest_unavailability = nanoseconds(in.longest_unavailability_nanos());
    record.longest_outage = nanoseconds(in.longest_outage_nanos());
    record.has_account = in.has_account();
    record.evidence = evidence_from(in);
    for (const format::Unmet& each : in.unmet())
        record.unmet.push_back(
            {requirement_from(each.kind()), each.key(), each.why(), each.unsupported()});
    for (const format::Figure& figure : in.figures()) {
        const auto values =
            FigureHistogram::from_words({figure.words().begin(), figure.words().end()});
        if (values.count() > 0) record.figures[figure.name()] = values;
    }
    record.figures_gap = in.figures_gap();
    for (const std::string_view line : lines_of(in.pairs())) {
        uint32_t& met = record.pairs[std::string(line.substr(line.find(':') + 1))];
        std::from_chars(line.data(), line.data() + line.size(), met);
    }
    record.sometimes_reached = {in.sometimes_reached().begin(), in.sometimes_reached().end()};
    return record;
}

void fill(format::Run& out, const Session& session, const RunEntry& entry) {
    out.set_file(printable(entry.file));
    fill(*out.mutable_record(), entry.record);
    out.set_wall_seconds(wall_seconds(entry.wall));
    if (entry.record.verdict() != Verdict::Pass) {
        out.set_reproduce(printable(reproduction_command(session, entry)));
    }
}

void fill(format::Build& out, const BuildInfo& build) {
    out.set_version(build.version);
    out.set_compiler(build.compiler);
    out.set_build_type(build.build_type);
    out.set_commit(build.commit);
}

BuildInfo build_from(const format::Build& build) {
    return BuildInfo{.version = build.version(),
                     .compiler = build.compiler(),
                     .build_type = build.build_type(),
                     .commit = build.commit()};
}

// Without the runs.
void fill(format::Session& out, const Session& session) {
    fill(*out.mutable_build(), session.build);
    out.set_format_version(kFormatVersion);
    out.set_tested(digest_text(session.tested));
    if (session.program_digest != 0) {
        out.set_program_digest(digest_text(session.program_digest));
        out.set_source_folder(digest_text(session.source_folder));
    }
    if (session.is_merged) out.set_merged(true);
    if (!session.real_runs.empty()) out.set_real(printable(session.system));
    for (const auto& [scenario, digest] : session.scenario_texts) {
        format::ScenarioText& text = *out.add_scenario_texts();
        text.set_scenario(printable(scenario));
        text.set_digest(digest_text(digest));
    }
    out.set_without_conformance(session.without_conformance);
    out.set_check_determinism(session.check_determinism);
    out.set_started(session.started);
    out.set_host(printable(session.host));
    out.set_wall_seconds(wall_seconds(session.wall));
    out.set_planned(json_number(session.planned));
    out.set_interrupted(session.interrupted);
    const VerdictCounts counts = count_verdicts(session);
    out.set_verdict(name_of(verdict_of(session)));
    out.set_digest(digest_text(digest_of(session)));
    out.set_passed(json_number(counts.passed));
    out.set_failed(json_number(counts.failed));
    out.set_unknown(json_number(counts.unknown));
    out.set_known(json_number(session.known.passed()));
    for (const KnownFailures::Declared& each : session.known.declared()) {
        format::KnownFailure& known = *out.add_known_failures();
        known.set_file(printable(each.file));
        known.set_rule(each.failure.rule);
        known.set_message(printable(each.failure.message));
        known.set_reason(printable(each.failure.reason));
        known.set_ends_run(each.failure.ends_run);
        known.set_runs(json_number(each.runs));
    }
    for (const Requirement& result : session.requirements) {
        format::FileResult& added = result.kind == RequirementKind::OfFile    ? *out.add_left_out()
                                    : result.kind == RequirementKind::OfLimit ? *out.add_limits()
                                    : result.kind == RequirementKind::Advice
                                        ? *out.add_strict_notes()
                                        : *out.add_unmet();
        added.set_scenario(printable(result.scenario));
        added.set_file(printable(result.file));
        added.set_name(printable(result.name));
        added.set_verdict(outcome_of(result));
        added.set_message(printable(result.message));
        added.set_reproduce(printable(result.command));
    }
    for (const auto& [probe, runs] : session.sometimes_reached) out.add_sometimes_reached(probe);
    for (const std::string& mark : session.sometimes_not_reached)
        out.add_sometimes_not_reached(mark);
}

std::optional<Error> parse_json(std::string_view json, google::protobuf::Message* message) {
    google::protobuf::util::JsonParseOptions options;
    options.ignore_unknown_fields = true;
    const auto status =
        google::protobuf::util::JsonStringToMessage({json.data(), json.size()}, message, options);
    if (status.ok()) return std::nullopt;
    return Error{fmt::format("no run record: {}", status.ToString())};
}

// The version is read first, because the fields of a newer one may have other types.
std::optional<Error> parse_known_version(std::string_view json,
                                         google::protobuf::Message* message) {
    format::Versioned head;
    if (auto error = parse_json(json, &head)) return error;
    if (auto error = refuse_newer("its format",
                                  {.found = head.format_version(), .newest = kFormatVersion})) {
        return error;
    }
    return parse_json(json, message);
}

std::string to_json(const google::protobuf::Message& message, bool indent) {
    google::protobuf::util::JsonPrintOptions options;
    options.add_whitespace = indent;
#if GOOGLE_PROTOBUF_VERSION < 5026000
    options.always_print_primitive_fields = true;
#else
    options.always_print_fields_with_no_presence = true;
#endif
    options.preserve_proto_field_names = true;
    std::string json;
    const auto status = google::protobuf::util::MessageToJsonString(message, &json, options);
    CHECK(status.ok());  // all strings are valid UTF-8
    return json;
}

// Each check gets one line, or the evidence would be most of a file.
std::string with_short_evidence(format::Run run) {
    std::string checks;
    for (const format::CheckEvidence& check : run.record().evidence())
        checks += (checks.empty() ? "\n   " : ",\n   ") + to_json(check, false);
    run.mutable_record()->clear_evidence();
    std::string json = to_json(run, true);
    constexpr std::string_view kEvidence = "\"evidence\": [";
    const std::size_t list = json.find(kEvidence);
    CHECK(list != std::string::npos);
    return json.insert(list + kEvidence.size(), checks);
}

}  // namespace

std::string encode_record(const RunRecord& record) {
    format::RunRecord message;
    fill(message, record);
    for (const auto& [state, met] : record.pairs) {
        fmt::format_to(std::back_inserter(*message.mutable_pairs()), "{}:{}\n", met, state);
    }
    return message.SerializeAsString();
}

Result<RunRecord> decode_record(std::string_view bytes) {
    format::RunRecord message;
    if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
        return Error{fmt::format("{} bytes are no run record", bytes.size())};
    }
    return record_from(message);
}

std::string encode_finding(const Finding& finding) {
    format::Finding message;
    fill(message, finding);
    return message.SerializeAsString();
}

Result<Finding> decode_finding(std::string_view bytes) {
    format::Finding message;
    if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) {
        return Error{fmt::format("{} bytes are no finding", bytes.size())};
    }
    return finding_from(message);
}

// The runs are converted one by one, and put into the empty list of a session without runs.
void write_json(std::ostream& out, const Session& session) {
    format::Session message;
    fill(message, session);
    for (const auto& [name, evidence] : evidence_of(session))
        fill(*message.add_evidence(), name, evidence);
    const std::string frame = to_json(message, true);
    constexpr std::string_view kRuns = "\"runs\": [";
    const std::size_t list = frame.find(kRuns);
    CHECK(list != std::string::npos);
    out << std::string_view(frame).substr(0, list + kRuns.size());
    const char* between = "";
    for_each_run(session, [&](const RunEntry& entry) {
        format::Run run;
        fill(run, session, entry);
        const std::string json = with_short_evidence(std::move(run));
        out << std::exchange(between, ",");
        for (const std::string_view line : lines_of(json)) out << "\n  " << line;
    });
    out << (run_count(session) > 0 ? "\n " : "") << frame.substr(list + kRuns.size());
}

std::string session_to_json(const Session& session) {
    std::ostringstream out;
    write_json(out, session);
    return out.str();
}

std::string record_to_json(const RunRecord& record, const BuildInfo& build,
                           std::string_view system) {
    format::RunRecord message;
    fill(message, record);
    fill(*message.mutable_build(), build);
    message.set_system(printable(system));
    message.set_format_version(kFormatVersion);
    return to_json(message, true);
}

Result<RunRecord> record_from_json(std::string_view json) {
    format::RunRecord message;
    if (auto error = parse_known_version(json, &message)) return *error;
    return record_from(message);
}

Result<std::optional<BuildInfo>> build_from_json(std::string_view json) {
    format::RunRecord message;
    if (auto error = parse_known_version(json, &message)) return *error;
    if (!message.has_build()) return std::optional<BuildInfo>();
    return std::optional(build_from(message.build()));
}

Result<std::optional<std::string>> system_from_json(std::string_view json) {
    format::RunRecord message;
    if (auto error = parse_known_version(json, &message)) return *error;
    if (!message.has_system()) return std::optional<std::string>();
    return std::optional<std::string>(message.system());
}

Result<Session> session_from_json(std::string_view json) {
    std::istringstream in{std::string(json)};
    std::vector<RunEntry> runs;
    Result<Session> session =
        read_json(in, false, [&](RunEntry run) { runs.push_back(std::move(run)); });
    if (session.ok()) session.value().runs = std::move(runs);
    return session;
}

Result<Session> read_json(std::istream& in, bool only_failed,
                          const std::function<void(RunEntry)>& take) {
    std::optional<Error> wrong_run;  // a newer version would explain it, so that is told first
    const Result<std::string> frame = split_json_list(in, "runs", [&](std::string_view json) {
        if (wrong_run || (only_failed && json.find("\"fail\"") == std::string_view::npos)) return;
        format::Run run;
        wrong_run = parse_json(json, &run);
        Result<RunRecord> record = wrong_run ? *wrong_run : record_from(run.record());
        if (!record.ok()) {
            wrong_run = record.error();
        } else if (!only_failed || record.value().verdict() == Verdict::Fail) {
            take({run.file(), "", std::move(record.value()), wall_from(run.wall_seconds())});
        }
    });
    if (!frame.ok()) return frame.error();
    format::Session message;
    if (auto error = parse_known_version(frame.value(), &message)) return *error;
    if (wrong_run) return *wrong_run;
    Session session;
    session.wall = wall_from(message.wall_seconds());
    session.build = build_from(message.build());
    session.without_conformance = message.without_conformance();
    session.check_determinism = message.check_determinism();
    session.tested = parse_digest(message.tested()).value_or(0);
    session.program_digest = parse_digest(message.program_digest()).value_or(0);
    session.source_folder = parse_digest(message.source_folder()).value_or(0);
    for (const format::ScenarioText& text : message.scenario_texts()) {
        session.scenario_texts[text.scenario()] = parse_digest(text.digest()).value_or(0);
    }
    for (const std::string& probe : message.sometimes_reached()) {
        session.sometimes_reached[probe] = 1;
    }
    for (const format::KnownFailure& known : message.known_failures()) {
        session.known.declare({known.rule(), known.message(), known.reason(), known.ends_run()},
                              known.file());
    }
    return session;
}

std::string trace_event_to_json(const TraceEvent& event) {
    format::TraceEvent message;
    message.set_number(json_number(event.number));
    message.set_at_nanos(event.at.nanos);
    message.set_kind(name_of(event.kind));
    message.set_server(event.server.value());
    message.set_peer(event.peer.value());
    message.set_words(printable(event.words));
    return to_json(message, false);
}

}  // namespace wavetank
