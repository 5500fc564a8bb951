/* Starts Python in this process, and passes Wavetank's calls to exports.py.
 *
 * The interpreter is loaded at the first start of a server, and stays until the process ends. All
 * servers share it. CMakeLists.txt defines the paths, and CORRECTIONS: names of corrections.py. */
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <wavetank/system.h>

/* exports.py fills this in. A server is the address of its wt_state. */
static struct {
    void* (*create)(wt_host*, const char* corrections);
    void (*receive)(void*, uint32_t, const void*, size_t);
    void (*wake)(void*);
    void (*request)(void*, uint64_t, const void*, size_t);
    void (*order)(void*, uint64_t, int, uint32_t);
    void (*entry)(void*, uint64_t, wt_entry*);
    void (*destroy)(void*);
    void (*describe)(void*, const void*, size_t, char*, size_t);
} python;

static void* found(void* address) {
    if (address != NULL) return address;
    fprintf(stderr, "cannot load Python: %s\n", dlerror());
    abort();
}

static void start_python(void) {
    /* Python's extension modules need its symbols to be global. */
    void* library = found(dlopen(PYTHON_LIBRARY, RTLD_NOW | RTLD_GLOBAL));
    void (*set_program)(const wchar_t*);
    void (*initialize)(int handles_signals);
    int (*run)(const char*);
    char address[64];
    *(void**)&set_program = found(dlsym(library, "Py_SetProgramName"));
    *(void**)&initialize = found(dlsym(library, "Py_InitializeEx"));
    *(void**)&run = found(dlsym(library, "PyRun_SimpleString"));
    /* Neither the environment nor another Python in PATH may change a run. */
    *(int*)found(dlsym(library, "Py_IsolatedFlag")) = 1;
    *(int*)found(dlsym(library, "Py_NoSiteFlag")) = 1;
    set_program(L"" PYTHON_PROGRAM);
    initialize(0);
    snprintf(address, sizeof address, "exports.fill(%ju)", (uintmax_t)(uintptr_t)&python);
    if (run("import sys\n"
            "sys.path += [r'''" ADAPTER_FOLDER "''', r'''" PYSYNCOBJ_FOLDER "''']\n"
            "import exports") != 0 ||
        run(address) != 0) {
        abort();
    }
}

void* wavetank_create(wt_host* host) {
    if (python.create == NULL) start_python();
    return python.create(host, CORRECTIONS);
}
void wavetank_receive(void* server, uint32_t from, wt_bytes message) {
    python.receive(server, from, message.data, message.size);
}
void wavetank_wake(void* server) {
    python.wake(server);
}
/* Questions go through the log, because PySyncObj does not promise that local reads are fresh. */
void wavetank_request(void* server, uint64_t request, wt_bytes command, int is_question) {
    (void)is_question;
    python.request(server, request, command.data, command.size);
}
void wavetank_order(void* server, uint64_t request, int order, uint32_t who) {
    python.order(server, request, order, who);
}
int wavetank_unsupported_orders(void) {
    return WT_NO_OLD_IDS | WT_NO_TRANSFERS | WT_NO_LEADER_REMOVAL;
}
void wavetank_look(void* server, wt_state* state) {
    *state = *(const wt_state*)server;
}
void wavetank_entry(void* server, uint64_t index, wt_entry* entry) {
    python.entry(server, index, entry);
}
void wavetank_describe(void* server, wt_bytes message, char* text, size_t size) {
    python.describe(server, message.data, message.size, text, size);
}
void wavetank_destroy(void* server) {
    python.destroy(server);
}
