// Nothing that a server does after wt_stop may fail a run. But its code goes on with data that no
// real server would see, and may crash or hang. To jump out of that code is not always safe either:
// it may hold a lock that the other servers need. So the process forks, and the child tries the
// rest of the call first. Only if the child crashes or hangs does the parent leave the call by
// longjmp.
//
// A fork costs as much as a fifth of a run, and few libraries need it. So a run that is made again
// if its process dies does without.
#pragma once

#include <csetjmp>
#include <functional>

#include "sim/hosting/host_process.h"

namespace wavetank {

class ForkAtStop {
 public:
    // Of the present run; null: each stop forks.
    static inline StopsOfRun* stops = nullptr;

    // Makes a call into the library. Returns false if it was left by longjmp. The child
    // also tries `destroy`.
    bool call(const std::function<void()>& what, const std::function<void()>& destroy);
    // For wt_stop. Returns if that does no harm.
    void on_stop();
    // Leaves the call, for a server that ends its process. Requires that one is made.
    [[noreturn]] void leave();

 private:
    void end_call();

    std::jmp_buf exit_ = {};
    bool in_call_ = false;
    bool is_child_ = false;
    bool has_alarms_ = false;
    bool a_child_has_hung_ = false;  // to wait for that at each stop would take too long
};

}  // namespace wavetank
