#include "sim/hosting/sealed/program_image.h"

#include <elf.h>
#include <fmt/format.h>
#include <sys/mman.h>

#include <cerrno>
#include <cstring>
#include <optional>

#include "core/base/hash.h"
#include "sim/hosting/linux/system_call.h"

namespace wavetank::sealed {
namespace {

std::string bytes_of_file(const OwnedDescriptor& file, uint64_t offset, std::size_t size) {
    std::string bytes(size, '\0');
    const ssize_t count = ::pread(file.number(), bytes.data(), size, static_cast<off_t>(offset));
    bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(count, 0)));
    return bytes;
}

std::string without_blanks(std::string_view text) {
    const std::size_t begin = text.find_first_not_of(" \t");
    if (begin == text.npos) return "";
    return std::string(text.substr(begin, text.find_last_not_of(" \t") + 1 - begin));
}

class ImageLoader {
 public:
    ImageLoader(RealFiles& files, ProgramCommand command)
        : files_(files), command_(std::move(command)) {}

    std::variant<ProgramImage, LoadFailure> load() {
        if (!open_behind_scripts()) return failure_;
        image_.path = opened_path_;
        image_.name = command_.path.substr(command_.path.rfind('/') + 1);
        image_.words = command_.words;
        const std::optional<Elf> program = add_segments(kProgramAt);
        if (!program) return failure_;
        std::optional<Elf> linker = Elf{.entry = program->entry};
        if (!program->linker.empty())
            linker = open(program->linker) ? add_segments(kInterpreterAt) : std::nullopt;
        if (!linker) return failure_;
        image_.entry = linker->entry;
        lay_out_stack(*program, linker->base);
        if (image_.stack.size() > kStackBytes / 4)
            return LoadFailure{-E2BIG, "its arguments are too long"};
        return std::move(image_);
    }

 private:
    struct Elf {
        uint64_t base = 0;
        uint64_t entry = 0;
        uint64_t headers = 0;
        uint64_t header_count = 0;
        std::string linker = {};
    };

    bool fail(long error, std::string_view path, std::string_view why) {
        failure_ = {error, fmt::format("{} {}", path, why)};
        return false;
    }

    // Appends it to the files of the image.
    bool open(const std::string& path) {
        const RealFiles::Found found =
            files_.find(path.starts_with('/') ? path : command_.working_folder + "/" + path, true,
                        command_.caller, command_.target_of);
        if (found.is_hidden()) return fail(kCallNotSimulated, found.path, found.words_of_hidden());
        if (found.node == nullptr || found.error != 0) {
            if (files_.is_withheld(found.path))
                return fail(kCallNotSimulated, found.path, "is outside the readable folders");
            if (found.node != nullptr) return fail(found.error, path, "does not exist");
            if (!command_.copy_simulated)
                return fail(kCallNotSimulated, found.path, "is no file of a readable folder");
            opened_path_ = found.path;
            opened_node_ = nullptr;
            const long error = command_.copy_simulated(found.path, image_.files.emplace_back());
            return error == 0 || fail(error, path, "cannot be read");
        }
        if (!found.node->is(S_IFREG) || (found.node->status.st_mode & S_IXUSR) == 0)
            return fail(-EACCES, path, "is not executable");
        opened_path_ = found.path;
        opened_node_ = found.node;
        image_.files.push_back(files_.open(*found.node));
        return image_.files.back().number() >= 0 || fail(kCallNotSimulated, path, "cannot be read");
    }

    bool open_behind_scripts() {
        constexpr int kScriptsMax = 5;
        constexpr std::size_t kLineBytesMax = 256;
        std::string path = command_.path;
        for (int depth = 0; depth <= kScriptsMax; ++depth) {
            if (!open(path)) return false;
            const std::string head = bytes_of_file(image_.files.back(), 0, kLineBytesMax);
            if (!head.starts_with("#!")) return true;
            const std::string line = without_blanks(head.substr(0, head.find('\n')).substr(2));
            if (line.ends_with('\r'))
                return fail(-ENOENT, path, "has Windows line endings (CRLF); save it with LF");
            const std::size_t gap = std::min(line.find_first_of(" \t"), line.size());
            std::vector<std::string>& words = command_.words;
            words.resize(std::max<std::size_t>(words.size(), 1));
            words[0] = path;
            if (gap < line.size()) words.insert(words.begin(), without_blanks(line.substr(gap)));
            path = line.substr(0, gap);
            words.insert(words.begin(), path);
        }
        return fail(-ELOOP, command_.path, "leads through too many scripts");
    }

    // Of the file that was opened last.
    std::optional<Elf> add_segments(uint64_t base) {
        const OwnedDescriptor& file = image_.files.back();
        Elf64_Ehdr head{};
        bytes_of_file(file, 0, sizeof head).copy(reinterpret_cast<char*>(&head), sizeof head);
        if (std::memcmp(head.e_ident, ELFMAG, SELFMAG) != 0) {
            fail(-ENOEXEC, opened_path_, "is neither an executable nor a script with a #! line");
            return std::nullopt;
        }
        std::vector<Elf64_Phdr> parts(head.e_phnum);
        const std::size_t size = parts.size() * sizeof(Elf64_Phdr);
        bytes_of_file(file, head.e_phoff, size).copy(reinterpret_cast<char*>(parts.data()), size);
        if (head.e_type == ET_EXEC) base = 0;
        for (const Elf64_Phdr& part : parts) {
            if (part.p_type == PT_LOAD && part.p_align > 0) base -= base % part.p_align;
        }
        Elf elf{base, base + head.e_entry, 0, head.e_phnum};
        for (const Elf64_Phdr& part : parts) {
            if (part.p_type == PT_INTERP) {
                const std::string page = bytes_of_file(file, part.p_offset, kPageBytes);
                elf.linker = page.substr(0, page.find('\0'));
            }
            if (part.p_type != PT_LOAD) continue;
            if (part.p_offset <= head.e_phoff && head.e_phoff < part.p_offset + part.p_filesz)
                elf.headers = base + part.p_vaddr + head.e_phoff - part.p_offset;
            const int protection = ((part.p_flags & PF_R) != 0 ? PROT_READ : 0) |
                                   ((part.p_flags & PF_W) != 0 ? PROT_WRITE : 0) |
                                   ((part.p_flags & PF_X) != 0 ? PROT_EXEC : 0);
            image_.segments.push_back(
                {{base + part.p_vaddr, part.p_offset, part.p_filesz, part.p_memsz, protection},
                 file.number(),
                 opened_node_ != nullptr ? RealFiles::random_instructions_in(*opened_node_)
                                         : RandomInstructions{}});
        }
        if (head.e_ident[EI_CLASS] == ELFCLASS64 && head.e_machine == EM_X86_64 &&
            elf.headers != 0 &&
            image_.segments.size() <= std::extent_v<decltype(Start::segments)>) {
            return elf;
        }
        fail(kCallNotSimulated, opened_path_, "is no usual executable for x86-64");
        return std::nullopt;
    }

    // As the System V ABI for x86-64 has it, in "Initial Stack and Register State".
    void lay_out_stack(const Elf& program, uint64_t linker_base) {
        std::string& stack = image_.stack;
        const auto push = [&](const void* bytes, std::size_t size) {
            stack.insert(0, static_cast<const char*>(bytes), size);
            return kStackEnd - stack.size();
        };
        const auto push_text = [&](const std::string& text) {
            return push(text.c_str(), text.size() + 1);
        };
        stack.assign(sizeof(uint64_t), '\0');
        const uint64_t path = push_text(command_.path);
        std::vector<uint64_t> words;
        for (const std::vector<std::string>* list : {&command_.environment, &command_.words}) {
            words.insert(words.begin(), 0);
            for (auto text = list->rbegin(); text != list->rend(); ++text)
                words.insert(words.begin(), push_text(*text));
        }
        words.insert(words.begin(), command_.words.size());
        const uint64_t platform = push_text("x86_64");
        const uint64_t chance[] = {mix(command_.seed, 1), mix(command_.seed, 2)};
        const uint64_t chance_at = push(chance, sizeof chance);
        // clang-format off
        words.insert(words.end(), {
            AT_SYSINFO_EHDR, kVdsoAt, AT_MINSIGSTKSZ, 8192, AT_PAGESZ, kPageBytes, AT_CLKTCK, 100,
            AT_PHDR, program.headers, AT_PHENT, sizeof(Elf64_Phdr), AT_PHNUM, program.header_count,
            AT_BASE, linker_base, AT_FLAGS, 0, AT_ENTRY, program.entry, AT_UID, kSimulatedUser,
            AT_EUID, kSimulatedUser, AT_GID, kSimulatedUser, AT_EGID, kSimulatedUser, AT_SECURE, 0,
            AT_RANDOM, chance_at, AT_EXECFN, path, AT_PLATFORM, platform, AT_NULL, 0});
        // clang-format on
        const std::size_t size = words.size() * sizeof(uint64_t);
        stack.insert(0, 16 - (stack.size() + size) % 16, '\0');
        push(words.data(), size);
    }

    RealFiles& files_;
    ProgramCommand command_;
    ProgramImage image_;
    std::string opened_path_;
    const RealFiles::Node* opened_node_ = nullptr;  // null for a simulated file
    LoadFailure failure_{};
};

}  // namespace

std::variant<ProgramImage, LoadFailure> load_image(RealFiles& files, ProgramCommand command) {
    return ImageLoader(files, std::move(command)).load();
}

}  // namespace wavetank::sealed
