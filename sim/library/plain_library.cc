// The C library is shared, so what a copy has registered there is removed after its run.
#include "sim/library/plain_library.h"

#include <dlfcn.h>
#include <pthread.h>
#include <sys/single_threaded.h>

#include <algorithm>
#include <cstdlib>
#include <exception>
#include <filesystem>
#include <mutex>
#include <new>
#include <set>

#include "sim/library/library_libc.h"
#include "sim/loader/kept_copies.h"
#include "sim/loader/relocations.h"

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

// A library that calls dladdr may look for files beside itself, and a copy is in no folder.
bool can_be_copied(const std::string& path) {
    const ElfFile file(path);
    const auto is_obstacle = [](std::string_view name) {
        return name == "dlopen" || name == "dladdr" || name == "__asan_init" ||
               name == "__tsan_init";
    };
    return file.exported("crosscall2") == nullptr &&
           std::ranges::none_of(file.imports(), is_obstacle);
}

// A real thread of the library would crash when its code or its globals are gone.
Result<std::shared_ptr<void>> open_original(const std::string& file) {
    void* handle = ::dlopen(file.c_str(), RTLD_NOW | RTLD_LOCAL);
    if (handle == nullptr) return Error{::dlerror()};
    redirect_libc(handle);
    return std::shared_ptr<void>(handle, [](void* loaded) {
        if (!has_other_threads()) ::dlclose(loaded);
    });
}

void give_back(KeptCopy& kept) {
    if (has_other_threads()) return;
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

}  // namespace

bool has_other_threads() {
    if (__libc_single_threaded != 0) return false;
    std::error_code ignored;
    return std::distance(std::filesystem::directory_iterator("/proc/self/task", ignored), {}) > 1;
}

Result<std::shared_ptr<void>> open_plain_library(const std::string& file) {
    if (!can_be_copied(file)) return open_original(file);
    const Result<KeptCopy*> free =
        free_copy_of(file, replacement_in_copy, LibraryCopy::Threads::Real);
    if (!free.ok()) return open_original(file);  // which says what is wrong with the file
    KeptCopy& kept = *free.value();
    kept.in_use = true;
    ++copies_in_use;
    kept.copy->reset();
    kept.copy->construct();
    if (void* set = ::dlsym(kept.copy->handle(), "_ZSt13set_terminatePFvvE")) {
        terminate_of_copy = reinterpret_cast<std::terminate_handler (*)(std::terminate_handler)>(
            set)(terminate_in_either);
    }
    // Our handler tells the runner that a lack of memory is no failure of the library.
    if (void* set = ::dlsym(kept.copy->handle(), "_ZSt15set_new_handlerPFvvE")) {
        reinterpret_cast<std::new_handler (*)(std::new_handler)>(set)(std::get_new_handler());
    }
    return std::shared_ptr<void>(kept.copy->handle(), [&kept](void*) { give_back(kept); });
}

}  // namespace wavetank
