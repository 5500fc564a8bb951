// CHECK(condition) is on in every build. Use it only for what we can prove: if it fails, our own
// code has a bug, and the process stops, because going on could do more damage. Never use it on
// input from disk, network or a person: handle that as an error.
#pragma once

#include "core/base/operands.h"

namespace wavetank {

[[noreturn]] void check_failed(const char* condition, const char* file, int line);
[[noreturn]] void check_failed(const char* condition, const char* file, int line, Operands sides);

}  // namespace wavetank

#define CHECK(condition)                                                  \
    (static_cast<bool>(condition) ? static_cast<void>(0)                  \
     : std::bool_constant<::wavetank::is_plain_comparison(#condition)>()  \
         ? ::wavetank::check_failed(#condition, __FILE__, __LINE__,       \
                                    ::wavetank::Operands() <=> condition) \
         : ::wavetank::check_failed(#condition, __FILE__, __LINE__))
