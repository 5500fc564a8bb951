// The evidence of a PASS in words: a line for each check of a scenario, with what it saw in all
// runs that have passed (sim/record/evidence.h).
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "reports/session.h"
#include "sim/record/evidence.h"

namespace wavetank {

// By scenario and file. Only those with checks are there. Requires complete(session).
using SessionEvidence = std::map<std::pair<std::string, std::string>, TimelineEvidence>;
SessionEvidence evidence_of(const Session& session);

// "waited 161 to 420 ms, after 1 crash"
std::string seen_by(const CheckEvidence& check);

struct EvidenceRow {
    std::string place;  // "line 8"
    std::string asks;
    std::string seen;
};
// For reports: all checks, each with the seed that came nearest to its bound.
std::vector<EvidenceRow> evidence_rows(const TimelineEvidence& evidence);
std::vector<EvidenceRow> evidence_rows(const SessionEvidence& all, const Suite& suite);
// A check gets further lines if one would be too wide.
std::vector<std::string> evidence_lines(const std::vector<EvidenceRow>& rows);
// For a screen: at most ten checks.
std::vector<std::string> evidence_on_screen(const TimelineEvidence& evidence, std::size_t columns);

}  // namespace wavetank
