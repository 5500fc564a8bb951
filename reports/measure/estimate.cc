// The interval of a quantile lies between two of the values, whose ranks follow from the binomial
// distribution. So it assumes nothing about the shape of their distribution. That of the mean is
// Student's, and that of a share is Wilson's, which also has a width at 0 and 100 %.
#include "reports/measure/estimate.h"

#include <algorithm>
#include <cmath>

#include "reports/throughput/change.h"

namespace wavetank {
namespace {

constexpr double kNormalQuantile = 1.96;  // of 97.5 %
constexpr uint64_t kValuesForMeanMin = 5;

std::optional<Estimate::Interval> interval_of_mean(const FigureHistogram& values) {
    if (values.count() < kValuesForMeanMin) return std::nullopt;
    const double mean = in_units(values.mean());
    double squares = 0;
    for (const auto& [key, bucket] : values.buckets()) {
        const double distance = in_units(bucket.most) - mean;
        squares += distance * distance * static_cast<double>(bucket.count);
    }
    const auto count = static_cast<double>(values.count());
    const double half = errors_in_interval(count) * std::sqrt(squares / count / (count - 1));
    return Estimate::Interval{std::max(mean - half, 0.0), mean + half};
}

std::optional<Estimate::Interval> interval_of_quantile(const FigureHistogram& values,
                                                       uint64_t share) {
    const auto count = static_cast<double>(values.count());
    const double below = count * in_units(share);
    const double half = kNormalQuantile * std::sqrt(below * (1 - in_units(share)));
    const double low = std::floor(below - half + 0.5);
    const double high = std::ceil(below + half + 0.5);
    if (low < 1 || high > count) return std::nullopt;
    return Estimate::Interval{in_units(values.at_rank(static_cast<uint64_t>(low))),
                              in_units(values.at_rank(static_cast<uint64_t>(high)))};
}

Estimate::Interval interval_of_share(const FigureHistogram& values) {
    const auto count = static_cast<double>(values.count());
    const double share = in_units(values.mean()) / 100;
    const double weight = kNormalQuantile * kNormalQuantile / count;
    const double centre = (share + weight / 2) / (1 + weight);
    const double half = std::sqrt(weight * (share * (1 - share) + weight / 4)) / (1 + weight);
    return {100 * std::max(centre - half, 0.0), 100 * std::min(centre + half, 1.0)};
}

}  // namespace

double in_units(uint64_t millionths) {
    return static_cast<double>(millionths) / static_cast<double>(kMillion);
}

Estimate estimate(const FigureHistogram& values, const FigureFacts& figure,
                  const Statistic& statistic) {
    Estimate found{.value = in_units(statistic.of(values)), .interval = std::nullopt};
    if (figure.kind == FigureKind::OfOperation) return found;
    if (figure.is_share() && !statistic.share) return {found.value, interval_of_share(values)};
    found.interval =
        statistic.share ? interval_of_quantile(values, *statistic.share) : interval_of_mean(values);
    return found;
}

}  // namespace wavetank
