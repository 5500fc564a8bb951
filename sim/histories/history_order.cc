// Both functions walk once over the invocations and answers.
#include "sim/histories/history_order.h"

#include <algorithm>
#include <map>
#include <set>
#include <span>

namespace wavetank {
namespace {

// An invocation, or an answer other than :info.
struct OrderPoint {
    std::optional<StampValue> stamp = {};
    uint64_t line = 0;
    uint64_t position = 0;
    std::size_t operation = 0;
    ClientId client;
    bool is_answer = false;
    enum class Rank : uint8_t { First, Between, Last } rank = Rank::First;  // among equal stamps
};

std::vector<OrderPoint> points_by_line(const RecordedHistory& history, const Stamps& stamps) {
    CHECK(stamps.spans.size() + history.initial == history.operations.size());
    std::vector<OrderPoint> points;
    for (std::size_t i = history.initial; i < history.operations.size(); ++i) {
        const KvOperation& operation = history.operations[i];
        const Stamps::Span& span = stamps.spans[i - history.initial];
        points.push_back({.stamp = span.invoked,
                          .line = operation.number,
                          .position = operation.invoked,
                          .operation = i,
                          .client = operation.client});
        if (operation.completed == UINT64_MAX) continue;
        points.push_back({.stamp = span.answered,
                          .line = history.answered[i],
                          .position = operation.completed,
                          .operation = i,
                          .client = operation.client,
                          .is_answer = true,
                          .rank = OrderPoint::Rank::Last});
    }
    std::ranges::sort(points, {}, &OrderPoint::position);
    return points;
}

// The points have one stamp, and are in the order of their lines. Only the first point of a process
// can go before all others, and only its last one after them. Returns the number of processes with
// points between.
std::size_t keep_process_order(std::span<OrderPoint> equal) {
    std::map<ClientId, OrderPoint*> previous;
    std::set<ClientId> between;
    for (OrderPoint& point : equal) {
        OrderPoint*& before = previous[point.client];
        if (before != nullptr && !point.is_answer) {
            point.rank = OrderPoint::Rank::Between;
            if (before->is_answer) before->rank = OrderPoint::Rank::Between;
            between.insert(point.client);
        }
        before = &point;
    }
    return between.size();
}

}  // namespace

OrderComparison compare_order(const RecordedHistory& history, const Stamps& stamps) {
    OrderComparison result;
    const auto compare = [&](const OrderPoint& point, const OrderPoint& above, Disorder disorder) {
        if (point.stamp && point.stamp < above.stamp && disorder > result.disorder) {
            result.disorder = disorder;
            result.line = point.line;
            result.line_above = above.line;
        }
    };
    const auto keep_latest = [](OrderPoint& latest, const OrderPoint& point) {
        if (point.stamp > latest.stamp) latest = point;
    };
    struct ProcessPoints {
        OrderPoint latest;
        OrderPoint invocation;      // of its open operation
        OrderPoint finished_above;  // `finished` at that invocation
    };
    std::map<ClientId, ProcessPoints> processes;
    OrderPoint invoked;   // the latest invocation so far
    OrderPoint answered;  // the latest answer
    OrderPoint finished;  // the latest invocation that has its answer
    for (const OrderPoint& point : points_by_line(history, stamps)) {
        if (!point.stamp && result.line_without_stamp == 0) result.line_without_stamp = point.line;
        ProcessPoints& process = processes[point.client];
        compare(point, process.latest, Disorder::Backwards);
        keep_latest(process.latest, point);
        if (point.is_answer) {
            compare(point, process.finished_above, Disorder::Opposite);
            compare(point, invoked, Disorder::Small);
            keep_latest(answered, point);
            keep_latest(finished, process.invocation);
        } else {
            compare(point, answered, Disorder::Small);
            keep_latest(invoked, point);
            process.invocation = point;
            process.finished_above = finished;
        }
    }
    return result;
}

OrderedHistory in_order_of(const RecordedHistory& history, const Stamps& stamps,
                           EqualStamps equal) {
    std::vector<OrderPoint> points = points_by_line(history, stamps);
    std::ranges::stable_sort(points, {}, &OrderPoint::stamp);
    OrderedHistory ordered{.history = history};
    for (auto first = points.begin(); first != points.end();) {
        const auto end = std::find_if(first + 1, points.end(), [&](const OrderPoint& point) {
            return point.stamp != first->stamp;
        });
        if (end - first > 1) {
            if (equal == EqualStamps::KeepProcessOrder && keep_process_order({first, end}) > 1)
                ordered.exact = false;
            std::ranges::stable_sort(first, end, {}, &OrderPoint::rank);
        }
        first = end;
    }
    RecordedHistory& result = ordered.history;
    result.times = {};
    result.indexes = {};
    std::vector<std::size_t> new_place(history.operations.size());
    std::size_t next = history.initial;
    uint64_t position = 2 * history.initial;
    for (const OrderPoint& point : points) {
        if (point.is_answer) {
            result.operations[new_place[point.operation]].completed = position++;
            continue;
        }
        new_place[point.operation] = next;
        result.operations[next] = history.operations[point.operation];
        result.operations[next].invoked = position++;
        result.answered[next++] = history.answered[point.operation];
    }
    return ordered;
}

}  // namespace wavetank
