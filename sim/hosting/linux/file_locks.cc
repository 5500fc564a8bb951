#include "sim/hosting/linux/file_locks.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/syscall.h>

#include "core/base/check.h"

namespace wavetank {
namespace {

constexpr int kStepsOfDeadlockMax = 10;  // as in Linux

// Where the range of a lock begins to count. Negative if `whence` is wrong.
int64_t origin_in(OpenFile& file, int whence) {
    SystemCall tell{SYS_lseek, {0, 0, SEEK_CUR}};
    if (whence == SEEK_CUR) return std::max(file.control(tell), 0L);
    return whence == SEEK_END ? file.status().st_size : whence == SEEK_SET ? 0 : -1;
}

}  // namespace

const FileLocks::Lock* FileLocks::obstacle_to(const Lock& wanted) const {
    const auto found =
        std::ranges::find_if(held_, [&](const Lock& held) { return held.excludes(wanted); });
    return found == held_.end() ? nullptr : &*found;
}

// True if `wanted` waits for a lock of `owner`, perhaps through other processes that wait.
bool FileLocks::waits_for(const Owner& owner, const Lock& wanted, int steps_left) const {
    for (const Lock& held : held_) {
        if (steps_left == 0 || !held.excludes(wanted)) continue;
        if (held.owner == owner) return true;
        for (const auto& [call, next] : waits_) {
            if (next.owner == held.owner && waits_for(owner, next, steps_left - 1)) return true;
        }
    }
    return false;
}

void FileLocks::lock(Lock wanted) {
    CHECK(wanted.begin < wanted.end);
    CHECK(obstacle_to(wanted) == nullptr);
    unlock(wanted);
    std::erase_if(held_, [&](const Lock& held) {
        const bool joins = held.is_beside(wanted) && held.owner == wanted.owner &&
                           held.is_exclusive == wanted.is_exclusive &&
                           (held.end == wanted.begin || held.begin == wanted.end);
        if (joins) wanted.begin = std::min(wanted.begin, held.begin);
        if (joins) wanted.end = std::max(wanted.end, held.end);
        return joins;
    });
    held_.push_back(wanted);
}

void FileLocks::unlock(const Lock& range) {
    const auto is_meant = [&](const Lock& held) {
        return held.is_beside(range) && held.owner == range.owner;
    };
    if (std::ranges::none_of(held_, is_meant)) return;
    for (const Lock& held : std::exchange(held_, {})) {
        Lock before = held;
        Lock after = held;
        if (is_meant(held)) before.end = std::min(held.end, range.begin);
        after.begin = is_meant(held) ? std::max(held.begin, range.end) : held.end;
        for (const Lock& rest : {before, after}) {
            if (rest.begin < rest.end) held_.push_back(rest);
        }
    }
    host_.wake(range.subject);
}

void FileLocks::on_close(uint32_t process, const OpenFile& file) {
    unlock({file.identity(), {.process = process}});
}

// The file is being destroyed, so it can no longer tell its identity.
void FileLocks::on_last_close(const OpenFile& file) {
    for (const Lock& held : std::vector(held_)) {
        if (held.owner.file == &file) unlock(held);
    }
}

// Linux gives up the old lock before it tries the new one.
long FileLocks::by_flock(SystemCall& call, OpenFile& file) {
    const int mode = call.integer(1) & ~LOCK_NB;
    if (mode != LOCK_SH && mode != LOCK_EX && mode != LOCK_UN) return -EINVAL;
    const Lock wanted{file.identity(), {.file = &file}, true, mode == LOCK_EX};
    if (!call.has_waited) unlock(wanted);
    if (mode == LOCK_UN) return 0;
    if (obstacle_to(wanted) != nullptr)
        return mode == call.integer(1) ? call.wait_for(wanted.subject) : -EWOULDBLOCK;
    file.locks = this;
    lock(wanted);
    return 0;
}

long FileLocks::by_fcntl(SystemCall& call, OpenFile& file) {
    const int command = call.integer(1);
    const bool is_of_process = command == F_GETLK || command == F_SETLK || command == F_SETLKW;
    const bool only_asks = command == F_GETLK || command == F_OFD_GETLK;
    auto& asked = *call.pointer<struct flock>(2);
    const bool unlocks = asked.l_type == F_UNLCK && !only_asks;
    const int64_t origin = origin_in(file, asked.l_whence);
    if (origin < 0 || (asked.l_type != F_RDLCK && asked.l_type != F_WRLCK && !unlocks))
        return -EINVAL;
    if (asked.l_start > INT64_MAX - origin) return -EOVERFLOW;
    const int64_t at = origin + asked.l_start;
    if (at < 0 || asked.l_len < -at) return -EINVAL;
    if (at == INT64_MAX || asked.l_len - 1 > INT64_MAX - at) return -EOVERFLOW;
    const int64_t until = asked.l_len == 0 ? INT64_MAX : at + std::min(asked.l_len, INT64_MAX - at);
    const Lock wanted{
        .subject = file.identity(),
        .owner = is_of_process ? Owner{.process = call.process} : Owner{.file = &file},
        .is_exclusive = asked.l_type == F_WRLCK,
        .begin = std::min(at, until),
        .end = std::max(at, until)};
    if (unlocks) return unlock(wanted), 0;
    const Lock* obstacle = obstacle_to(wanted);
    if (only_asks) {
        asked.l_type = F_UNLCK;
        if (obstacle == nullptr) return 0;
        asked = {static_cast<short>(obstacle->is_exclusive ? F_WRLCK : F_RDLCK), SEEK_SET,
                 obstacle->begin, obstacle->end == INT64_MAX ? 0 : obstacle->end - obstacle->begin,
                 obstacle->owner.file != nullptr ? -1 : static_cast<int>(obstacle->owner.process)};
        return 0;
    }
    if ((file.flags & O_ACCMODE) == (wanted.is_exclusive ? O_RDONLY : O_WRONLY)) return -EBADF;
    if (obstacle == nullptr) {
        if (!is_of_process) file.locks = this;
        return lock(wanted), 0;
    }
    if (command == F_SETLK || command == F_OFD_SETLK) return -EAGAIN;
    if (is_of_process && waits_for(wanted.owner, wanted, kStepsOfDeadlockMax)) return -EDEADLK;
    if (is_of_process) waits_.insert_or_assign(&call, wanted);
    return call.wait_for(wanted.subject);
}

}  // namespace wavetank
