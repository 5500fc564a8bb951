// The evidence of checks in the format of records (run_record.proto). Only for record_format.cc.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "sim/record/evidence.h"

namespace wavetank {
namespace format {
class CheckEvidence;
class RunRecord;
class ScenarioEvidence;
}  // namespace format

void fill(format::CheckEvidence& out, const CheckEvidence& check);
// `name`: the scenario and its file.
void fill(format::ScenarioEvidence& out, const std::pair<std::string, std::string>& name,
          const TimelineEvidence& evidence);
// Null if the record has none.
std::shared_ptr<const TimelineEvidence> evidence_from(const format::RunRecord& in);

}  // namespace wavetank
