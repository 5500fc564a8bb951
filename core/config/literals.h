// The values of fields that are no blocks. All spellings of Protobuf's text format are accepted
// (https://protobuf.dev/reference/protobuf/textformat-spec/), and sizes with a unit for the fields
// that have "bytes" in their names.
#pragma once

#include <google/protobuf/descriptor.h>

#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/config/tokens.h"

namespace wavetank {

struct Literal {
    Token first;
    std::string text;  // as written; texts that follow each other are joined
};

// The usual spelling: a decimal number, true or false, the name of an enumerator, or a text in
// quotes. The error says what the field takes.
Result<std::string> usual_spelling(const google::protobuf::FieldDescriptor& field,
                                   const Literal& literal);

// Ways to write the field with what was probably meant by these values, the most likely first. With
// `examples`, unrelated values follow. The schema does not say which texts are durations or
// probabilities, so these are only guesses, to be tried (corrections.h).
std::vector<Mistake::Correction> guess_corrections(const google::protobuf::FieldDescriptor& field,
                                                   const std::vector<Literal>& values,
                                                   bool examples);

}  // namespace wavetank
