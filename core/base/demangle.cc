#include "core/base/demangle.h"

#include <cxxabi.h>

#include <algorithm>
#include <cstdlib>
#include <utility>

namespace wavetank {
namespace {

// Joins the identifiers, each of which follows its length. This is for symbols that are cut off,
// and for Rust's scheme v0, in which "s" and "B" begin numbers that end with an underscore.
std::string path_in(const std::string& symbol) {
    const bool is_rust = symbol.starts_with("_R");
    std::string path;
    for (std::size_t at = 2; at < symbol.size() && (is_rust || symbol[at] != 'E');) {
        char* end = nullptr;
        if (symbol[at] > '0' && symbol[at] <= '9') {
            const std::size_t length =
                std::min<std::size_t>(std::strtoul(&symbol[at], &end, 10), 999);
            at = static_cast<std::size_t>(end - symbol.data()) + (is_rust && *end == '_' ? 1 : 0);
            path += (path.empty() ? "" : "::") + symbol.substr(at, length);
            at += length;
        } else {
            const bool is_number = is_rust && (symbol[at] == 's' || symbol[at] == 'B');
            at = (is_number ? std::min(symbol.find('_', at), symbol.size()) : at) + 1;
        }
    }
    return path.empty() ? symbol : path;
}

}  // namespace

std::string short_name(std::string_view mangled) {
    std::string whole(mangled.substr(0, mangled.find(".llvm")));
    int status = 0;
    if (whole.starts_with("_Z")) {
        char* text = abi::__cxa_demangle(whole.c_str(), nullptr, nullptr, &status);
        whole = text != nullptr ? text : path_in(whole);
        std::free(text);
    } else if (whole.starts_with("_R")) {
        whole = path_in(whole);
    }
    for (const auto& [code, sign] : {std::pair("$LT$", "<"), {"$GT$", ">"}}) {  // of Rust
        for (std::size_t at = 0; (at = whole.find(code)) != whole.npos;) whole.replace(at, 4, sign);
    }
    std::string name;
    int depth = 0;
    for (const char c : whole) {
        if (c == '(' || c == '<' || c == '[') ++depth;
        if (depth == 0) name += c;
        if (depth > 0 && (c == ')' || c == '>' || c == ']')) --depth;
    }
    for (const std::string_view noise : {" const", "::operator"}) {
        for (std::size_t at = 0; (at = name.find(noise)) != name.npos;)
            name.erase(at, noise.size());
    }
    // What is left of "(anonymous namespace)::".
    for (std::size_t at = 0; (at = name.find("::::")) != name.npos;) name.erase(at, 2);
    name.erase(name.find_last_not_of(' ') + 1);
    name.erase(0, name.rfind(' ') + 1);
    name.erase(0, name.find_first_not_of(':'));
    constexpr std::size_t kHashOfRust = std::string_view("::h0123456789abcdef").size();
    const std::size_t hash = name.rfind("::h");
    const bool has_hash = hash != name.npos && name.size() - hash == kHashOfRust &&
                          name.find_first_not_of("0123456789abcdef", hash + 3) == name.npos;
    return has_hash ? name.substr(0, hash) : name;
}

std::string demangled(std::string_view text) {
    std::string out;
    while (!text.empty()) {
        const std::string_view word =
            text.substr(0, std::max<std::size_t>(text.find_first_of(" \n"), 1));
        out +=
            word.starts_with("_Z") || word.starts_with("_R") ? short_name(word) : std::string(word);
        text.remove_prefix(word.size());
    }
    return out;
}

}  // namespace wavetank
