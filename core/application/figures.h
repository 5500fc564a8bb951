// Figures of an application's state, for the metrics of its servers (GET /metrics).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace wavetank {

// One sample. Those with the same name differ in their labels.
struct ApplicationFigure {
    std::string name;  // letters, digits and '_', such as "queue_jobs"; without "_total"
    std::string help;
    uint64_t value = 0;
    std::vector<std::pair<std::string, std::string>> labels = {};
    bool only_grows = false;
    friend bool operator==(const ApplicationFigure&, const ApplicationFigure&) = default;
};

// The reply to a request for them (core/base/bytes.h). Of each figure: u8 1, bytes name, bytes
// help, u64 value, u8 only_grows, u32 labels, and bytes name and bytes value of each label. Then u8
// 0.
std::string encode_figures(const std::vector<ApplicationFigure>& figures);
std::optional<std::vector<ApplicationFigure>> decode_figures(std::string_view bytes);

}  // namespace wavetank
