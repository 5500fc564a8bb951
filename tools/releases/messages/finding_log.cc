// In test programs, the linker sends the calls of Findings::report here. If the variable
// WAVETANK_FINDINGS names a file, it gets each rule and message, with a zero byte after both.
#include <cstdlib>
#include <fstream>

#include "sim/observe/findings.h"

namespace wavetank {

void report_unlogged(Findings* findings, const RuleAt& rule, std::string message,
                     std::vector<Fact> facts, Subject subject) asm("__real_" WAVETANK_REPORT);
void report_logged(Findings* findings, const RuleAt& rule, std::string message,
                   std::vector<Fact> facts, Subject subject) asm("__wrap_" WAVETANK_REPORT);

void report_logged(Findings* findings, const RuleAt& rule, std::string message,
                   std::vector<Fact> facts, Subject subject) {
    if (const char* file = std::getenv("WAVETANK_FINDINGS")) {  // NOLINT(concurrency-mt-unsafe)
        std::ofstream(file, std::ios::app)
            << rule.id << '\0' << message.substr(0, message.find('\0')) << '\0';
    }
    report_unlogged(findings, rule, std::move(message), std::move(facts), std::move(subject));
}

}  // namespace wavetank
