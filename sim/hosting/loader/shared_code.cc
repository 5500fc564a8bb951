#include "sim/hosting/loader/shared_code.h"

#include <link.h>

#include <string_view>

#include "sim/hosting/loader/dependencies.h"

namespace wavetank {

const std::vector<SharedCode>& shared_code() {
    static const std::vector<SharedCode> kAll = [] {
        const auto add = [](dl_phdr_info* file, std::size_t, void* all) {
            const std::string_view name = file->dlpi_name;
            for (int i = 0; i < file->dlpi_phnum && (name.empty() || is_of_system(name)); ++i) {
                const Elf64_Phdr& segment = file->dlpi_phdr[i];
                if (segment.p_type != PT_LOAD || (segment.p_flags & PF_X) == 0) continue;
                static_cast<std::vector<SharedCode>*>(all)->push_back(
                    {file->dlpi_addr + segment.p_vaddr, segment.p_memsz,
                     name.ends_with("libc.so.6")});
            }
            return 0;
        };
        std::vector<SharedCode> all;
        ::dl_iterate_phdr(add, &all);
        return all;
    }();
    return kAll;
}

const SharedCode* shared_code_at(uintptr_t address) {
    for (const SharedCode& each : shared_code()) {
        if (address - each.begin < each.bytes) return &each;
    }
    return nullptr;
}

}  // namespace wavetank
