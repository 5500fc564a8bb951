// No field of a scenario is dropped in silence. On each kind of system, another value of the field
// changes the run or its judgement, or the system refuses the field. A field is tried wherever a
// line of field_cases.txt sets it, so a new field fails here until it has a case.
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <google/protobuf/text_format.h>

#include <functional>
#include <set>

#include "core/base/text.h"
#include "core/config/block.h"
#include "scenarios/language/parse.h"
#include "scenarios/language/schema.h"
#include "sim/setup/needs.h"
#include "tools/runner/executable/executable_trial.h"
#include "tools/runner/load_system.h"
#include "tools/runner/simulation_engine.h"

namespace wavetank {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using google::protobuf::TextFormat;

// A command reads these, and no single run. verdict_test.sh and saved_failures_test.sh try them.
const std::set<std::string> kForCommands = {
    "Scenario.name",       "Scenario.story",      "Scenario.seed",        "Scenario.origin",
    "Scenario.executable", "Scenario.matrix",     "Measurement.seeds",    "Measurement.figure",
    "Measurement.variant", "KnownFailure.reason", "Scenario.conformance", "Scenario.sample"};

// Only stored files have it.
const std::string kWithoutEffect = "Options.interim_leader";

// Other fields refer to these or depend on them, so another value alone is a mistake.
const std::set<std::string> kIdentifiers = {"Mark.name",         "Measure.name", "Region.name",
                                            "RoundTrip.between", "Target.name",  "Target.named",
                                            "Initial.server",    "Invoke.read"};

std::string name_of(const FieldDescriptor* field) {
    return field->containing_type()->name() + "." + field->name();
}

void add_fields(const Descriptor* type, std::set<std::string>* names) {
    for (int i = 0; i < type->field_count(); ++i) {
        const FieldDescriptor* field = type->field(i);
        if (kForCommands.contains(name_of(field)) || !names->insert(name_of(field)).second)
            continue;
        if (field->message_type() != nullptr) add_fields(field->message_type(), names);
    }
}

std::vector<std::string> values_for(const FieldDescriptor* field) {
    std::vector<std::string> values;
    switch (field->cpp_type()) {
        case FieldDescriptor::CPPTYPE_BOOL:
            return {"true", "false"};
        case FieldDescriptor::CPPTYPE_MESSAGE:
            return {"{}"};
        case FieldDescriptor::CPPTYPE_STRING:
            return {"'1us'", "'30ms'", "'700ms'", "'0%'", "'60%'", "'crash'"};
        case FieldDescriptor::CPPTYPE_ENUM:
            for (int i = 0; i < field->enum_type()->value_count(); ++i)
                values.push_back(field->enum_type()->value(i)->name());
            return values;
        default:
            return {"1", "2", "3", "0", "5000"};
    }
}

struct Outcome {
    std::string refusals;
    std::string run;
    friend bool operator==(const Outcome&, const Outcome&) = default;
};

class EveryField : public testing::Test {
 protected:
    struct Tried {
        SystemSetup system = {};
        std::set<std::string> only_messages = {};  // empty: all
        std::set<std::string> except = {};
    };
    void expect_all_to_count(const Tried& tried) {
        engine_.use_system(tried.system, "");
        add_fields(message_of("")->GetDescriptor(), &open_);
        open_.erase(kWithoutEffect);
        std::erase_if(open_, [&](const std::string& name) {
            const std::string message = name.substr(0, name.find('.'));
            return tried.except.contains(name) || tried.except.contains(message) ||
                   (!tried.only_messages.empty() && !tried.only_messages.contains(message));
        });
        const std::string cases = read_file(CASES).value();
        for (const std::string_view line : lines_of(cases)) {
            if (line.empty() || line.starts_with('#')) continue;
            const std::string text = "story: 'A case.' " + std::string(line);
            const Result<wavetank::Setup> setup = parse_scenario(text, "case");
            EXPECT_TRUE(setup.ok()) << line << "\n" << setup.error().message;
            if (!setup.ok()) continue;
            file_ = message_of(text);
            original_.reset();
            walk(file_.get());
        }
        EXPECT_THAT(open_, testing::IsEmpty()) << fmt::format("{}", fmt::join(open_, " "));
    }

 private:
    // Nothing if the file has a mistake.
    std::optional<Outcome> outcome() const {
        Result<wavetank::Setup> parsed = engine_.parse(file_->ShortDebugString(), "case");
        if (!parsed.ok()) return std::nullopt;
        wavetank::Setup& setup = parsed.value();
        Outcome result;
        for (const Need& need : needs_of(setup)) {
            if (!(setup.system.can().*need.of)) result.refusals += need.words + need.field;
        }
        if (!result.refusals.empty()) return result;
        if (setup.duration == wavetank::Setup().duration) setup.duration = milliseconds(700);
        if (setup.seeds.empty()) setup.seeds = {1};
        for (const uint64_t seed : setup.seeds) {
            const RunRecord record = run_simulation(setup, seed);
            result.run += fmt::format("{} {}", record.digest, record.sometimes_reached);
            for (const Finding& finding : record.findings)
                result.run += finding.message + name_of(finding.verdict());
            for (const Unmet& unmet : record.unmet)
                (unmet.is_unsupported ? result.refusals : result.run) += unmet.why;
        }
        return result;
    }

    static std::vector<const FieldDescriptor*> fields_of(const Message& message) {
        std::vector<const FieldDescriptor*> fields;
        message.GetReflection()->ListFields(message, &fields);
        return fields;
    }
    static void for_each_block(Message* message, const FieldDescriptor* field,
                               const std::function<void(Message*)>& visit) {
        const auto* reflection = message->GetReflection();
        if (field->message_type() == nullptr) return;
        if (!field->is_repeated()) return visit(reflection->MutableMessage(message, field));
        for (int i = 0; i < reflection->FieldSize(*message, field); ++i)
            visit(reflection->MutableRepeatedMessage(message, field, i));
    }
    // What a refused block contains is refused, too.
    void close_below(Message* message, const FieldDescriptor* field) {
        open_.erase(name_of(field));
        for_each_block(message, field, [this](Message* block) {
            for (const FieldDescriptor* inner : fields_of(*block)) close_below(block, inner);
        });
    }
    bool has_open(Message* message, const FieldDescriptor* field) const {
        bool found = open_.contains(name_of(field));
        for_each_block(message, field, [&](Message* block) {
            for (const FieldDescriptor* inner : fields_of(*block)) found |= has_open(block, inner);
        });
        return found;
    }

    // The outcome with `text` instead of the field.
    std::optional<Outcome> outcome_with(Message* message, const FieldDescriptor* field,
                                        const std::string& text) {
        if (!original_) original_ = outcome();
        const std::unique_ptr<Message> saved(message->New());
        saved->CopyFrom(*message);
        message->GetReflection()->ClearField(message, field);
        EXPECT_TRUE(TextFormat::MergeFromString(text, message)) << text;
        const std::optional<Outcome> changed = outcome();
        message->CopyFrom(*saved);
        if (!changed && !text.empty() && kIdentifiers.contains(name_of(field))) return Outcome();
        return changed == original_ ? std::nullopt : changed;
    }

    // Without the field, with a change inside, with another value, or with another member of its
    // oneof.
    bool counts(Message* message, const FieldDescriptor* field) {
        bool has_counted = outcome_with(message, field, "").has_value();
        for_each_block(message, field, [&](Message* block) {
            for (const FieldDescriptor* inner : fields_of(*block))
                has_counted = has_counted || counts(block, inner);
        });
        if (has_counted) return true;
        if (name_of(field) == "Table.quantile")
            return outcome_with(message, field, "quantile: ['1ms', '2ms']").has_value();
        std::vector<const FieldDescriptor*> instead = {field};
        const auto* oneof = field->containing_oneof();
        for (int i = 0; oneof != nullptr && i < oneof->field_count(); ++i) {
            if (oneof->field(i)->cpp_type() == field->cpp_type())
                instead.push_back(oneof->field(i));
        }
        return std::ranges::any_of(instead, [&](const FieldDescriptor* other) {
            return std::ranges::any_of(values_for(other), [&](const std::string& value) {
                return outcome_with(message, field, other->name() + ": " + value).has_value();
            });
        });
    }

    void walk(Message* message) {
        for (const FieldDescriptor* field : fields_of(*message)) {
            if (!has_open(message, field)) continue;
            if (open_.contains(name_of(field)) && counts(message, field))
                open_.erase(name_of(field));
            if (field->message_type() == nullptr) continue;
            if (!original_) original_ = outcome();
            if (!original_.value().refusals.empty() && is_refused(message, field))
                close_below(message, field);
            for_each_block(message, field, [this](Message* block) { walk(block); });
        }
    }

    // True if it is refused whatever it contains: an action, or a block that needs no field.
    bool is_refused(Message* message, const FieldDescriptor* field) {
        const bool is_action =
            field->containing_type()->name() == "Step" && field->containing_oneof() != nullptr;
        if (!is_action && !kRefusedAsWhole.contains(name_of(field))) return false;
        const std::optional<Outcome> without =
            outcome_with(message, field, is_action ? "wait {}" : "");
        return without && without->refusals != original_.value().refusals;
    }
    const std::set<std::string> kRefusedAsWhole = {
        "Scenario.hold_ups",        "Scenario.initial",         "Scenario.sessions",
        "Scenario.server_sessions", "Scenario.server_priority", "Step.expect"};

    SimulationEngine engine_;
    std::set<std::string> open_;  // "Message.field"
    std::unique_ptr<Message> file_;
    std::optional<Outcome> original_;  // of file_
};

// Wavetank's own Raft has all that `needs` can name, and takes commands of any size. Its log
// decides a history that is too hard for the search. Encoding changes no run unless the format has
// a bug.
// Its storage goes on after a failed removal, and refuses a disk in the same way for each kind of
// loss.
TEST_F(EveryField, OwnRaft) {
    expect_all_to_count(
        {.except = {"FailDisk.remove", "LoseLog.part", "MisplaceWrite.where", "Scenario.needs",
                    "Clients.size_may_be_refused", "Scenario.linearizability", "Linearizability",
                    "Scenario.encoded_links"}});
}
// Also, a library always has files and impatient clients. This one declares all that `needs` can
// name.
TEST_F(EveryField, Library) {
    expect_all_to_count(
        {.system = load_system({LIBRARY}).value(),
         .except = {"Scenario.needs", "Clients.size_may_be_refused", "Scenario.linearizability",
                    "Linearizability", "Scenario.encoded_links", "DiskQuality.storage",
                    "Clients.patient"}});
}
// All else reaches a store as it reaches any library. It refuses appends.
TEST_F(EveryField, Store) {
    expect_all_to_count({.system = load_system({STORE}).value(),
                         .only_messages = {"Clients", "Mix", "Linearizability"},
                         .except = {"Clients.patient", "Clients.appends_in_a_row_max"}});
}
// An executable gets only the options for which its command has a placeholder. This one takes
// commands of any size.
TEST_F(EveryField, Executable) {
    for (const char* timeouts : {"{heartbeat_ms} {election_ms}", "30 150"}) {
        const Executable server{
            .command = fmt::format("'{}' {{id}} {{peers}} {{dir}} {}", EXECUTABLE, timeouts),
            .folders = {EXECUTABLE}};
        expect_all_to_count({.system = load_executable(server, "").value(),
                             .only_messages = {"Options", "Clients", "Mix"},
                             .except = {"Clients.patient", "Clients.size_may_be_refused",
                                        "Clients.appends_in_a_row_max"}});
    }
}

}  // namespace
}  // namespace wavetank
