// Numbers in the texts are sorted by their values, so line 9 comes before line 10.
#include "reports/remarks.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>

namespace wavetank {

void Remarks::add(const RunRecord& record) {
    ++runs_;
    for (const std::string& remark : record.remarks) ++on_steps_[remark];
    for (const std::string& kind : record.idle_random_faults) ++idle_random_faults_[kind];
}

std::vector<std::string> Remarks::lines() const {
    std::vector<std::string> lines;
    lines.reserve(on_steps_.size());
    for (const auto& [remark, runs] : on_steps_)
        lines.push_back(runs == runs_ ? remark
                                      : fmt::format("{} ({} of {} runs)", remark, runs, runs_));
    std::ranges::sort(lines, [](const std::string& a, const std::string& b) {
        return ::strverscmp(a.c_str(), b.c_str()) < 0;
    });
    std::string kinds;
    for (const auto& [kind, runs] : idle_random_faults_) {
        if (runs == runs_) kinds += (kinds.empty() ? "" : ", ") + kind;
    }
    if (!kinds.empty()) lines.push_back("nemesis: no run had a fault of the kind " + kinds);
    return lines;
}

}  // namespace wavetank
