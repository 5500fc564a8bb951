// Decides which calls of a disk fail: all of some kinds, or a single one, for each of its faults.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <vector>

namespace wavetank {

struct DiskErrors {
    bool read = false;
    bool write = false;
    bool sync = false;
    // Above zero: the calls of these kinds are counted from 1, and only this one fails.
    uint64_t only_call = 0;
    // Above zero: names the fault. It then acts beside the other faults, and if it is set again,
    // its calls are counted on. Set without any kind, it is forgotten. Errors without a name
    // replace all others.
    uint64_t fault = 0;
    bool open = false;  // these two need the files of our own storage
    bool remove = false;

    bool any() const { return read || write || sync || open || remove; }
};

class FailingCalls {
 public:
    void set(const DiskErrors& errors) {
        std::erase_if(faults_, [&](const DiskErrors& other) {
            return errors.fault == 0 || other.fault == errors.fault;
        });
        if (errors.any()) faults_.push_back(errors);
        if (errors.fault == 0 || !errors.any()) calls_.erase(errors.fault);
    }
    // Each of these counts a call, and returns true if it fails.
    bool read_fails() { return fails(&DiskErrors::read); }
    bool write_fails() { return fails(&DiskErrors::write); }
    bool sync_fails() { return fails(&DiskErrors::sync); }
    bool open_fails() { return fails(&DiskErrors::open); }
    bool remove_fails() { return fails(&DiskErrors::remove); }
    // True if a later call may fail.
    bool armed() const {
        return std::ranges::any_of(faults_, [&](const DiskErrors& each) {
            const auto calls = calls_.find(each.fault);
            return calls == calls_.end() || calls->second < each.only_call;
        });
    }

 private:
    bool fails(bool DiskErrors::*kind) {
        bool any = false;
        for (const DiskErrors& each : faults_)
            any |= each.*kind && (each.only_call == 0 || ++calls_[each.fault] == each.only_call);
        return any;
    }

    std::vector<DiskErrors> faults_;
    std::map<uint64_t, uint64_t> calls_;  // by the names of faults with `only_call`
};

}  // namespace wavetank
