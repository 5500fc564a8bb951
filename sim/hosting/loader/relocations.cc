// Reads the loader's own description of a library, in memory.
#include "sim/hosting/loader/relocations.h"

#include <dlfcn.h>
#include <elf.h>
#include <link.h>
#include <sys/mman.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstring>
#include <span>
#include <string>

#include "core/base/check.h"
#include "sim/hosting/loader/dependencies.h"

namespace wavetank {
namespace {

const link_map& map_of(void* handle) {
    link_map* map = nullptr;
    CHECK(::dlinfo(handle, RTLD_DI_LINKMAP, &map) == 0);
    return *map;
}

// Zero if there is no such entry.
uintptr_t value_of(const link_map& map, int64_t tag) {
    for (const Elf64_Dyn* entry = map.l_ld; entry->d_tag != DT_NULL; ++entry) {
        if (entry->d_tag == tag) return entry->d_un.d_val;
    }
    return 0;
}

template <class Thing>
Thing* thing_at(uintptr_t address) {
    return reinterpret_cast<Thing*>(address);  // NOLINT(performance-no-int-to-ptr): as ELF has it.
}

void protect(void* place, std::size_t bytes, int rights) {
    const auto in_page = address_of(place) % static_cast<uintptr_t>(::sysconf(_SC_PAGESIZE));
    CHECK(::mprotect(thing_at<void>(address_of(place) - in_page), in_page + bytes, rights) == 0);
}

}  // namespace

void* Relocation::in_program() const {
    return ::dlsym(RTLD_DEFAULT, std::string(name).c_str());
}

void for_each_relocation(void* handle, const std::function<void(const Relocation&)>& visit) {
    const link_map& map = map_of(handle);
    const auto* symbols = thing_at<const Elf64_Sym>(value_of(map, DT_SYMTAB));
    const auto* names = thing_at<const char>(value_of(map, DT_STRTAB));
    for (const auto& [begin, bytes] : {std::pair(DT_RELA, DT_RELASZ), {DT_JMPREL, DT_PLTRELSZ}}) {
        const std::span table(thing_at<const Elf64_Rela>(value_of(map, begin)),
                              value_of(map, bytes) / sizeof(Elf64_Rela));
        for (const Elf64_Rela& entry : table) {
            const Elf64_Sym& symbol = symbols[ELF64_R_SYM(entry.r_info)];
            visit({.type = static_cast<uint32_t>(ELF64_R_TYPE(entry.r_info)),
                   .name = names + symbol.st_name,
                   .is_import = symbol.st_name != 0 && symbol.st_shndx == SHN_UNDEF,
                   .is_variable = ELF64_ST_TYPE(symbol.st_info) == STT_OBJECT,
                   .addend = entry.r_addend,
                   .place = thing_at<uintptr_t>(map.l_addr + entry.r_offset)});
        }
    }
}

void overwrite(uintptr_t* place, uintptr_t value) {
    protect(place, sizeof(value), PROT_READ | PROT_WRITE);
    *place = value;
}

void divert([[maybe_unused]] void* function, [[maybe_unused]] uintptr_t replacement) {
#if defined(__x86_64__)
    unsigned char jump[14] = {0xff, 0x25};  // jmp *0(%rip), and then the address
    std::memcpy(jump + 6, &replacement, sizeof(replacement));
    protect(function, sizeof(jump), PROT_READ | PROT_WRITE | PROT_EXEC);
    std::memcpy(function, jump, sizeof(jump));
#else
    std::fputs("warning: on this processor, a sanitizer may hide calls from the checks\n", stderr);
#endif
}

void* look_up_for(void* caller, void* handle, const char* name, uintptr_t replacement) {
    Dl_info info{};
    void* own = nullptr;
    const bool is_known = ::dladdr1(caller, &info, &own, RTLD_DL_LINKMAP) != 0;
    void* found = handle == RTLD_DEFAULT && is_known ? ::dlsym(own, name) : nullptr;
    if (found == nullptr) found = ::dlsym(handle, name);
    if (replacement == 0 || found == nullptr || ::dladdr(found, &info) == 0) return found;
    const bool is_users = !is_of_system(info.dli_fname) && found != ::dlsym(RTLD_DEFAULT, name);
    return is_users ? found : thing_at<void>(replacement);
}

std::vector<void*> loaded_with(void* handle) {
    std::vector<void*> all{handle};
    for (std::size_t next = 0; next < all.size(); ++next) {
        const link_map& map = map_of(all[next]);
        const auto* names = thing_at<const char>(value_of(map, DT_STRTAB));
        for (const Elf64_Dyn* entry = map.l_ld; entry->d_tag != DT_NULL; ++entry) {
            if (entry->d_tag != DT_NEEDED) continue;
            void* needed = ::dlopen(names + entry->d_un.d_val, RTLD_LAZY | RTLD_NOLOAD);
            if (needed == nullptr) continue;
            ::dlclose(needed);
            if (std::ranges::count(all, needed) == 0) all.push_back(needed);
        }
    }
    return all;
}

}  // namespace wavetank
