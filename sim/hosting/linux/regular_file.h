// An open file or folder of a server's file system.
#pragma once

#include <utility>

#include "sim/hosting/linux/file_system.h"
#include "sim/hosting/linux/open_file.h"

namespace wavetank {

class RegularFile final : public OpenFile {
 public:
    RegularFile(LinuxHost& host, int open_flags, FileSystem& files, InodeRef inode)
        : OpenFile(host, open_flags), files_(files), inode_(std::move(inode)) {}

    long read(std::span<char> to, Transfer how) override;
    // The caller syncs a file with O_DSYNC.
    long write(std::string_view bytes, Transfer how) override;
    long control(SystemCall& call) override;
    long unread() const override { return inode_->is_folder() ? -ENOTTY : size() - position_; }
    struct stat status() const override {
        return files_.status_of(*inode_);
    }
    const void* identity() const override { return inode_.get(); }
    bool has_positions() const override { return true; }
    // Begins a sync of this many bytes at the end of the last write, and returns its number.
    uint64_t sync_last_write(uint64_t bytes) {
        return files_.begin_sync_of({{inode_, written_end_ - bytes, written_end_}});
    }
    const InodeRef& inode() const { return inode_; }

 private:
    int64_t size() const { return static_cast<int64_t>(inode_->data.seen.size()); }
    bool is_misaligned(int64_t offset, std::size_t bytes) const;
    long seek(int64_t offset, int from);
    long allocate(SystemCall& call);
    long list(std::span<char> to);

    FileSystem& files_;
    const InodeRef inode_;
    int64_t position_ = 0;  // in a folder: the rank of the last name that was listed
    uint64_t written_end_ = 0;
};

}  // namespace wavetank
