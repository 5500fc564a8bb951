// Replicated stacks of texts. Commands: `create NAME`, `push NAME TEXT`, `pop NAME`. Queries: `find
// NAME`, `top NAME`, `size NAME`.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/application/application.h"

namespace wavetank {

struct Stack : Application {
    std::map<std::string, std::vector<std::string>, std::less<>> stacks;

    std::string application_name() const override { return "Stack"; }
    bool allows_other_threads() const override { return true; }
    std::string apply(const Command& command) override {
        const auto [verb, name, text] = words_of(command.text);
        if (verb == "create") {
            return stacks.try_emplace(std::string(name)).second ? "created" : refuse("it exists");
        }
        const auto found = stacks.find(name);
        if (found == stacks.end()) return refuse("there is no such stack");
        std::vector<std::string>& items = found->second;
        if (verb == "push" && refusal_in(text)) return refuse("this text looks like a refusal");
        if (verb == "push") return items.emplace_back(text), std::to_string(items.size());
        if (verb != "pop") return refuse("write create NAME, push NAME TEXT or pop NAME");
        if (items.empty()) return refuse("the stack is empty");
        std::string top = std::move(items.back());
        items.pop_back();
        return top;
    }

    std::string query(std::string_view question) const override {
        const auto [verb, name, text] = words_of(question);
        const auto found = stacks.find(name);
        if (verb == "find") return found == stacks.end() ? "no" : "yes";
        if (found == stacks.end()) return refuse("there is no such stack");
        const std::vector<std::string>& items = found->second;
        if (verb == "size") return std::to_string(items.size());
        if (verb != "top") return refuse("ask find NAME, top NAME or size NAME");
        return items.empty() ? refuse("the stack is empty") : items.back();
    }

    void state(Archive& archive) override { archive(stacks); }

    std::vector<std::string> examples() const override {
        return {"1 create {key}", "5 push {key} {unique}", "4 pop {key}",
                "1 ?size {key}",  "1 ?top {key}",          "1 !size {key}"};
    }

 private:
    struct Words {
        std::string_view verb, name, text;
    };
    static Words words_of(std::string_view line) {
        const std::size_t first = std::min(line.find(' '), line.size());
        const std::size_t second = std::min(line.find(' ', first + 1), line.size());
        const auto from = [&](std::size_t begin, std::size_t end) {
            return begin < end ? line.substr(begin, end - begin) : std::string_view();
        };
        return {line.substr(0, first), from(first + 1, second), from(second + 1, line.size())};
    }
};

}  // namespace wavetank
