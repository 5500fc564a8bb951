// Finds and makes edits by reflection.
#include "tools/runner/shrink/edits.h"

#include <fmt/format.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <string_view>

#include "core/base/check.h"
#include "core/base/time.h"

namespace wavetank {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

// Fields with the number of a server. Conditions have counts with some of these names; they are
// 64-bit numbers.
bool names_server(const FieldDescriptor* field) {
    static constexpr std::array<std::string_view, 9> kNames = {
        "servers",   "server", "voters", "learners", "witnesses",
        "voted_for", "from",   "to",     "leader_is"};
    return field->cpp_type() == FieldDescriptor::CPPTYPE_UINT32 &&
           (field->name() != "servers" || field->is_repeated()) &&
           std::find(kNames.begin(), kNames.end(), field->name()) != kNames.end();
}

std::vector<const FieldDescriptor*> fields_of(const Message& message) {
    std::vector<const FieldDescriptor*> fields;
    message.GetReflection()->ListFields(message, &fields);
    return fields;
}

std::vector<int> extended(std::vector<int> path, int field, int index) {
    path.push_back(field);
    path.push_back(index);
    return path;
}

// Calls visit(message, path) for each message in each field of `parent`.
template <class Visit>
void for_each_child(const Message& parent, const std::vector<int>& path, const Visit& visit) {
    const auto* reflection = parent.GetReflection();
    for (const FieldDescriptor* field : fields_of(parent)) {
        if (field->cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) continue;
        if (!field->is_repeated()) {
            visit(reflection->GetMessage(parent, field), extended(path, field->number(), 0));
            continue;
        }
        for (int i = 0; i < reflection->FieldSize(parent, field); ++i) {
            visit(reflection->GetRepeatedMessage(parent, field, i),
                  extended(path, field->number(), i));
        }
    }
}

void find_omissions(const Message& message, const std::vector<int>& path, int depth,
                    std::vector<Edit>* edits) {
    if (depth > 1) {
        for_each_child(message, path, [&](const Message& child, const std::vector<int>& at) {
            find_omissions(child, at, depth - 1, edits);
        });
        return;
    }
    for (const FieldDescriptor* field : fields_of(message)) {
        edits->push_back({extended(path, field->number(), kWhole), ""});
        const int size =
            field->is_repeated() ? message.GetReflection()->FieldSize(message, field) : 0;
        for (int i = 0; size > 1 && i < size; ++i) {
            edits->push_back({extended(path, field->number(), i), ""});
        }
    }
}

// --- Simpler values ---

// The number with only so many digits that are not zero: 1834 -> 2000, 1800.
int64_t rounded(int64_t number, int digits) {
    int64_t unit = 1;
    for (int64_t rest = number; rest >= 10; rest /= 10) unit *= 10;
    for (int i = 1; i < digits && unit > 1; ++i) unit /= 10;
    return (number + unit / 2) / unit * unit;
}

std::vector<int64_t> simpler_numbers(int64_t number) {
    std::vector<int64_t> simpler;
    if (number < 2) return simpler;
    for (const int64_t candidate :
         {int64_t{1}, rounded(number / 8 + 1, 1), rounded(number / 2, 1), rounded(number, 1)}) {
        if (candidate != number) simpler.push_back(candidate);
    }
    return simpler;
}

std::vector<std::string> simpler_texts(const std::string& text) {
    std::vector<std::string> simpler;
    const auto add = [&](std::string candidate) {
        if (candidate.size() < text.size()) simpler.push_back(std::move(candidate));
    };
    if (const auto span = parse_duration(text)) {
        for (const int digits : {1, 2, 3, 4, 6}) {
            add(to_string(Duration{rounded(span->nanos, digits)}));
        }
    } else if (text.ends_with('%')) {
        double percent = 0;
        const auto end = std::from_chars(text.data(), text.data() + text.size(), percent).ptr;
        if (*end == '%') add(fmt::format("{:.0f}%", percent));
    }
    return simpler;
}

std::vector<std::string> simpler_values_of(const Message& message, const FieldDescriptor* field) {
    std::vector<std::string> values;
    const auto* reflection = message.GetReflection();
    const auto add = [&](int64_t number) {
        for (const int64_t simpler : simpler_numbers(number)) {
            values.push_back(fmt::to_string(simpler));
        }
    };
    switch (field->cpp_type()) {
        case FieldDescriptor::CPPTYPE_STRING:
            return simpler_texts(reflection->GetString(message, field));
        case FieldDescriptor::CPPTYPE_UINT32:
            add(reflection->GetUInt32(message, field));
            break;
        case FieldDescriptor::CPPTYPE_UINT64:
            add(static_cast<int64_t>(reflection->GetUInt64(message, field)));
            break;
        default:
            break;
    }
    return values;
}

void find_simpler(const Message& message, const std::vector<int>& path,
                  std::vector<std::vector<Edit>>* places) {
    for (const FieldDescriptor* field : fields_of(message)) {
        if (field->is_repeated() || names_server(field)) continue;
        std::vector<Edit> edits;
        for (std::string& value : simpler_values_of(message, field)) {
            edits.push_back({extended(path, field->number(), 0), std::move(value)});
        }
        if (!edits.empty()) places->push_back(std::move(edits));
    }
    for_each_child(message, path, [&](const Message& child, const std::vector<int>& at) {
        find_simpler(child, at, places);
    });
}

void leave_out(const FieldDescriptor* field, int index, Message* message) {
    const auto* reflection = message->GetReflection();
    if (index == kWhole) return reflection->ClearField(message, field);
    const int size = reflection->FieldSize(*message, field);
    for (int i = index; i + 1 < size; ++i) reflection->SwapElements(message, field, i, i + 1);
    if (index < size) reflection->RemoveLast(message, field);
}

void set(const FieldDescriptor* field, const std::string& value, Message* message) {
    const auto* reflection = message->GetReflection();
    if (field->cpp_type() == FieldDescriptor::CPPTYPE_STRING) {
        return reflection->SetString(message, field, value);
    }
    uint64_t number = 0;
    std::from_chars(value.data(), value.data() + value.size(), number);
    if (field->cpp_type() == FieldDescriptor::CPPTYPE_UINT32) {
        reflection->SetUInt32(message, field, static_cast<uint32_t>(number));
    } else {
        reflection->SetUInt64(message, field, number);
    }
}

// --- Text ---

std::string text_at(const Message& message, const std::vector<int>& path, std::size_t at) {
    const FieldDescriptor* field = message.GetDescriptor()->FindFieldByNumber(path[at]);
    const auto* reflection = message.GetReflection();
    const bool is_message = field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE;
    const int index = field->is_repeated() ? path[at + 1] : 0;
    if (at + 2 < path.size()) {
        const Message& child = field->is_repeated()
                                   ? reflection->GetRepeatedMessage(message, field, index)
                                   : reflection->GetMessage(message, field);
        return fmt::format("{} {{ {} }}", field->name(), text_at(child, path, at + 2));
    }
    google::protobuf::TextFormat::Printer printer;
    printer.SetSingleLineMode(true);
    const int size = field->is_repeated() ? reflection->FieldSize(message, field) : 1;
    std::string text;
    for (int i = std::max(index, 0); i < (index == kWhole ? size : index + 1); ++i) {
        std::string value;
        printer.PrintFieldValueToString(message, field, field->is_repeated() ? i : -1, &value);
        if (!text.empty()) text += " ";
        text += field->name();
        text += is_message ? " { " + value + "}" : ": " + value;
    }
    return text;
}

// --- Servers ---

// False if the message describes only this server.
bool renumber(uint32_t server, Message* message) {
    const auto* reflection = message->GetReflection();
    for (const FieldDescriptor* field : fields_of(*message)) {
        const bool nested = field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE;
        if (!nested && !names_server(field)) continue;
        if (!field->is_repeated()) {
            if (nested) {
                if (renumber(server, reflection->MutableMessage(message, field))) continue;
                return false;
            }
            const uint32_t number = reflection->GetUInt32(*message, field);
            if (number == server) return false;
            if (number > server) reflection->SetUInt32(message, field, number - 1);
            continue;
        }
        for (int i = reflection->FieldSize(*message, field) - 1; i >= 0; --i) {
            bool stays = true;
            if (nested) {
                stays = renumber(server, reflection->MutableRepeatedMessage(message, field, i));
            } else {
                const uint32_t number = reflection->GetRepeatedUInt32(*message, field, i);
                stays = number != server;
                if (number > server) reflection->SetRepeatedUInt32(message, field, i, number - 1);
            }
            if (!stays) leave_out(field, i, message);
        }
        const bool empty = reflection->FieldSize(*message, field) == 0;
        if (empty && field->name() == "servers") return false;
    }
    return true;
}

}  // namespace

std::vector<Edit> omissions(const google::protobuf::Message& file, int depth) {
    std::vector<Edit> edits;
    find_omissions(file, {}, depth, &edits);
    return edits;
}

std::vector<std::vector<Edit>> simpler_values(const google::protobuf::Message& file) {
    std::vector<std::vector<Edit>> places;
    find_simpler(file, {}, &places);
    return places;
}

// From the last place to the first, so that the indexes before stay right.
void make_edits(std::vector<Edit> edits, google::protobuf::Message* file) {
    std::sort(edits.rbegin(), edits.rend());
    for (const Edit& edit : edits) {
        google::protobuf::Message* message = file;
        for (std::size_t i = 0; message != nullptr; i += 2) {
            const auto* reflection = message->GetReflection();
            const auto* field = message->GetDescriptor()->FindFieldByNumber(edit.path[i]);
            const int index = edit.path[i + 1];
            if (i + 2 == edit.path.size()) {
                edit.value.empty() ? leave_out(field, index, message)
                                   : set(field, edit.value, message);
                break;
            }
            if (!field->is_repeated()) {
                message = reflection->MutableMessage(message, field);
            } else if (index < reflection->FieldSize(*message, field)) {
                message = reflection->MutableRepeatedMessage(message, field, index);
            } else {
                message = nullptr;
            }
        }
    }
}

// Not DebugString: since Protobuf 30, its text cannot be parsed.
std::string text_of_file(const google::protobuf::Message& file) {
    std::string text;
    CHECK(google::protobuf::TextFormat::PrintToString(file, &text));
    return text;
}

std::string text_of(const google::protobuf::Message& file, const Edit& omission) {
    return text_at(file, omission.path, 0);
}

std::vector<std::string> fields_on_path(const google::protobuf::Message& file, const Edit& edit) {
    std::vector<std::string> names;
    const google::protobuf::Descriptor* type = file.GetDescriptor();
    for (std::size_t i = 0; i < edit.path.size(); i += 2) {
        const FieldDescriptor* field = type->FindFieldByNumber(edit.path[i]);
        names.emplace_back(field->name());
        type = field->message_type();
    }
    return names;
}

uint32_t servers_in(const google::protobuf::Message& file) {
    const FieldDescriptor* servers = file.GetDescriptor()->FindFieldByName("servers");
    const bool given = file.GetReflection()->HasField(file, servers);
    return given ? file.GetReflection()->GetUInt32(file, servers) : 3;
}

void take_out_server(uint32_t server, google::protobuf::Message* file) {
    const uint32_t before = servers_in(*file);
    renumber(server, file);
    const FieldDescriptor* servers = file->GetDescriptor()->FindFieldByName("servers");
    file->GetReflection()->SetUInt32(file, servers, before - 1);
}

}  // namespace wavetank
