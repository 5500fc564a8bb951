// Releases before 0.2.0 made keys of the words of a message. Here they are only compared.
#include "scenarios/hunt/earlier_causes.h"

#include "reports/causes.h"
#include "reports/reproduction.h"

namespace wavetank {

std::string EarlierCauses::stored_key(const RunRecord& failure) const {
    std::string key = cause_key(failure);
    if (stored.contains(key)) return key;
    // Those releases had one cause for all steps of a scenario.
    std::string of_all_steps = kTimelineOracle + failure.scenario;
    if (main_finding(failure)->oracle == kTimelineOracle && stored.contains(of_all_steps))
        return of_all_steps;
    const auto found = of_key.find(key);
    return found == of_key.end() ? key : found->second;
}

EarlierCauses try_earlier_causes(Runner& runner, HuntResults& results) {
    EarlierCauses earlier;
    for (const KnownCause& known : results.causes()) {
        earlier.stored.insert(known.cause);
        if (known.file.empty()) continue;
        const Result<Setup> setup = runner.engine().parse(known.text, known.file);
        if (!setup.ok()) continue;
        const RunRecord record =
            runner.run({runner.engine(), setup.value(), known.file_seed}).record;
        if (record.verdict == Verdict::Pass) earlier.passing.insert(known.cause);
        const Finding* finding = main_finding(record);
        if (record.verdict != Verdict::Fail || finding == nullptr) continue;
        // The step of a small scenario has another place than in the original one.
        if (finding->oracle == known.oracle && known.oracle != kTimelineOracle) {
            earlier.of_key.emplace(cause_key(record), known.cause);
        }
    }
    return earlier;
}

}  // namespace wavetank
