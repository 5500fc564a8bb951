// The file is mapped, so its debug information is never read.
#include "sim/hosting/loader/elf_file.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

namespace wavetank {

ElfFile::ElfFile(const std::string& path) : path_(path) {
    const int file = ::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (file < 0) return;
    const auto size = static_cast<std::size_t>(::lseek(file, 0, SEEK_END));
    void* mapping = ::mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file, 0);
    ::close(file);
    if (mapping == MAP_FAILED) return;
    bytes_ = {static_cast<const char*>(mapping), size};
    if (size < sizeof(Elf64_Ehdr) || !bytes_.starts_with(ELFMAG)) return;
    if (bytes_[EI_CLASS] != ELFCLASS64) return;
    header_ = static_cast<const Elf64_Ehdr*>(mapping);
    sections_ = array<Elf64_Shdr>(header_->e_shoff, header_->e_shnum);
    names_ = texts_of(section(SHT_DYNSYM));
}

ElfFile::~ElfFile() {
    if (!bytes_.empty()) ::munmap(const_cast<char*>(bytes_.data()), bytes_.size());
}

std::span<const Elf64_Phdr> ElfFile::segments() const {
    if (header_ == nullptr) return {};
    return array<Elf64_Phdr>(header_->e_phoff, header_->e_phnum);
}

const Elf64_Shdr* ElfFile::section(uint32_t type) const {
    for (const Elf64_Shdr& each : sections_) {
        if (each.sh_type == type) return &each;
    }
    return nullptr;
}

const Elf64_Shdr* ElfFile::texts_of(const Elf64_Shdr* section) const {
    if (section == nullptr || section->sh_link >= sections_.size()) return nullptr;
    return &sections_[section->sh_link];
}

std::string_view ElfFile::text(const Elf64_Shdr* texts, uint64_t offset) const {
    const std::span<const char> all = entries<char>(texts);
    if (offset >= all.size()) return {};
    const std::string_view rest(&all[offset], all.size() - offset);
    return rest.substr(0, rest.find('\0'));
}

std::string_view ElfFile::name_of(const Elf64_Sym& symbol) const {
    return text(names_, symbol.st_name);
}

const Elf64_Sym* ElfFile::exported(std::string_view name) const {
    for (const Elf64_Sym& symbol : symbols()) {
        if (symbol.st_shndx != SHN_UNDEF && name_of(symbol) == name) return &symbol;
    }
    return nullptr;
}

std::vector<std::string_view> ElfFile::imports() const {
    std::vector<std::string_view> names;
    for (const Elf64_Sym& symbol : symbols()) {
        if (symbol.st_shndx == SHN_UNDEF && symbol.st_name != 0) names.push_back(name_of(symbol));
    }
    return names;
}

std::string_view ElfFile::function_at(uint64_t address) const {
    for (const Elf64_Shdr* table : {section(SHT_SYMTAB), section(SHT_DYNSYM)}) {
        for (const Elf64_Sym& symbol : entries<Elf64_Sym>(table)) {
            if (ELF64_ST_TYPE(symbol.st_info) != STT_FUNC) continue;
            if (address - symbol.st_value >= symbol.st_size) continue;
            return text(texts_of(table), symbol.st_name);
        }
    }
    return {};
}

}  // namespace wavetank
