// Many functions return their failure as std::optional<Error>. tools/lint reads this file before
// each source file, so that clang-tidy reports a result of that type which is dropped. `(void)`
// says that this is meant. No build includes this file.
#pragma once

#if defined(__cplusplus) && __has_include("core/base/result.h")
#include <optional>

#include "core/base/result.h"

// NOLINTNEXTLINE(*-std-namespace-modification): the type has an argument of ours
template class __attribute__((warn_unused_result)) std::optional<wavetank::Error>;
#endif
