// Files that a server maps into memory for reading, as Bolt does. Such a file has a copy in Linux's memory, which gets
// each change, and the server maps that copy. So a write to the mapping, or a read behind the file's end, faults as it
// really would. A write through a mapping would bypass the simulated disk, so the copy is mapped as read-only.
package wavetank

/*
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <unistd.h>

static long map_read_only(int file, size_t address, size_t size, int protection, int flags, long offset) {
    char path[32];
    snprintf(path, sizeof path, "/proc/self/fd/%d", file);
    int reader = open(path, O_RDONLY);
    if (reader < 0) return -EMFILE;
    void* memory = mmap((void*)address, size, protection, flags, reader, offset);
    long result = memory == MAP_FAILED ? -errno : (long)memory;
    close(reader);
    return result;
}
static int protect(size_t address, size_t size, int protection) {
    return mprotect((void*)address, size, protection) == 0 ? 0 : -errno;
}
static int new_memory_file(void) { return memfd_create("wavetank", MFD_CLOEXEC); }
*/
import "C"

import "syscall"

const writableMapping, noRoomForMapping = "maps a file into memory for writing (mmap)",
	"maps a file into memory (mmap), and this machine has no memory or descriptor left for it"

type mappedFile struct {
	descriptor C.int
	process    C.pid_t // that has made it
}

func (f *file) mapIntoMemory(c *systemCall) int {
	n := f.inode
	switch {
	case f.flags&syscall.O_ACCMODE == syscall.O_WRONLY:
		return failure(syscall.EACCES)
	case n.children != nil:
		return failure(syscall.ENODEV)
	case c.args[2]&syscall.PROT_WRITE != 0:
		notSimulated(writableMapping)
	case n.mapped == nil:
		n.mapped = &mappedFile{C.new_memory_file(), C.getpid()}
		f.folders.host.machine.mappedFiles = append(f.folders.host.machine.mappedFiles, n.mapped)
		n.mapped.resize(n.size)
		for number, block := range n.blocks {
			n.mapped.write(number*blockBytes, block)
		}
	}
	result := int(C.map_read_only(n.mapped.descriptor, C.size_t(c.args[0]), C.size_t(c.args[1]), C.int(c.args[2]),
		C.int(c.args[3]), C.long(c.args[5])))
	if result == failure(syscall.ENOMEM) || result == failure(syscall.EMFILE) {
		notSimulated(noRoomForMapping)
	}
	return result
}

func protectMemory(c *systemCall) int {
	result := int(C.protect(C.size_t(c.args[0]), C.size_t(c.args[1]), C.int(c.args[2])))
	if result == failure(syscall.EACCES) {
		notSimulated(writableMapping)
	}
	return result
}

func (m *mappedFile) write(place int64, data []byte) {
	if m != nil && int(C.pwrite(m.descriptor, pointer(data), C.size_t(len(data)), C.off_t(place))) != len(data) {
		notSimulated(noRoomForMapping)
	}
}

func (m *mappedFile) resize(size int64) {
	if m != nil && C.ftruncate(m.descriptor, C.off_t(size)) != 0 {
		notSimulated(noRoomForMapping)
	}
}

// After a crash. The addresses stay reserved, because a finalizer may still unmap them. Wavetank tries out the end of
// a stopped server in a child process, which shares the copies with its parent.
func (m *machine) freeMappedFiles() {
	for _, each := range m.mappedFiles {
		if each.process == C.getpid() {
			each.resize(0)
		}
		C.close(each.descriptor)
	}
}
