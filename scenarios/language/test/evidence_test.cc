// What the checks of a scenario record, and how a result says it.
#include <gmock/gmock.h>

#include "reports/evidence_text.h"
#include "reports/stored/record_format.h"
#include "scenarios/language/test/whole_language.h"

namespace wavetank::evidence_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;

const std::string kFailover = kBusy +
                              "mark {}; always { holds { write_outage_max: '1s' } }; crash { @1 }; "
                              "when { new_leader: true } within: '2s' measure { name: 'failover' }";

CheckEvidence check_named(const TimelineEvidence& evidence, const std::string& asks) {
    const auto found = std::ranges::find(evidence.checks, asks, &CheckEvidence::asks);
    EXPECT_NE(found, evidence.checks.end()) << asks;
    return found == evidence.checks.end() ? CheckEvidence() : *found;
}

std::string last_line_of(const std::string& text) {
    return evidence_rows(*run_shorthand(text).evidence).back().seen;
}

TEST(Evidence, HasTheTimesOfTheRun) {
    const RunRecord record = run_shorthand(kFailover);
    const CheckEvidence wait = check_named(*record.evidence, "a new leader within 2s");
    const CheckEvidence outage = check_named(*record.evidence, "always write_outage at most 1s");
    EXPECT_GE(wait.time.min, 100'000'000U);
    EXPECT_EQ(wait.margin, 2'000'000'000 - wait.time.max);
    EXPECT_EQ(check_named(*record.evidence, "measure failover").last, wait.time);
    EXPECT_EQ(wait.causes[static_cast<std::size_t>(CauseKind::Crash)], ValueRange::of(1));
    EXPECT_EQ(wait.elections, ValueRange::of(1));
    EXPECT_EQ(wait.down, ValueRange::of(1));
    EXPECT_GT(outage.nearest.max, wait.time.max);
    EXPECT_EQ(outage.margin, 1'000'000'000 - outage.nearest.max);
}

TEST(Evidence, AlwaysKeepsTheValueNearestToItsBound) {
    const RunRecord record = run_shorthand(kCalm +
                                           "always { holds { metric: OPERATIONS_OPEN max: 9 } }; "
                                           "invoke { count: 7 }; after: '1s' wait {}");
    const CheckEvidence open = record.evidence->checks.back();
    EXPECT_THAT((std::array{open.first.max, open.nearest.max, open.last.max, open.writes.max}),
                testing::ElementsAre(0, 7, 0, 7));
    EXPECT_EQ(open.margin, 2U);
}

TEST(Evidence, KeepsOnlyARemarkOfAllRounds) {
    CheckEvidence all;
    for (const char* remark : {"a", "a"}) all.add({.rounds = 1, .remark = remark});
    EXPECT_EQ(all.remark, "a");
    for (const char* remark : {"", "a"}) all.add({.rounds = 1, .remark = remark});
    EXPECT_EQ(all.remark, "");
}

TEST(Evidence, ShowsWhatGetsNoNote) {
    EXPECT_THAT(
        last_line_of(kBusy + "crash { @1 }; after: '2s' mark {}; after: '1s' expect { metric: TERM "
                             "max: 0 since_mark: true }"),
        HasSubstr("3 s after 1 crash, no election, 1 member down"));
    EXPECT_THAT(
        last_line_of(kCalm +
                     "invoke { key: 'x' value: '7' }; when { key { name: 'x' exists: true } }"),
        HasSubstr("has the value \"7\""));
    EXPECT_THAT(last_line_of("clients { readers: 2 }" + kBusy +
                             "stall_disk { @* }; after: '50ms' mark {}; when { operations_ok: 10 "
                             "since_mark: true }"),
                AllOf(HasSubstr("1 disk fault"), HasSubstr("only reads")));
    EXPECT_THAT(
        last_line_of(kBusy +
                     "may_be_idle: true after: '1s' expect { key { name: 'y' exists: false } }"),
        HasSubstr("never written"));
    EXPECT_THAT(
        last_line_of(kBusy + "crash { @1 }; when { any_of [{ voters: 9 }, { no_leader: true }] }"),
        AllOf(HasSubstr("waited 0 ms"), HasSubstr("true by no leader")));
    EXPECT_THAT(last_line_of("nemesis { pause: 1 ambush: '0%' interval { constant: '1s' } } | at: "
                             "'1500ms' always { holds { metric: TERM max: 99 } lasts: '2s' }"),
                HasSubstr("with 2 random faults"));
}

TEST(Evidence, NamesTheFaultsInForce) {
    using testing::Not;
    const std::string served = "; when { operations_ok: 20 since_mark: true } within: '3s'";
    const std::string calm = "; after: '1s' always { holds { metric: TERM max: 99 } lasts: '1s' }";
    const std::pair<std::string, const char*> kFaults[] = {
        {"slow_disk { @1 write { constant: '5ms' } mend_after: 'T' }", "under a slow disk"},
        {"stall_disk { @1 release_after: 'T' }", "under a hung disk"},
        {"pause { @1 resume_after: 'T' }", "under a pause"},
        {"partition { shape: ISOLATE @1 heal_after: 'T' }", "under cut links"},
        {"clog { from { servers: 1 } to { servers: 2 } lasts: 'T' }", "under clogged links"}};
    for (const auto& [fault, words] : kFaults) {
        const auto lasting = [&, fault = fault](const char* time) {
            return kBusy + std::string(fault).replace(fault.find("'T'") + 1, 1, time);
        };
        EXPECT_THAT(last_line_of(lasting("1500ms") + calm), HasSubstr(words));
        EXPECT_THAT(last_line_of(lasting("500ms") + calm), HasSubstr("no fault in force"));
        EXPECT_THAT(last_line_of(lasting("9s") + "; after: '1s' mark {}" + served),
                    HasSubstr(words));
        EXPECT_THAT(last_line_of(lasting("500ms") + "; after: '1s' mark {}" + served),
                    Not(HasSubstr(words)));
    }
    const std::string failing = kBusy + "mark {}; fail_disk { @1 sync: true only_call: ";
    EXPECT_THAT(last_line_of(failing + "500 }" + served), Not(HasSubstr("disk fault")));
    EXPECT_THAT(last_line_of(failing + "1 }" + served), HasSubstr("under a failing disk"));
    EXPECT_THAT(last_line_of(kBusy + "mark {}; crash { @1 }" + served), HasSubstr("1 election"));
    EXPECT_THAT(last_line_of(kBusy + "mark {}; crash { @2 }" + served), HasSubstr("no election"));
    EXPECT_THAT(last_line_of(kBusy + "when { committed: 1 } within: '1s'"),
                Not(HasSubstr("fault")));
}

TEST(Evidence, HasAmountsAndCountsFromTheFault) {
    EXPECT_THAT(last_line_of(kBusy + "crash { @2 }; when { operations_ok: 200 }"),
                AllOf(HasSubstr("after 1 crash"), HasSubstr("no election")));
    EXPECT_THAT(last_line_of(kBusy + "mark {}; crash { @* restart_after: '1s' }; when { "
                                     "operations_ok: 20 since_mark: true }"),
                HasSubstr("up to 3 servers down for 1 s"));
    EXPECT_THAT(
        last_line_of(kBusy + "always { holds { metric: TERM max: 99 } lasts: '2s' }; after: '1s' "
                             "partition { shape: ISOLATE @2 heal_after: '1ms' }"),
        HasSubstr("under cut links for 1 ms"));
}

// A session packs the runs after its first thousand.
TEST(Evidence, MergesInAnyOrderAndForm) {
    std::vector<RunRecord> records;
    for (uint64_t seed = 1; seed <= 5; ++seed) records.push_back(run_shorthand(kFailover, seed));
    TimelineEvidence plain;
    for (const RunRecord& record : records) plain.add(*record.evidence);
    const auto wait_of = [](const RunRecord& record) {
        return check_named(*record.evidence, "a new leader within 2s").time.max;
    };
    const CheckEvidence wait = check_named(plain, "a new leader within 2s");
    EXPECT_EQ(wait.rounds, 5U);
    EXPECT_EQ(wait.nearest_seed, std::ranges::max(records, {}, wait_of).seed);
    EXPECT_EQ(wait.time.min, wait_of(std::ranges::min(records, {}, wait_of)));

    PackedRuns packed;
    for (const RunRecord& record : records)
        packed.add({.record = decode_record(encode_record(record)).value()});
    TimelineEvidence unpacked;
    for (std::size_t i = records.size(); i-- > 0;) unpacked.add(*packed[i].record.evidence);
    EXPECT_EQ(evidence_lines(evidence_rows(unpacked)), evidence_lines(evidence_rows(plain)));
}

TEST(Evidence, HasAtMostTenChecksAndFitsTheScreen) {
    std::string text = kBusy;
    for (int checks = 1; checks <= 14; ++checks) {
        text += "when { committed: 1 }; expect { voters: 3 }; ";
        const auto lines = evidence_on_screen(*run_shorthand(text + "wait {}").evidence, 60);
        EXPECT_THAT(lines, testing::Each(testing::SizeIs(testing::Le(60))));
        const auto is_claim = [](const std::string& line) {
            return line.find("voters") != line.npos;
        };
        EXPECT_EQ(std::ranges::count_if(lines, is_claim), std::min(checks, 9));
    }
}

}  // namespace
}  // namespace wavetank::evidence_test
