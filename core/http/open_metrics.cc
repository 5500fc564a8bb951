// https://github.com/OpenObservability/OpenMetrics, specification 1.0.0.
#include "core/http/open_metrics.h"

#include <fmt/format.h>

namespace wavetank {
namespace {

// Escapes line breaks, backslashes and quotes, as needed in label values and help texts.
std::string escaped(std::string_view text, bool quotes = true) {
    std::string out;
    for (const char c : text) {
        if (c == '\\' || (quotes && c == '"')) out.push_back('\\');
        if (c == '\n') {
            out += "\\n";
        } else {
            out.push_back(c);
        }
    }
    return out;
}

}  // namespace

void OpenMetricsText::family(std::string_view type, std::string_view name, std::string_view help) {
    name_ = name;
    counts_ = type == "counter";
    if (format_ == Format::Prometheus) {
        // A family has the name of its samples here, and there are no types for labels alone.
        const char* suffix = counts_ ? "_total" : type == "info" ? "_info" : "";
        text_ += fmt::format("# HELP {0}{1} {2}\n# TYPE {0}{1} {3}\n", name, suffix,
                             escaped(help, false), counts_ ? "counter" : "gauge");
        return;
    }
    text_ += fmt::format("# TYPE {} {}\n", name, type);
    for (const std::string_view unit : {"bytes", "seconds"}) {
        if (name.ends_with(fmt::format("_{}", unit))) {
            text_ += fmt::format("# UNIT {} {}\n", name, unit);
        }
    }
    text_ += fmt::format("# HELP {} {}\n", name, escaped(help));
}

void OpenMetricsText::line(std::string_view suffix, const Labels& labels, std::string_view value) {
    text_ += name_;
    text_ += suffix;
    const char* between = "{";
    for (const auto& [name, label] : labels) {
        text_ += fmt::format("{}{}=\"{}\"", between, name, escaped(label));
        between = ",";
    }
    text_ += fmt::format("{} {}\n", labels.empty() ? "" : "}", value);
}

void OpenMetricsText::gauge(std::string_view name, std::string_view help) {
    family("gauge", name, help);
}

void OpenMetricsText::counter(std::string_view name, std::string_view help) {
    family("counter", name, help);
}

void OpenMetricsText::sample(uint64_t value, const Labels& labels) {
    line(counts_ ? "_total" : "", labels, fmt::format("{}", value));
}

void OpenMetricsText::sample(double value) {
    line(counts_ ? "_total" : "", {}, fmt::format("{:.6f}", value));
}

void OpenMetricsText::info(std::string_view name, std::string_view help, const Labels& labels) {
    family("info", name, help);
    line("_info", labels, "1");
}

void OpenMetricsText::states(std::string_view name, std::string_view help,
                             const std::vector<std::string_view>& all, std::string_view now) {
    family("stateset", name, help);
    for (const std::string_view state : all) {
        line("", {{name, std::string(state)}}, state == now ? "1" : "0");
    }
}

std::string OpenMetricsText::finish() {
    if (format_ == Format::OpenMetrics) text_ += "# EOF\n";
    return std::move(text_);
}

}  // namespace wavetank
