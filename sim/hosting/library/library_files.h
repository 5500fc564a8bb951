// The file functions of wt_host. Their files are in the first working folder of the server's Linux.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "sim/hosting/library/library_disk.h"
#include "sim/hosting/library/library_linux.h"
#include "sim/observe/host_watcher.h"

namespace wavetank {

class LibraryFiles {
 public:
    // Without `is_told_of_errors`, no call fails.
    LibraryFiles(const LibraryStart& start, LibraryDisk& disk, LibraryLinux& machine,
                 bool is_told_of_errors)
        : start_(start), disk_(disk), linux_(machine), is_told_of_errors_(is_told_of_errors) {}

    bool is_told_of_errors() const { return is_told_of_errors_; }

    // As wavetank_system.h says. With a null `to`, the file loses its name.
    int write(const char* name, uint64_t offset, std::string_view bytes);
    int truncate(const char* name, uint64_t size);
    std::size_t read(const char* name, uint64_t offset, void* to, std::size_t size);
    int rename(const char* from, const char* to);
    int64_t file_size(const char* name);
    int list_files(wt_bytes* names);

    // In all folders of the disk; see FileSearch.
    std::optional<FoundCopies> search(const WantedPair& wanted) const;

 private:
    bool refuses_write() { return is_told_of_errors_ && disk_.fails_write(); }
    bool refuses_read() { return is_told_of_errors_ && disk_.fails_read(); }
    InodeRef file_named(const char* name) const;
    void give_name(const FolderEntry& from, const char* to, const InodeRef& file);

    const LibraryStart& start_;
    LibraryDisk& disk_;
    LibraryLinux& linux_;
    const bool is_told_of_errors_;
    const InodeRef folder_ = linux_.first_working_folder();
    const Inode& root_ = *folder_->parent;
    std::string names_;  // returned by list_files
};

}  // namespace wavetank
