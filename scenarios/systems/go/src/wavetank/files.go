// The calls that name a file by its path. Most go to the simulated Linux, but a server may read some real files.
package wavetank

import (
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	_ "unsafe" // for go:linkname
)

const atWorkingFolder = -100 // AT_FDCWD

// A server may read these, for time zones and certificates.
func isOfMachine(path string) bool {
	if strings.HasPrefix(path, "/dev/shm/") || path == "/dev/random" || path == "/dev/urandom" {
		return false
	}
	for _, folder := range [...]string{"/etc/", "/usr/", "/dev/", runtime.GOROOT() + "/lib/"} {
		if strings.HasPrefix(path, folder) {
			return true
		}
	}
	return false
}

// The second result is false for a call without a path.
func (h *Host) carryOutForPath(c *systemCall) (int, bool) {
	var folders []int // the arguments that are descriptors of folders. A path follows each
	switch c.number {
	case syscall.SYS_GETCWD:
		return h.perform(c), true
	case syscall.SYS_SYNC:
		h.wait()
		directory.hasSynced = true
		return h.perform(c), true
	case syscall.SYS_TRUNCATE, syscall.SYS_STATFS, syscall.SYS_CHDIR:
	case syscall.SYS_OPENAT, syscall.SYS_NEWFSTATAT, sysStatx, syscall.SYS_MKDIRAT, syscall.SYS_UNLINKAT, syscall.SYS_FACCESSAT,
		sysFaccessat2, syscall.SYS_READLINKAT, syscall.SYS_FCHMODAT, sysFchmodat2, syscall.SYS_FCHOWNAT, syscall.SYS_UTIMENSAT:
		folders = []int{0}
	case syscall.SYS_RENAMEAT, sysRenameat2, syscall.SYS_LINKAT:
		folders = []int{0, 2}
	case syscall.SYS_SYMLINKAT:
		folders = []int{1}
	default:
		return 0, false
	}
	pathAt := 0
	if folders != nil {
		pathAt = folders[0] + 1
	}
	path := filepath.Clean(c.text(pathAt))
	if h.isForRealFile(c, path) {
		return isReal, true
	}
	// Go reads some files of the kernel only in the first run of a process, so they need no turn.
	isOfKernel := c.onlyReadsPath() && (strings.HasPrefix(path+"/", "/proc/") || strings.HasPrefix(path+"/", "/sys/") ||
		pathAt == 1 && isSimulated(c.args[0]) && h.descriptor(c.args[0]).isOfKernel) && !leavesKernel(path)
	if !isOfKernel {
		h.waitUnlessEntry(c.onlyReadsPath())
	}
	// Each start has a new id, which the simulated Linux does not know.
	if own := "/proc/" + strconv.Itoa(h.machine.pid); strings.HasPrefix(path+"/", own+"/") {
		name := []byte("/proc/self" + path[len(own):] + "\x00")
		h.machine.ownPath, c.args[pathAt] = name, uintptr(pointer(name))
	}
	for _, i := range folders {
		if isSimulated(c.args[i]) {
			c.args[i] = h.descriptor(c.args[i]).number
		} else if int32(c.args[i]) != atWorkingFolder {
			c.isNotSimulated()
		}
	}
	if c.number == sysFchmodat2 {
		c.number = syscall.SYS_FCHMODAT
	}
	result := h.perform(c)
	if result == failure(syscall.ENOENT) && c.number == syscall.SYS_OPENAT {
		doubtUnwritten(path)
	}
	if c.number != syscall.SYS_OPENAT {
		return result, true
	}
	directory.hasSynced = directory.hasSynced || c.integer(2)&syscall.O_DSYNC != 0 // a part of O_SYNC
	return h.machine.open(result, descriptor{kind: kind{isOfKernel: isOfKernel}}), true
}

// True if the path may follow a link of /proc to an ordinary file.
func leavesKernel(path string) bool {
	return strings.Contains(path, "/root") || strings.Contains(path, "/cwd") || strings.Contains(path, "/fd/")
}

// See overlay/added/syscall/virtual_library.go.in.
//
//go:linkname virtualUnwritten syscall.virtualUnwritten
var virtualUnwritten []string

// Each real server would run the init functions itself, and find what they have made.
func doubtUnwritten(path string) {
	for _, made := range virtualUnwritten {
		if made = filepath.Clean(made); path == made || filepath.Dir(path) == made {
			Doubt(Check{"the files of init functions", caller() + " misses " + strconv.Quote(made) +
				", which an init function has made. No server's disk has it, so make it in wavetank.Start"})
		}
	}
}

func (c *systemCall) onlyReadsPath() bool {
	switch c.number {
	case syscall.SYS_NEWFSTATAT, sysStatx, syscall.SYS_READLINKAT, syscall.SYS_STATFS, syscall.SYS_FACCESSAT, sysFaccessat2:
		return true
	}
	return c.number == syscall.SYS_OPENAT && c.integer(2)&(syscall.O_ACCMODE|syscall.O_CREAT|syscall.O_TRUNC) == 0
}

// Ends the run if the call could change a real file.
func (h *Host) isForRealFile(c *systemCall, path string) bool {
	isInRealFolder := c.number == syscall.SYS_NEWFSTATAT && c.integer(0) >= 0 && !isSimulated(c.args[0]) &&
		!strings.Contains(path, "/") // as in File.Readdir
	if !isOfMachine(path) && !isInRealFolder {
		return false
	}
	if !c.onlyReadsPath() && (c.number != syscall.SYS_OPENAT || path != "/dev/null") {
		notSimulated("uses " + path + " of the real machine")
	}
	return true
}
