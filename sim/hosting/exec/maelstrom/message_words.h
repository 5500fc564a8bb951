// The body of a message in one line: "append_entries{entries:[2] prev_log_index:7 term:4}".
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace wavetank {

// Of a list it gives the length. It leaves out the numbers of calls, which differ each time.
inline std::string words_of_body(const nlohmann::json& value, int depth = 3) {
    if (value.is_array()) return "[" + std::to_string(value.size()) + "]";
    if (value.is_string()) return value.get<std::string>().substr(0, 32);
    if (!value.is_object()) return value.dump();
    if (depth == 0) return "{...}";
    std::string fields;
    for (const auto& [name, field] : value.items()) {
        if (name == "type" || name == "msg_id" || name == "in_reply_to") continue;
        fields += (fields.empty() ? "" : " ") + name + ":" + words_of_body(field, depth - 1);
    }
    return (value.contains("type") ? words_of_body(value["type"], 0) : "") + "{" + fields + "}";
}

}  // namespace wavetank
