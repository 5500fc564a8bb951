// The function of an adapter that is being asked about its server. No real server makes that call,
// so a crash in it is no failure of the Raft.
#pragma once

#include <string>
#include <utility>

namespace wavetank {

class AdapterCall {
 public:
    // `function` is its exported name; null: the server's own code runs.
    explicit AdapterCall(const char* function) : before_(std::exchange(present_, function)) {}
    ~AdapterCall() { present_ = before_; }
    AdapterCall(const AdapterCall&) = delete;
    AdapterCall& operator=(const AdapterCall&) = delete;

    // The process ends. During such a call, or after a refusal, this prints the line that makes the
    // run UNKNOWN. It may be called in a signal handler.
    static void on_crash();

    // Empty, or a clause about the first feature that the simulated Linux has refused in this run.
    // The Raft may work where it has that feature, so no failure of the run counts.
    static inline std::string refusal;

 private:
    static inline const char* present_ = nullptr;
    const char* const before_;
};

}  // namespace wavetank
