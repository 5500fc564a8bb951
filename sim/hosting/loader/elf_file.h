// The file of a shared library, read without running any of its code (System V ABI, chapters 4 and
// 5). A file that is missing, damaged or of another format has no segments and no symbols; the
// loader then says what is wrong with it.
#pragma once

#include <elf.h>

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace wavetank {

class ElfFile {
 public:
    explicit ElfFile(const std::string& path);
    ~ElfFile();
    ElfFile(const ElfFile&) = delete;
    ElfFile& operator=(const ElfFile&) = delete;

    const std::string& path() const { return path_; }
    std::string_view bytes() const { return bytes_; }
    std::span<const Elf64_Phdr> segments() const;
    // The section that tells the loader what to do, and the one with its texts. Null if missing.
    const Elf64_Shdr* dynamic_section() const { return section(SHT_DYNAMIC); }
    const Elf64_Shdr* texts_of(const Elf64_Shdr* section) const;

    // Null if it does not export this name.
    const Elf64_Sym* exported(std::string_view name) const;
    // The names that it takes from other libraries.
    std::vector<std::string_view> imports() const;
    // The symbols for the loader.
    std::span<const Elf64_Sym> symbols() const { return entries<Elf64_Sym>(section(SHT_DYNSYM)); }
    std::string_view name_of(const Elf64_Sym& symbol) const;
    // The mangled name of the function at this distance from the library's base; empty if unknown.
    std::string_view function_at(uint64_t address) const;

    template <class Entry>
    std::span<const Entry> entries(const Elf64_Shdr* table) const {
        if (table == nullptr) return {};
        return array<Entry>(table->sh_offset, table->sh_size / sizeof(Entry));
    }
    std::string_view text(const Elf64_Shdr* texts, uint64_t offset) const;

 private:
    template <class Entry>
    std::span<const Entry> array(uint64_t offset, uint64_t count) const {
        if (offset > bytes_.size() || count > (bytes_.size() - offset) / sizeof(Entry)) return {};
        if (offset % alignof(Entry) != 0) return {};
        return {reinterpret_cast<const Entry*>(bytes_.data() + offset), count};
    }
    const Elf64_Shdr* section(uint32_t type) const;

    const std::string path_;
    std::string_view bytes_;  // mapped
    const Elf64_Ehdr* header_ = nullptr;
    std::span<const Elf64_Shdr> sections_;
    const Elf64_Shdr* names_ = nullptr;  // of symbols()
};

}  // namespace wavetank
