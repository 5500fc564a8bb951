// The C library is shared, so what a copy has registered there is removed after its run.
#include "sim/hosting/library/plain_library.h"

#include <dlfcn.h>
#include <fmt/format.h>
#include <pthread.h>
#include <sys/single_threaded.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <mutex>
#include <new>
#include <optional>
#include <set>

#include "core/base/text.h"
#include "sim/hosting/library/library_libc.h"
#include "sim/hosting/library/machine_calls.h"
#include "sim/hosting/linux/sim_linux.h"
#include "sim/hosting/loader/c_library_guard.h"
#include "sim/hosting/loader/kept_copies.h"
#include "sim/hosting/loader/relocations.h"
#include "sim/hosting/threads/linux_calls.h"
#include "sim/hosting/threads/thread_words.h"

namespace wavetank {
namespace {

// A process has only 1,024 keys, and few libraries delete theirs.
std::mutex keys_mutex;
std::set<pthread_key_t> keys_of_copies;
int copies_in_use = 0;

int create_key(pthread_key_t* key, void (*destructor)(void*)) {
    const std::lock_guard lock(keys_mutex);
    const int error = ::pthread_key_create(key, destructor);
    if (error == 0) keys_of_copies.insert(*key);
    return error;
}
int delete_key(pthread_key_t key) {
    const std::lock_guard lock(keys_mutex);
    keys_of_copies.erase(key);
    return ::pthread_key_delete(key);
}

// Of thread-local objects, because the thread outlives the run.
thread_local std::vector<std::pair<void (*)(void*), void*>> destructors_of_locals;
int destroy_after_run(void (*destructor)(void*), void* object) {
    destructors_of_locals.emplace_back(destructor, object);
    return 0;
}

// An exception is known to the C++ library of the function that it may not leave.
std::terminate_handler terminate_of_copy = nullptr;
[[noreturn]] void terminate_in_either() {
    if (!std::current_exception()) terminate_of_copy();
    std::terminate();
}

// A copy would bind the heap of the C library, although this program may have another one.
uintptr_t replacement_in_copy(std::string_view name) {
    for (const char* of_heap : {"malloc", "calloc", "realloc", "reallocarray", "free", "memalign",
                                "aligned_alloc", "posix_memalign", "malloc_usable_size"}) {
        if (name == of_heap) return address_of(::dlsym(RTLD_DEFAULT, of_heap));
    }
    if (name == "pthread_key_create") return address_of(create_key);
    if (name == "pthread_key_delete") return address_of(delete_key);
    if (name == "__cxa_thread_atexit_impl") return address_of(destroy_after_run);
    return libc_replacement(name);
}

uintptr_t replacement_in_sealed_copy(std::string_view name) {
    return linux_replacement(name, replacement_in_copy, /*has_threads=*/false);
}

uintptr_t replacement_in_sealed_original(std::string_view name) {
    return linux_replacement(name, libc_replacement, /*has_threads=*/false);
}

bool is_c_guarded = false;

uintptr_t replacement_in_go(std::string_view name) {
    if (const uintptr_t refusal = is_c_guarded ? 0 : refusal_of_machine(name)) return refusal;
    for (const char* starts : {"system", "popen", "fork", "vfork", "posix_spawn", "posix_spawnp"}) {
        if (name == starts) return address_of(+[] { end_as_not_simulated("starts a program"); });
    }
    return libc_replacement(name);
}

// This program has one thread, and makes no such call while a server runs.
void judge_call_of_cgo(long number, const char* path) {
    const std::string_view name = path == nullptr ? "" : path;
    const bool is_own = running_server() == 0 && ::gettid() == ::getpid();
    if (is_own || name == "/dev/null" || name == "/dev/stdout" || name == "/dev/stderr") return;
    end_as_unknown(fmt::format(
        "C code of a library in Go makes the system call {}{}. Wavetank simulates only the files "
        "and sockets of its Go code",
        name_of_system_call(number), name.empty() ? "" : " for '" + printable(name) + "'"));
}

bool has_sanitizer(const ElfFile& file) {
    return std::ranges::any_of(file.imports(), [](std::string_view name) {
        return name == "__asan_init" || name == "__tsan_init";
    });
}

// For constructors and destructors.
InsideServer outside_of_servers(bool is_sealed, bool traps_cycles = false) {
    return InsideServer(nullptr, {.process = is_sealed ? LinuxProcess::running : nullptr,
                                  .traps = is_sealed,
                                  .traps_cycles = is_sealed && traps_cycles});
}

// The loader would bind the calls of this other Protobuf to that of this program.
bool has_own_protobuf(const ElfFile& file) {
    const bool has_it = file.exported("_ZN6google8protobuf23ShutdownProtobufLibraryEv") != nullptr;
    bool is_symbolic = false;
    for (const Elf64_Dyn& entry : file.entries<Elf64_Dyn>(file.dynamic_section())) {
        is_symbolic |= entry.d_tag == DT_SYMBOLIC;
        if (entry.d_tag != DT_NEEDED) continue;
        const std::string_view name =
            file.text(file.texts_of(file.dynamic_section()), entry.d_un.d_val);
        if (name.starts_with("libprotobuf.") &&
            ::dlopen(std::string(name).c_str(), RTLD_NOW | RTLD_NOLOAD) == nullptr)
            return true;
    }
    return has_it && !is_symbolic;
}

// A real thread of the library would crash when its code or its globals are gone.
Result<PlainLibrary> open_original(const std::string& file, bool is_sealed,
                                   uintptr_t (*replacement)(std::string_view)) {
    if (has_own_protobuf(ElfFile(file))) {
        return Error{
            "it has its own Protobuf, and Go or a sanitizer; link that Protobuf statically, with "
            "-Wl,-Bsymbolic"};
    }
    replacement("");  // the first call installs the trap
    const InsideServer loading = outside_of_servers(is_sealed);
    void* handle = ::dlopen(file.c_str(), RTLD_NOW | RTLD_LOCAL);
    if (handle == nullptr) return Error{::dlerror()};
    redirect_libc(handle, replacement);
    const auto close = [is_sealed](void* loaded) {
        if (has_other_threads()) return;
        const InsideServer unloading = outside_of_servers(is_sealed);
        ::dlclose(loaded);
    };
    return PlainLibrary{{handle, close}, is_sealed};
}

void give_back(KeptCopy& kept) {
    if (has_other_threads()) return;
    const InsideServer unloading = outside_of_servers(true);
    while (!destructors_of_locals.empty()) {
        const auto [destructor, object] = destructors_of_locals.back();
        destructors_of_locals.pop_back();
        destructor(object);
    }
    kept.copy->destroy();
    kept.in_use = false;
    if (--copies_in_use > 0) return;
    while (!keys_of_copies.empty()) delete_key(*keys_of_copies.begin());
}

// Nothing if the library can be copied.
std::optional<Result<PlainLibrary>> open_without_copy(const std::string& file) {
    const ElfFile elf(file);
    if (elf.exported("crosscall2") != nullptr) {
        is_c_guarded = guard_c_library(judge_call_of_cgo);
        return open_original(file, false, replacement_in_go);
    }
    if (!has_sanitizer(elf)) return std::nullopt;
    if (::dlsym(RTLD_DEFAULT, "__sanitizer_print_stack_trace") == nullptr) {
        return Error{
            "its sanitizer must be loaded first; for gcc's, begin the command with LD_PRELOAD=$(cc "
            "-print-file-name=libasan.so)"};
    }
    return open_original(file, true, replacement_in_sealed_original);
}

}  // namespace

bool has_other_threads() {
    if (__libc_single_threaded != 0) return false;
    std::error_code ignored;
    return std::distance(std::filesystem::directory_iterator("/proc/self/task", ignored), {}) > 1;
}

Result<PlainLibrary> open_plain_library(const std::string& file) {
    if (kept_copy_of(file) == nullptr) {
        if (auto original = open_without_copy(file)) return *std::move(original);
    }
    const Result<KeptCopy*> free =
        free_copy_of(file, replacement_in_sealed_copy, LibraryCopy::Threads::Real);
    // The loader says what is wrong with the file.
    if (!free.ok()) return open_original(file, true, replacement_in_sealed_original);
    KeptCopy& kept = *free.value();
    kept.in_use = true;
    ++copies_in_use;
    kept.copy->reset();
    const InsideServer loading = outside_of_servers(true, kept.copy->may_read_cycles());
    kept.copy->construct();
    if (void* set = kept.copy->exported("_ZSt13set_terminatePFvvE")) {
        terminate_of_copy = reinterpret_cast<std::terminate_handler (*)(std::terminate_handler)>(
            set)(terminate_in_either);
    }
    // Our handler tells the runner that a lack of memory is no failure of the library.
    if (void* set = kept.copy->exported("_ZSt15set_new_handlerPFvvE")) {
        reinterpret_cast<std::new_handler (*)(std::new_handler)>(set)(std::get_new_handler());
    }
    return PlainLibrary{.handle = {&kept, [&kept](void*) { give_back(kept); }},
                        .may_read_cycles = kept.copy->may_read_cycles(),
                        .copy = kept.copy.get()};
}

}  // namespace wavetank
