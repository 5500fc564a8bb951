// A shared library calls functions of others through a table of addresses, which the loader has
// filled in (System V ABI, "Global Offset Table"). This finds its entries, and replaces them.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>
#include <vector>

namespace wavetank {

struct Relocation {
    uint32_t type = 0;
    std::string_view name;   // of its symbol; may be empty
    bool is_import = false;  // the library does not define the symbol
    bool is_variable = false;
    int64_t addend = 0;
    uintptr_t* place = nullptr;

    // The symbol of this name that the program itself sees; null if there is none.
    void* in_program() const;
};

// `handle` is what dlopen has returned.
void for_each_relocation(void* handle, const std::function<void(const Relocation&)>& visit);
// Also if the table has become read-only.
void overwrite(uintptr_t* place, uintptr_t value);
// For a function that is called without the table: puts a jump at its start. Only on x86-64.
void divert(void* function, uintptr_t replacement);

// The handles of a loaded library, and of all that it needs. They are valid as long as `handle`.
std::vector<void*> loaded_with(void* handle);

// dlsym for the code at `caller`, which gets the replacements also in this way.
void* look_up_for(void* caller, void* handle, const char* name, uintptr_t replacement);

template <class Function>
uintptr_t address_of(Function* function) {
    return reinterpret_cast<uintptr_t>(function);
}

}  // namespace wavetank
