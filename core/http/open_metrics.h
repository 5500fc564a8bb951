// Writes the text format of OpenMetrics 1.0. It consists of families; each has its metadata and
// then its samples. It can also write the older text format of Prometheus, version 0.0.4.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace wavetank {

class OpenMetricsText {
 public:
    enum class Format : uint8_t { OpenMetrics, Prometheus };
    static constexpr const char* kContentType =
        "application/openmetrics-text; version=1.0.0; charset=utf-8";
    static constexpr const char* kPrometheusContentType =
        "text/plain; version=0.0.4; charset=utf-8";
    using Labels = std::vector<std::pair<std::string_view, std::string>>;

    explicit OpenMetricsText(Format format = Format::OpenMetrics) : format_(format) {}

    // Starts a family. The samples that follow belong to it. If the name ends with a unit
    // ("_bytes", "_seconds"), the unit is written as well.
    void gauge(std::string_view name, std::string_view help);
    void counter(std::string_view name, std::string_view help);  // name without "_total"
    // Requires that the family is a gauge or counter, and that no labels occur twice in it.
    void sample(uint64_t value, const Labels& labels = {});
    void sample(double value);

    // A whole family whose only information is in its labels.
    void info(std::string_view name, std::string_view help, const Labels& labels);
    // A whole family that says which of the states `all` is the current one.
    void states(std::string_view name, std::string_view help,
                const std::vector<std::string_view>& all, std::string_view now);

    // Completes the text and returns it. Nothing may be added after that.
    std::string finish();

 private:
    void family(std::string_view type, std::string_view name, std::string_view help);
    void line(std::string_view suffix, const Labels& labels, std::string_view value);

    const Format format_;
    std::string text_;
    std::string name_;
    bool counts_ = false;
};

}  // namespace wavetank
