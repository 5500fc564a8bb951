// Reads the text with the generated class.
#include "scenarios/language/schema.h"

#include <google/protobuf/text_format.h>

#include "core/base/check.h"
#include "scenario.pb.h"
#include "scenarios/language/parse.h"

namespace wavetank {

std::unique_ptr<google::protobuf::Message> message_of(const std::string& text) {
    auto file = std::make_unique<scenario::Scenario>();
    CHECK(google::protobuf::TextFormat::ParseFromString(standard_scenario_text(text), file.get()));
    return file;
}

}  // namespace wavetank
