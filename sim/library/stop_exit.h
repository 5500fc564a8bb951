// Nothing that a server does after wt_stop may fail a run. But its code goes on with data that no
// real server would see, and may crash or hang. To jump out of that code is not always safe either:
// it may hold a lock that the other servers need. So a copy of the process tries the rest of the
// call first, and only if that does not come back, the call is left by a jump.
#pragma once

#include <csetjmp>
#include <functional>

namespace wavetank {

class StopExit {
 public:
    // Makes a call into the library. Returns false if it was left by a jump. The copy of the
    // process also tries `destroy`.
    bool call(const std::function<void()>& what, const std::function<void()>& destroy);
    // For wt_stop. Returns if that does no harm.
    void on_stop();

 private:
    std::jmp_buf exit_ = {};
    bool in_call_ = false;
    bool is_copy_ = false;
    bool a_copy_has_hung_ = false;  // to wait for that at each stop would take too long
};

}  // namespace wavetank
