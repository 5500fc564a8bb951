// Probabilities, latencies, links, members and targets.
#include "scenarios/language/fields/values.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/letters.h"
#include "scenarios/language/fields/names.h"
#include "scenarios/language/fields/server_names.h"

namespace wavetank {
namespace {

constexpr std::size_t kQuantilesMax = 1025;

// A distribution with two parameters.
struct Distribution {
    LatencyKind kind;
    const char* name;
    const char* first;
    const char* second;

    // Latency::spread is either the second parameter itself, or its difference from the first.
    bool spread_is_second() const {
        return kind == LatencyKind::Normal || kind == LatencyKind::LogNormal;
    }
    bool has_cap() const { return kind != LatencyKind::Uniform && kind != LatencyKind::Bimodal; }
};
constexpr Distribution kDistributions[] = {
    {LatencyKind::Uniform, "uniform", "min", "max"},
    {LatencyKind::Exponential, "exponential", "min", "mean"},
    {LatencyKind::Normal, "normal", "mean", "deviation"},
    {LatencyKind::LogNormal, "lognormal", "median", "p84"},
    {LatencyKind::Bimodal, "bimodal", "fast", "slow"},
};

Latency read_distribution(const Block& block, const Distribution& form) {
    Latency latency{.kind = form.kind};
    if (form.has_cap()) block.read("cap", &latency.max);
    if (form.kind == LatencyKind::Bimodal && block.given("slow_share")) {
        read_value(block, "slow_share", &latency.slow);
    }
    Duration second;
    const bool good = !block.given(form.first) || block.read(form.first, &latency.base);
    if (!block.given(form.second) || !block.read(form.second, &second) || !good) return latency;
    if (form.kind != LatencyKind::Normal && second < latency.base) {
        block.error(form.second,
                    fmt::format("{} is {}, below {} {}; it must be at least that", form.second,
                                to_string(second), form.first, to_string(latency.base)));
        return latency;
    }
    latency.spread = form.spread_is_second() ? second : second - latency.base;
    return latency;
}

Latency read_table(const Block& block) {
    Latency latency{.kind = LatencyKind::Table};
    if (!block.given("quantile") || !block.read("quantile", &latency.quantiles)) return latency;
    const auto& values = latency.quantiles;
    if (values.size() < 2 || values.size() > kQuantilesMax) {
        block.error("quantile", fmt::format("quantile has {} values; it must have 2 to {}",
                                            values.size(), kQuantilesMax));
    }
    const auto fall = std::is_sorted_until(values.begin(), values.end());
    if (fall != values.end()) {
        block.error(
            "quantile",
            fmt::format("quantile falls from {} to {}; order the values from small to large",
                        to_string(*(fall - 1)), to_string(*fall)));
    }
    return latency;
}

}  // namespace

void require_true(const Block& block, const char* field) {
    bool value = true;
    block.read(field, &value);
    if (value) return;
    block.error(field, fmt::format("{0} is false; write {0}: true or leave it out", field));
}

void read_value(const Block& block, const char* field, Ratio* value) {
    std::string written;
    block.read(field, &written);
    std::string_view number = trimmed(written);
    const bool is_percent = number.ends_with('%');
    if (is_percent) number = trimmed(number.substr(0, number.size() - 1));
    const auto read = parse_ratio(std::string(number) + (is_percent ? "%" : ""));
    if (read) {
        *value = *read;
        return;
    }
    block.error(field, fmt::format("{} is \"{}\", which is no probability; write it as \"0%\", "
                                   "\"2.5%\" or \"100%\"",
                                   field, written));
}

void read_value(const Block& parent, const char* field, Latency* latency) {
    const Block block = parent.child(field);
    const std::size_t mistakes = block.notes().mistakes.size();
    const std::string kind = block.chosen("kind");
    if (kind.empty()) {
        block.missing(fmt::format(
            "{0} is empty; write for example {0} {{ uniform {{ min: \"1ms\" max: \"5ms\" }} }}",
            field));
        return;
    }
    if (kind == "constant") {
        Latency constant;
        if (block.read("constant", &constant.base)) *latency = constant;
        return;
    }
    const Block inner = block.child(kind.c_str());
    for (const Distribution& known : kDistributions) {
        if (kind == known.name) *latency = read_distribution(inner, known);
    }
    if (kind == "table") *latency = read_table(inner);
    const char* why = "";
    const bool sound = mistakes == block.notes().mistakes.size() && !inner.damaged();
    if (sound && !valid(*latency, &why)) {
        inner.error(fmt::format("this latency cannot be: {}", why));
    }
}

void print_value(TextTree* tree, const char* field, const Latency& latency) {
    TextTree block;
    TextTree inner;
    if (latency.kind == LatencyKind::Constant) block.add("constant", latency.base);
    if (latency.kind == LatencyKind::Table) {
        inner.add("quantile", latency.quantiles);
        block.add("table", std::move(inner));
    }
    for (const Distribution& known : kDistributions) {
        if (latency.kind != known.kind) continue;
        const bool may_be_left_out = known.first == std::string_view("min");
        if (!may_be_left_out || latency.base.nanos != 0) inner.add(known.first, latency.base);
        inner.add(known.second,
                  known.spread_is_second() ? latency.spread : latency.base + latency.spread);
        if (known.kind == LatencyKind::Bimodal) inner.add("slow_share", latency.slow);
        if (known.has_cap() && latency.max != Latency().max) inner.add("cap", latency.max);
        block.add(known.name, std::move(inner));
    }
    tree->add(field, std::move(block));
}

void check_fields(const Block& block, Configuration::Members* members) {
    const std::vector<ServerId>& voters = members->voters;
    const std::size_t mistakes = block.notes().mistakes.size();
    for (const ServerId server : members->learners) {
        if (std::find(voters.begin(), voters.end(), server) == voters.end()) continue;
        block.error("learners",
                    fmt::format("server {} is a voter and a learner; it can only be one of them",
                                server.value()));
    }
    std::vector<ServerId> witnesses;
    block.read("witnesses", &witnesses);
    for (const ServerId server : witnesses) {
        const bool voter = std::find(voters.begin(), voters.end(), server) != voters.end();
        if (!voter && !Configuration(*members).contains(server)) continue;
        block.error("witnesses",
                    fmt::format("server {} is a {} and a witness; it can only be one of them",
                                server.value(), voter ? "voter" : "learner"));
    }
    if (mistakes != block.notes().mistakes.size()) return;
    members->voters.insert(members->voters.end(), witnesses.begin(), witnesses.end());
    *members = Configuration(*members).members();
}

void read_witnesses(const Block& parent, const char* field, std::vector<ServerId>* witnesses) {
    if (!parent.has(field) || !parent.notes().mistakes.empty()) return;
    parent.child(field).read("witnesses", witnesses);
    std::sort(witnesses->begin(), witnesses->end());
}

void print_witnesses(TextTree* parent, const char* field, const Configuration::Members& members,
                     const std::vector<ServerId>& witnesses) {
    if (witnesses.empty()) return;
    std::vector<ServerId> others = members.voters;
    for (const ServerId witness : witnesses) std::erase(others, witness);
    TextTree block;
    block.add("voters", others);
    if (!members.learners.empty()) block.add("learners", members.learners);
    block.add("witnesses", witnesses);
    for (TextTree::Field& printed : parent->fields) {
        if (printed.name == field) printed.blocks = {block};
    }
}

void read_value(const Block& parent, const char* field, Target* target) {
    const Block block = parent.child(field);
    *target = Target();
    block.read("may_be_nobody", &target->may_be_nobody);
    read_names(block, target);
    const std::string role = block.chosen("role");
    if (block.has("servers")) {
        if (role.empty()) {
            block.read("servers", &target->servers);
        } else {
            block.error(role.c_str(),
                        fmt::format("{} has both servers and {}; keep one of them", field, role));
        }
        return;
    }
    if (role.empty()) {
        block.missing(
            fmt::format("{0} is empty; write for example {0} {{ leader: true }} or {0} {{ "
                        "servers: [1, 2] }}",
                        field));
        return;
    }
    if (role == "last_to_log") {
        target->kind = TargetKind::LastToLog;
        block.read("last_to_log", &target->logged);
    }
    for (const TargetRole& known : kTargetRoles) {
        if (role != known.name) continue;
        target->kind = known.kind;
        if (known.counted) {
            block.read(known.name, &target->count, Range{.min = 1, .max = block.notes().servers});
        } else {
            require_true(block, known.name);
        }
    }
}

void print_value(TextTree* tree, const char* field, const Target& target) {
    TextTree block;
    if (target.kind == TargetKind::Servers) block.add("servers", target.servers);
    if (target.kind == TargetKind::LastToLog) block.add("last_to_log", target.logged);
    for (const TargetRole& role : kTargetRoles) {
        if (role.kind != target.kind) continue;
        if (role.counted) {
            block.add(role.name, target.count);
        } else {
            block.add(role.name, true);
        }
    }
    print_names(target, &block);
    if (target.may_be_nobody) block.add("may_be_nobody", true);
    tree->add(field, std::move(block));
}

}  // namespace wavetank
