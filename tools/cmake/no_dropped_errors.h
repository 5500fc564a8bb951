// Many functions return their failure as std::optional<Error>. With this declaration, the compiler
// warns wherever such a result is dropped; `(void)` says that it is meant. The standard reserves
// this namespace, so only Wavetank's own checked builds see it, and never the programs of its
// users.
#pragma once

namespace std {
template <class>
class [[nodiscard]] optional;
}  // namespace std
