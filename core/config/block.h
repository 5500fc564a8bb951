// Reads a parsed configuration file. There is one Block for each `name { ... }`, with typed access
// to its fields by name, and with errors that include their position. Reading continues after a
// mistake: the value of a faulty field is not changed, and the error is added to `Notes`. fields.h
// reads whole structs.
#pragma once

#include <google/protobuf/descriptor.h>

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/config/tree.h"

namespace wavetank {

// Shared by all blocks of a file.
struct Notes {
    std::vector<Mistake> mistakes;
    uint32_t servers = 0;  // the number of servers, to check the servers that the file refers to
    // What the file says is accepted, but not done literally. Each message is here once.
    std::vector<Mistake> notices;
};

// Limits for a number.
struct Range {
    uint64_t min = 0;
    uint64_t max = UINT64_MAX;  // as many as the type can hold
};

bool is_required(const google::protobuf::FieldDescriptor& field);  // see rules.proto
// The field with a value, such as "port: 7001". Requires is_required(field).
std::string example_of(const google::protobuf::FieldDescriptor& field);

// A view of a part of the file; the tree and the notes must outlive it. It is a bug of the caller
// to name a field that the type does not have.
class Block {
 public:
    struct Source {
        const TextTree* tree;
        const google::protobuf::Descriptor* type;
        Place place;
    };
    Block(Source source, std::string name, Notes* notes)
        : source_(source), name_(std::move(name)), notes_(notes) {}

    const std::string& name() const { return name_; }
    Place place() const { return source_.place; }
    Notes& notes() const { return *notes_; }

    bool has(const char* field) const;
    // True if the schema has this field here. All other functions require that.
    bool knows(const char* field) const;
    // Requires has(field).
    Block child(const char* field) const;
    std::vector<Block> children(const char* field) const;
    // The name of the field that is given for this oneof, or "".
    std::string chosen(const char* oneof) const;

    // Reads a field into `value` if it is given, and returns true if it did. A value against the
    // rules of the schema (rules.proto) is reported as an error and not stored. `limits` are for
    // numbers whose limits depend on the rest of the file.
    template <class Value, class... Limits>
    bool read(const char* field, Value* value, Limits... limits) const {
        const TextTree::Field* given = find(field);
        return given != nullptr && convert(*given, value, limits...);
    }
    // Reads all elements of a repeated field. If one of them is invalid, nothing is stored.
    template <class Value>
    bool read(const char* field, std::vector<Value>* values) const {
        std::vector<Value> elements;
        for (const TextTree::Field& given : source_.tree->fields) {
            if (given.name == field && !convert(given, &elements.emplace_back())) return false;
        }
        if constexpr (std::same_as<Value, ServerId>) {
            if (!all_different(field, elements)) return false;
        }
        if (!elements.empty()) *values = std::move(elements);
        return has(field);
    }
    // The name of the given enumerator. Requires has(field).
    std::string enumerator(const char* field) const;

    // Reports an error at the field, or at this block if the field is not given.
    void error(const char* field, std::string message) const;
    void error(std::string message) const;
    // Adds a notice at the field, unless the file has one with this message. The file stays valid.
    void notice(const char* field, std::string message) const;
    // Reports that something is missing, unless a part of this block could not be read.
    void missing(std::string message) const;
    bool damaged() const { return source_.tree->damaged; }
    // True if the field is given. Reports an error if it is not, but must be.
    bool given(const char* field) const;

 private:
    // The field with this name, or null if it is not given; of a repeated field the first element.
    const TextTree::Field* find(const char* field) const;
    // Reports an invalid value, and returns false.
    bool refuse(const TextTree::Field& given, const std::string& why) const;

    const google::protobuf::FieldOptions& rules_of(const TextTree::Field& given) const;

    bool convert(const TextTree::Field& given, uint64_t* value) const;
    bool convert(const TextTree::Field& given, uint64_t* value, Range range) const;
    bool convert(const TextTree::Field& given, int64_t* value) const;
    bool convert(const TextTree::Field& given, bool* value) const;
    bool convert(const TextTree::Field& given, std::string* value) const;
    bool convert(const TextTree::Field& given, Duration* value) const;
    // One of the servers, unless the schema has other limits.
    bool convert(const TextTree::Field& given, ServerId* value) const;
    template <std::unsigned_integral Number, class... Limits>
    bool convert(const TextTree::Field& given, Number* value, Limits... limits) const {
        uint64_t number = 0;
        if (!convert(given, &number, limits...)) return false;
        *value = static_cast<Number>(number);
        return true;
    }
    template <class Tag, class Rep>
    bool convert(const TextTree::Field& given, Strong<Tag, Rep>* value) const {
        Rep number = 0;
        if (!convert(given, &number)) return false;
        *value = Strong<Tag, Rep>(number);
        return true;
    }
    // The enumeration needs names (kNames in tree.h).
    template <class Enum>
    requires std::is_enum_v<Enum>
    bool convert(const TextTree::Field& given, Enum* value) const {
        for (const auto& known : kNames<Enum>) {
            if (given.value == known.name) *value = known.value;
        }
        return true;
    }
    bool all_different(const char* field, std::vector<ServerId> servers) const;

    Source source_;
    std::string name_;
    Notes* notes_;
};

}  // namespace wavetank
