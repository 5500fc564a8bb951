// CSV and JSON, from one list of the fields of a sample.
#include <nlohmann/json.hpp>

#include "core/text/quoting.h"
#include "reports/throughput/throughput_table.h"

namespace wavetank {
namespace {

using Json = nlohmann::ordered_json;

template <class Number>
Json or_null(const std::optional<Number>& value) {
    return value ? Json(*value) : Json();
}
Json or_null(const std::optional<Duration>& time) {
    return time ? Json(time->nanos) : Json();
}

// The order is that of the CSV's columns, so new fields go into `last`.
Json with_cell(const std::string& system, const ThroughputCell& cell, const Json& fields,
               const Json& last = Json::object()) {
    Json out = {{"table", cell.table},
                {"system", system},
                {"servers", cell.servers},
                {"payload_bytes", cell.payload_bytes},
                {"concurrency", cell.concurrency},
                {"rate", cell.rate}};
    out.update(fields);
    out["messages"] = cell.messages;
    out.update(last);
    return out;
}

Json fields_of(const ThroughputSample& sample) {
    return with_cell(sample.system, sample.cell,
                     {{"repeat", sample.repeat},
                      {"acknowledged", sample.messages},
                      {"refused", sample.refused},
                      {"failed", sample.failed},
                      {"unsent", sample.unsent},
                      {"elapsed_ns", sample.elapsed.nanos},
                      {"p50_ns", sample.p50.nanos},
                      {"p99_ns", sample.p99.nanos},
                      {"p999_ns", sample.p999.nanos},
                      {"max_ns", sample.max.nanos},
                      {"syncs", or_null(sample.syncs)},
                      {"commits", or_null(sample.commits)},
                      {"server_cpu_ns", or_null(sample.server_cpu)},
                      {"client_cpu_ns", sample.client_cpu.nanos},
                      {"memory_peak_bytes", or_null(sample.memory_peak_bytes)},
                      {"others_percent", or_null(sample.others_percent)},
                      {"steal_percent", or_null(sample.steal_percent)},
                      {"problem", sample.problem}},
                     {{"messages_per_second",
                       sample.problem.empty() ? Json(messages_per_second(sample)) : Json()},
                      {"bytes", or_null(sample.bytes)},
                      {"kernel_cpu_ns", or_null(sample.kernel_cpu)}});
}

Json fields_of(const ThroughputRow& row) {
    const auto measured = [&](auto value) { return row.measured > 0 ? Json(value) : Json(); };
    return with_cell(row.system, row.cell,
                     {{"repeats", row.measured},
                      {"messages_per_second", measured(row.messages_per_second)},
                      {"p50_ns", measured(row.p50.nanos)},
                      {"p99_ns", measured(row.p99.nanos)},
                      {"uncertainty", or_null(row.uncertainty)},
                      {"remark", row.remark}});
}

template <class Item>
Json list_of(const std::vector<Item>& items) {
    Json list = Json::array();
    for (const Item& item : items) list.push_back(fields_of(item));
    return list;
}

}  // namespace

std::string throughput_csv(const ThroughputSession& session) {
    std::string out;
    const Json names = fields_of(ThroughputSample());
    for (const auto& field : names.items()) out += field.key() + ",";
    out += "build\n";
    for (const ThroughputSample& sample : session.samples) {
        for (const Json& value : fields_of(sample)) {
            if (value.is_string()) out += csv_word(value.get<std::string>());
            if (value.is_number()) out += value.dump();
            out += ',';
        }
        out += csv_word(build_of(session, sample.system)) + "\n";
    }
    return out;
}

std::string throughput_json(const ThroughputSession& session, const ThroughputChanges& changes,
                            std::string_view verdict) {
    Json conditions = Json::object();
    for (const auto& [name, text] : conditions_of(session)) conditions[name] = text;
    Json compared = Json::array();
    for (std::size_t i = 0; i < changes.rows.size(); ++i) {
        compared.push_back(with_cell(changes.rows[i].system, changes.rows[i].cell,
                                     change_json(changes, changes.changes[i])));
    }
    const Json all = {{"verdict", verdict},
                      {"started", session.started},
                      {"conditions", conditions},
                      {"warnings", warnings_of(session)},
                      {"rows", list_of(rows_of(session))},
                      {"changes", compared},
                      {"samples", list_of(session.samples)}};
    return all.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace wavetank
