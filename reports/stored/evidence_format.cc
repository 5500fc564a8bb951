// A word that a newer version has added is read as the first of its kind; a cause is left out.
#include "reports/stored/evidence_format.h"

#include <algorithm>

#include "core/base/text.h"
#include "reports/evidence_text.h"
#include "run_record.pb.h"

namespace wavetank {
namespace {

using StoredCheck = format::CheckEvidence;
constexpr struct {
    ValueRange CheckEvidence::*range;
    const format::Range& (StoredCheck::*get)() const;
    format::Range* (StoredCheck::*make)();
} kStoredRanges[] = {
    {&CheckEvidence::time, &StoredCheck::time_nanos, &StoredCheck::mutable_time_nanos},
    {&CheckEvidence::age, &StoredCheck::age_nanos, &StoredCheck::mutable_age_nanos},
    {&CheckEvidence::first, &StoredCheck::first, &StoredCheck::mutable_first},
    {&CheckEvidence::last, &StoredCheck::last, &StoredCheck::mutable_last},
    {&CheckEvidence::nearest, &StoredCheck::nearest, &StoredCheck::mutable_nearest},
    {&CheckEvidence::down, &StoredCheck::members_down, &StoredCheck::mutable_members_down},
    {&CheckEvidence::elections, &StoredCheck::elections, &StoredCheck::mutable_elections},
    {&CheckEvidence::operations, &StoredCheck::operations, &StoredCheck::mutable_operations},
    {&CheckEvidence::writes, &StoredCheck::writes, &StoredCheck::mutable_writes},
    {&CheckEvidence::most_down, &StoredCheck::most_servers_down,
     &StoredCheck::mutable_most_servers_down},
};
static_assert(std::size(kStoredRanges) == std::size(kEvidenceRanges));

void fill_range(format::Range* out, ValueRange range) {
    out->set_min(range.min);
    out->set_max(range.max);
}

ValueRange range_from(const format::Range& in) {
    return {std::min(in.min(), in.max()), in.max()};
}

template <class Enum, class Words>
Enum enumerator_named(const std::string& word, const Words& words) {
    const auto found = std::ranges::find(words, word);
    return static_cast<Enum>(found == std::end(words) ? 0 : found - std::begin(words));
}

}  // namespace

void fill(format::CheckEvidence& out, const CheckEvidence& check) {
    out.set_number(check.number);
    out.set_line(check.line);
    out.set_asks(printable(check.asks));
    out.set_form(kCheckForms[static_cast<std::size_t>(check.form)]);
    out.set_unit(kCheckUnits[static_cast<std::size_t>(check.unit)]);
    out.set_topic(kCheckTopics[static_cast<std::size_t>(check.topic)]);
    out.set_rounds(static_cast<uint32_t>(std::min<uint64_t>(check.rounds, UINT32_MAX)));
    for (const auto& each : kStoredRanges) {
        if ((check.*each.range).max > 0) fill_range((out.*each.make)(), check.*each.range);
    }
    for (std::size_t kind = 0; kind < kCauseKinds; ++kind) {
        if (check.causes[kind].max == 0) continue;
        format::CheckEvidence::Causes& causes = *out.add_causes();
        causes.set_kind(kCauseWords[kind].one);
        fill_range(causes.mutable_count(), check.causes[kind]);
    }
    for (std::size_t kind = 0; kind < kInForceKinds; ++kind) {
        if (!check.ever_in_force[kind]) continue;
        *(check.in_force[kind] ? out.add_in_force() : out.add_at_times_in_force()) =
            kInForceWords[kind];
        StoredCheck::TimeInForce& time = *out.add_times_in_force();
        time.set_kind(kInForceWords[kind]);
        fill_range(time.mutable_time_nanos(), check.time_in_force[kind]);
    }
    if (!check.remark.empty()) out.set_remark(printable(check.remark));
    if (check.margin) out.set_margin(*check.margin);
    for (const uint32_t round : check.idle_rounds) out.add_idle_rounds(round);
}

void fill(format::ScenarioEvidence& out, const std::pair<std::string, std::string>& name,
          const TimelineEvidence& evidence) {
    out.set_scenario(printable(name.first));
    out.set_file(printable(name.second));
    for (const CheckEvidence& check : evidence.checks) {
        format::CheckEvidence& added = *out.add_checks();
        fill(added, check);
        added.set_seen(seen_by(check));
        if (check.margin) added.set_nearest_seed(check.nearest_seed);
    }
}

std::shared_ptr<const TimelineEvidence> evidence_from(const format::RunRecord& in) {
    if (in.evidence().empty()) return nullptr;
    auto evidence = std::make_shared<TimelineEvidence>();
    evidence->checks.reserve(static_cast<std::size_t>(in.evidence().size()));
    for (const format::CheckEvidence& stored : in.evidence()) {
        CheckEvidence& check = evidence->checks.emplace_back(CheckEvidence{
            .number = stored.number(),
            .line = stored.line(),
            .asks = stored.asks(),
            .form = enumerator_named<CheckForm>(stored.form(), kCheckForms),
            .unit = enumerator_named<CheckUnit>(stored.unit(), kCheckUnits),
            .topic = enumerator_named<CheckTopic>(stored.topic(), kCheckTopics),
            .rounds = stored.rounds(),
            .remark = stored.remark(),
            .nearest_seed = in.seed(),
            .idle_rounds = {stored.idle_rounds().begin(), stored.idle_rounds().end()}});
        for (const auto& each : kStoredRanges) check.*each.range = range_from((stored.*each.get)());
        for (const format::CheckEvidence::Causes& causes : stored.causes()) {
            for (std::size_t kind = 0; kind < kCauseKinds; ++kind) {
                if (causes.kind() == kCauseWords[kind].one)
                    check.causes[kind] = range_from(causes.count());
            }
        }
        for (std::size_t kind = 0; kind < kInForceKinds; ++kind) {
            const auto is_in = [&](const auto& words) {
                return std::find(words.begin(), words.end(), kInForceWords[kind]) != words.end();
            };
            check.in_force[kind] = is_in(stored.in_force());
            check.ever_in_force[kind] = check.in_force[kind] || is_in(stored.at_times_in_force());
            for (const StoredCheck::TimeInForce& time : stored.times_in_force()) {
                if (time.kind() == kInForceWords[kind])
                    check.time_in_force[kind] = range_from(time.time_nanos());
            }
        }
        if (stored.has_margin()) check.margin = stored.margin();
    }
    return evidence;
}

}  // namespace wavetank
