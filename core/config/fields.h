// Reads structs from configuration files, and prints them. Both use the list of the members
// (core/base/fields.h); the schema says which fields a block has, and which must be given.
//
// read_fields(block, &limits)          changes the fields given in the block, and no others
// print_fields(limits, usual, schema)  returns the fields that differ from `usual`, and those that
//                                      must be given, in the order of the list
//
// A type that is written in its own way has overloads of read_value and print_value, or of
// read_fields and print_fields. To check rules between several fields, overload `check_fields`; it
// is called after a block was read without errors. Overloads are found by the namespace of their
// arguments, so they must not be in an anonymous namespace.
#pragma once

#include <concepts>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <type_traits>
#include <vector>

#include "core/base/fields.h"
#include "core/config/block.h"
#include "core/config/tree.h"

namespace wavetank {

// Reads a value, or a struct of fields. Requires that the field is given.
template <class Value>
void read_value(const Block& block, const char* field, Value* value) {
    if constexpr (requires { written(*value); }) {
        block.read(field, value);
    } else {
        read_fields(block.child(field), value);
    }
}
template <class Value>
void read_value(const Block& block, const char* field, std::optional<Value>* value) {
    if (!*value) value->emplace();
    read_value(block, field, &**value);
}

// For blocks of which each server may have one: reports an error if `seen` has the server already.
// Adds it to `seen`.
inline void check_only_one(const Block& block, ServerId server, std::set<ServerId>* seen) {
    if (!server || seen->insert(server).second) return;
    block.error("server", "server " + std::to_string(server.value()) + " has two " + block.name() +
                              " blocks; put both into one");
}

// A member of a member, for list_fields.
template <class Outer, class Inner>
constexpr auto inside(Outer outer, Inner inner) {
    return [=](auto& value) -> auto& {
        return std::invoke(inner, std::invoke(outer, value));
    };
}

template <class Struct>
class FieldReader {
 public:
    FieldReader(const Block& block, Struct* value) : block_(block), value_(value) {}

    // The struct as read so far.
    const Struct& now() const { return *value_; }

    // The schema may not have the field here: several actions share a struct, but not all of its
    // fields.
    template <class Member>
    void operator()(const char* field, Member member) const {
        if (!block_.knows(field) || !block_.given(field)) return;
        read_value(block_, field, &std::invoke(member, *value_));
    }
    // A repeated block: a vector of structs with the defaults in `usual`. If the struct has a
    // `server`, there may be only one block for each server.
    template <class Member, class Element>
    void each(const char* field, Member member, const Element& usual) const {
        std::set<ServerId> seen;
        for (const Block& block : block_.children(field)) {
            Element& element = std::invoke(member, *value_).emplace_back(usual);
            read_fields(block, &element);
            if constexpr (requires { element.server; }) {
                check_only_one(block, element.server, &seen);
            }
        }
    }

 private:
    const Block& block_;
    Struct* value_;
};

template <class Struct>
void check_fields(const Block&, Struct*) {}

template <class Struct>
void read_fields(const Block& block, Struct* value) {
    const std::size_t mistakes = block.notes().mistakes.size();
    list_fields(FieldReader<Struct>(block, value), *value);
    if (mistakes == block.notes().mistakes.size() && !block.damaged()) check_fields(block, value);
}

// --- Printing ---

using Schema = google::protobuf::Descriptor;

template <class Struct>
class FieldPrinter {
 public:
    FieldPrinter(TextTree* tree, const Struct& value, const Struct& usual, const Schema& schema)
        : tree_(tree), value_(value), usual_(usual), schema_(schema) {}

    const Struct& now() const { return value_; }

    template <class Member>
    void operator()(const char* field, Member member) const {
        const auto& value = std::invoke(member, value_);
        const auto& usual = std::invoke(member, usual_);
        const auto* known = schema_.FindFieldByName(field);
        if (known == nullptr) return;
        const bool required = is_required(*known);
        if constexpr (std::equality_comparable<std::remove_cvref_t<decltype(value)>>) {
            if (value == usual && !required) return;
        }
        print(field, value, usual, required);
    }
    template <class Member, class Element>
    void each(const char* field, Member member, const Element& usual) const {
        for (const Element& element : std::invoke(member, value_))
            print(field, element, usual, true);
    }

 private:
    // An empty block is only printed if `always`.
    template <class Value>
    void print(const char* field, const Value& value, const Value& usual, bool always) const {
        if constexpr (requires { print_value(tree_, field, value); }) {
            print_value(tree_, field, value);
        } else if constexpr (requires { written(value); }) {
            tree_->add(field, value);
        } else {
            const Schema& schema = *schema_.FindFieldByName(field)->message_type();
            TextTree block = print_fields(value, usual, schema);
            if (always || !block.fields.empty()) tree_->add(field, std::move(block));
        }
    }
    template <class Value>
    void print(const char* field, const std::optional<Value>& value,
               const std::optional<Value>& usual, bool) const {
        if (value) print(field, *value, usual.value_or(Value()), !usual);
    }

    TextTree* tree_;
    const Struct& value_;
    const Struct& usual_;
    const Schema& schema_;
};

template <class Struct>
TextTree print_fields(const Struct& value, const Struct& usual, const Schema& schema) {
    TextTree tree;
    list_fields(FieldPrinter<Struct>(&tree, value, usual, schema), value);
    return tree;
}

}  // namespace wavetank
