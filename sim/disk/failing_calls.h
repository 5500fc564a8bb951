// Decides which calls of a disk fail: all of some kinds, or a single one.
#pragma once

#include <cstdint>

namespace wavetank {

struct DiskErrors {
    bool read = false;
    bool write = false;
    bool sync = false;
    // Above zero: the calls of these kinds are counted from 1, and only this one fails.
    uint64_t only_call = 0;
    // Above zero: names the fault. If it is set again, its calls are counted on.
    uint64_t fault = 0;
};

class FailingCalls {
 public:
    void set(const DiskErrors& errors) {
        errors_ = errors;
        if (errors.only_call == 0 || (errors.fault != 0 && errors.fault == counted_for_)) return;
        counted_for_ = errors.fault;
        calls_ = 0;
    }
    // Each of these counts a call, and returns true if it fails.
    bool read_fails() { return errors_.read && is_struck(); }
    bool write_fails() { return errors_.write && is_struck(); }
    bool sync_fails() { return errors_.sync && is_struck(); }
    // True if a later call may fail.
    bool armed() const {
        return (errors_.read || errors_.write || errors_.sync) &&
               (errors_.only_call == 0 || calls_ < errors_.only_call);
    }

 private:
    bool is_struck() { return errors_.only_call == 0 || ++calls_ == errors_.only_call; }

    DiskErrors errors_;
    uint64_t counted_for_ = 0;
    uint64_t calls_ = 0;
};

}  // namespace wavetank
