// Writing a field with its default value changes nothing. The schema gives the default in the
// comment of the field: a value, or words if no value has the same meaning. A block without either
// is like an empty one. Each field is tried in each kind of place where a known file has room for
// it.
#include <gmock/gmock.h>
#include <google/protobuf/text_format.h>

#include <functional>
#include <map>
#include <regex>

#include "core/base/text.h"
#include "core/config/block.h"
#include "core/config/deployment.h"
#include "scenarios/language/explain.h"
#include "scenarios/language/files.h"
#include "scenarios/language/parse.h"
#include "scenarios/language/print.h"
#include "scenarios/language/test/whole_language.h"

namespace wavetank::defaults_test {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using google::protobuf::TextFormat;

// By "Message.field".
std::map<std::string, std::string> comments_of_fields() {
    const std::regex begins(R"(^\s*(message|enum|oneof) (\w+) \{$)");
    const std::regex field(R"(^\s*(?:optional |repeated )?[\w.]+ (\w+) = \d+[; ])");
    std::map<std::string, std::string> comments;
    for (const char* file : {"scenarios/language/scenario", "scenarios/language/timeline",
                             "scenarios/language/actions", "scenarios/language/cluster",
                             "core/config/server_options", "core/config/deployment"}) {
        const std::string text =
            read_file(std::string(WAVETANK_SOURCE_DIR) + "/" + file + ".proto").value();
        std::vector<std::string> blocks;
        std::string comment;
        for (const std::string_view view : lines_of(text)) {
            const std::string line(view.substr(std::min(view.find_first_not_of(' '), view.size())));
            std::smatch match;
            if (line.starts_with("//")) {
                comment += line.substr(2);
                continue;
            }
            if (std::regex_search(line, match, begins))
                blocks.push_back(match[1] == "oneof" ? blocks.back() : match[2].str());
            if (line == "}") blocks.pop_back();
            if (!blocks.empty() && std::regex_search(line, match, field))
                comments[blocks.back() + "." + match[1].str()] = comment;
            comment.clear();
        }
    }
    return comments;
}

// What a file means; empty if it has a mistake.
using Meaning = std::function<std::string(const std::string& text)>;

std::string meaning_of_scenario(const std::string& text) {
    const Result<Setup> setup = parse_scenario(text, "file");
    if (!setup.ok()) return "";
    return with_origin(print_scenario(setup.value()), origin_of(text)) + explain(setup.value()) +
           std::to_string(setup.value().notices.size());
}

// This also shows what the printer leaves out.
std::string meaning_with_run(const std::string& text) {
    const std::string meaning = meaning_of_scenario(text);
    if (meaning.empty()) return "";
    Setup setup = parse_scenario(text, "file").value();
    setup.duration = std::min(setup.duration, milliseconds(400));
    return meaning + std::to_string(run_simulation(setup, 1).digest);
}

std::string meaning_of_cluster(const std::string& text) {
    const Result<Deployment> cluster = parse_deployment(text, "file");
    if (!cluster.ok()) return "";
    return print_deployment(cluster.value()) + std::to_string(cluster.value().notices.size());
}

class Defaults : public testing::Test {
 protected:
    // Finds the defaults of all fields that a file of this type can have.
    void read_schema(const google::protobuf::Descriptor* type) {
        if (!types_.insert(type).second) return;
        static const std::regex literal(
            R"(Default: (?:(true|false|\d+|"[^"]*"|[A-Z_]+)|`([^`]*)`)\.)");
        for (int i = 0; i < type->field_count(); ++i) {
            const FieldDescriptor* field = type->field(i);
            const std::string name = name_of(field);
            const std::string& comment = comments_.at(name);
            const auto says = [&](const char* words) {
                return comment.find(words) != comment.npos;
            };
            const bool is_block = field->message_type() != nullptr;
            if (is_block) read_schema(field->message_type());
            if (std::smatch match; std::regex_search(comment, match, literal)) {
                values_[name] = match[1].matched ? match[1].str() : "{ " + match[2].str() + " }";
            } else if (says("Default: ") || says("Required.") || is_required(*field) ||
                       field->is_repeated() || field->containing_oneof() != nullptr) {
                continue;
            } else {
                EXPECT_TRUE(is_block) << "the comment of " << name << " must give its default";
                values_[name] = "{}";
            }
            untried_.insert(name);
        }
    }

    void try_file(std::unique_ptr<Message> file, Meaning meaning) {
        file_ = std::move(file);
        meaning_ = std::move(meaning);
        ASSERT_NE(present_meaning(), "") << file_->DebugString();
        walk(file_.get(), "");
    }
    void try_scenario(const std::string& text, Meaning meaning = meaning_of_scenario) {
        try_file(message_of(text), std::move(meaning));
    }

    const std::map<std::string, std::string> comments_ = comments_of_fields();
    std::map<std::string, std::string> values_;
    std::set<std::string> untried_;

 private:
    static std::string name_of(const FieldDescriptor* field) {
        return std::string(field->containing_type()->name()) + "." + std::string(field->name());
    }

    std::string present_meaning() const {
        std::string text;
        TextFormat::PrintToString(*file_, &text);
        return meaning_(text);
    }

    void try_field(Message* block, const FieldDescriptor* field, const std::string& path) {
        const std::string name = name_of(field);
        const std::unique_ptr<Message> before(block->New());
        before->CopyFrom(*block);
        block->GetReflection()->ClearField(block, field);
        const std::string omitted = present_meaning();
        EXPECT_TRUE(TextFormat::MergeFromString(
            std::string(field->name()) + ": " + values_.at(name), block))
            << name;
        const std::string written = present_meaning();
        block->CopyFrom(*before);
        // The field has no room here. It stays in `untried_` until it has some elsewhere.
        if (omitted.empty() || written.empty()) return;
        tried_.insert(path);
        untried_.erase(name);
        EXPECT_EQ(omitted, written) << path;
    }

    void walk(Message* block, const std::string& above) {
        const auto* fields = block->GetReflection();
        for (int i = 0; i < block->GetDescriptor()->field_count(); ++i) {
            const FieldDescriptor* field = block->GetDescriptor()->field(i);
            const std::string name = name_of(field);
            const std::string path = std::string(above).append(" ").append(name);
            if (values_.contains(name) && !tried_.contains(path)) try_field(block, field, path);
            // In an override, omitted fields are those of the block that it overrides.
            const std::string& comment = comments_.at(name);
            if (field->message_type() == nullptr || comment.find("inherit") != std::string::npos)
                continue;
            if (field->is_repeated()) {
                for (int each = 0; each < fields->FieldSize(*block, field); ++each)
                    walk(fields->MutableRepeatedMessage(block, field, each), name);
            } else if (fields->HasField(*block, field)) {
                walk(fields->MutableMessage(block, field), name);
            }
        }
    }

    std::unique_ptr<Message> file_;
    Meaning meaning_;
    std::set<const google::protobuf::Descriptor*> types_;
    std::set<std::string> tried_;  // fields, each after the field of its block
};

TEST_F(Defaults, OfAClusterFileChangeNothing) {
    const auto* type = schema_pool().FindMessageTypeByName("wavetank.config.Deployment");
    read_schema(type);
    const std::string& comment = comments_.at("Deployment.options");
    const std::regex own_default(R"((\w+_\w+) ("[^"]*"|\d+))");
    for (std::sregex_iterator each(comment.begin(), comment.end(), own_default), end; each != end;
         ++each) {
        values_.at("Options." + each->str(1)) = each->str(2);
    }
    std::unique_ptr<Message> file(
        google::protobuf::MessageFactory::generated_factory()->GetPrototype(type)->New());
    ASSERT_TRUE(TextFormat::ParseFromString(
        "cluster: 1 servers { id: 1 host: 'a' port: 1 } options {} sessions {} http {}",
        file.get()));
    try_file(std::move(file), meaning_of_cluster);
    EXPECT_GT(values_.size(), 30U);
    EXPECT_THAT(untried_, testing::IsEmpty()) << "give the file above room for these";
}

TEST_F(Defaults, OfAScenarioChangeNothing) {
    read_schema(message_of("")->GetDescriptor());
    try_scenario(
        "story: 's' options {} sessions {} network {} disk {} processor {} "
        "clients { mix { put: 1 } } liveness {} linearizability {} measure {} "
        "nemesis { crash: 1 pause: 1 }",
        meaning_with_run);
    try_scenario(
        "story: 's' origin {} hold_ups {} sample { seeds: 9 } known_failure { rule: 'commit rule' "
        "}");
    const std::regex example(R"(Example: (.*))");
    for (const auto& [name, comment] : comments_) {
        std::smatch match;
        if (!std::regex_search(comment, match, example)) continue;
        try_scenario("story: 's' servers: 5 disk { storage: LOG_FILES } " + match[1].str());
    }
    const std::string library = std::string(WAVETANK_SOURCE_DIR) + "/scenarios/library";
    for (const std::string& file : find_scenarios({library}, {}).value())
        try_scenario(read_file(file).value());
    EXPECT_GT(values_.size(), 150U);
    EXPECT_THAT(untried_, testing::IsEmpty()) << "add a scenario above that has room for these";
}

}  // namespace
}  // namespace wavetank::defaults_test
