#include "sim/hosting/threads/c_library_state.h"

#include <arpa/inet.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

#include "sim/hosting/threads/threaded_process.h"

namespace wavetank {
namespace {

CLibraryState& own_state() {
    return this_process().c_library;
}

std::vector<char*> present_variables() {
    std::vector<char*> all;
    for (char** each = environ; each != nullptr && *each != nullptr; ++each) all.push_back(*each);
    return all;
}

// Removes the variable, and then adds `text` unless that is null.
int replace_variable(std::string_view name, char* text) {
    if (name.empty() || name.find('=') != name.npos) return with_errno(EINVAL);
    std::vector<char*> all = present_variables();
    std::erase_if(all,
                  [&](std::string_view each) { return each.substr(0, each.find('=')) == name; });
    if (text != nullptr) all.push_back(text);
    all.push_back(nullptr);
    environ = (own_state().variables = std::move(all)).data();
    return 0;
}
int set_own_variable(const char* name, const char* value, int replaces) {
    const auto has_name = [&](std::string_view each) {
        return each.substr(0, each.find('=')) == name;
    };
    if (replaces == 0 && std::ranges::any_of(present_variables(), has_name)) return 0;
    return replace_variable(name,
                            own_state().texts.emplace_back(name).append("=").append(value).data());
}
int put_own_variable(char* text) {
    const char* sign = std::strchr(text, '=');
    return sign == nullptr ? replace_variable(text, nullptr) : replace_variable({text, sign}, text);
}

char* next_token(char* text, const char* separators) {
    return ::strtok_r(text, separators, &own_state().rest_of_tokens);
}
char* text_of_address(in_addr address) {
    ::inet_ntop(AF_INET, &address, own_state().address, sizeof own_state().address);
    return own_state().address;
}

}  // namespace

CLibraryState::CLibraryState() : variables(present_variables()) {
    variables.push_back(nullptr);
    environment = variables.data();
}

void CLibraryState::swap_globals() {
    std::swap(next_option, optind);
    std::swap(option_argument, optarg);
    std::swap(environment, environ);
}

void add_calls_with_state(CallTable& table) {
    table.insert({
        {"setenv", address_of(set_own_variable)},
        {"unsetenv", address_of(+[](const char* name) { return replace_variable(name, nullptr); })},
        {"putenv", address_of(put_own_variable)},
        {"clearenv", address_of(+[] { return environ = nullptr, 0; })},
        {"strtok", address_of(next_token)},
        {"localtime",
         address_of(+[](const time_t* it) { return ::localtime_r(it, &own_state().time); })},
        {"gmtime", address_of(+[](const time_t* it) { return ::gmtime_r(it, &own_state().time); })},
        {"inet_ntoa", address_of(text_of_address)},
    });
}

}  // namespace wavetank
