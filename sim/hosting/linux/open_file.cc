#include "sim/hosting/linux/open_file.h"

#include <sys/syscall.h>

#include "sim/hosting/linux/epoll.h"
#include "sim/hosting/linux/file_locks.h"

namespace wavetank {

OpenFile::~OpenFile() {
    while (!watches.empty()) watches.back()->epoll->remove(*watches.back());
    if (locks != nullptr) locks->on_last_close(*this);
}

long OpenFile::control(SystemCall& call) {
    switch (call.number) {
        case SYS_lseek:
        case SYS_fallocate:
        case SYS_fadvise64:
        case SYS_sync_file_range:
            return -ESPIPE;
        case SYS_fsync:
        case SYS_readahead:
        case SYS_ftruncate:
        case SYS_epoll_ctl:
        case SYS_epoll_pwait:
        case SYS_timerfd_settime:
        case SYS_timerfd_gettime:
            return -EINVAL;
        case SYS_getdents64:
            return -ENOTDIR;
        default:
            return call.not_simulated();
    }
}

struct stat OpenFile::status() const {
    struct stat status {};
    status.st_mode = (is_socket() ? S_IFSOCK : 0) | S_IRUSR | S_IWUSR;
    status.st_nlink = 1;
    status.st_uid = status.st_gid = kSimulatedUser;
    status.st_blksize = 4096;
    return status;
}

void OpenFile::notify(uint32_t events) {
    for (EpollWatch* watch : watches) {
        if ((watch->events & with_synonyms(events)) != 0) watch->epoll->queue(*watch);
    }
    host_.wake(this);
    host_.wake(&host_);
}

}  // namespace wavetank
