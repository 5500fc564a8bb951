// The calls of Linux that concern a server's process, and those for descriptors of the real machine.
package wavetank

import (
	"syscall"
	"time"
)

// PID_MAX_LIMIT of Linux. The ids of servers are higher, so not even C code can signal a real process with one.
const highestRealPid = 1 << 22

// The second result is false for any other call.
func (h *Host) carryOutForProcess(c *systemCall) (int, bool) {
	switch c.number {
	case syscall.SYS_SCHED_YIELD, syscall.SYS_EXIT_GROUP, syscall.SYS_MADVISE, syscall.SYS_MINCORE, syscall.SYS_PIPE,
		syscall.SYS_PIPE2, syscall.SYS_EVENTFD2:
		return isReal, true
	case syscall.SYS_MMAP:
		if c.args[3]&syscall.MAP_ANON == 0 && (c.args[2]&syscall.PROT_WRITE != 0 && c.args[3]&syscall.MAP_SHARED != 0 ||
			divertedFiles[c.args[4]]) {
			c.isNotSimulated()
		}
		return isReal, true
	case syscall.SYS_GETPID:
		return h.machine.pid, true
	case syscall.SYS_KILL: // signal 0 only asks whether a process exists
		if c.args[1] != 0 || c.integer(0) <= 1 {
			notSimulated("sends a signal (kill)")
		} else if c.integer(0) != h.machine.pid {
			return failure(syscall.ESRCH), true
		}
	case sysPidfdOpen:
		return c.refuse(syscall.ENOSYS), true
	case syscall.SYS_EXECVE:
		notSimulated("starts a program")
	case syscall.SYS_NANOSLEEP:
		time.Sleep(time.Duration((*syscall.Timespec)(c.pointer(0)).Nano()))
	default:
		if h.useOf(c) != isOnNoFile {
			return 0, false
		}
		return h.perform(c), true
	}
	return 0, true
}

// Real files that were opened outside of a server, usually as a log. What servers write to them goes to the trace.
var divertedFiles = map[uintptr]bool{}

// Also gets each call that the kit does not know.
func (h *Host) carryOutForRealDescriptor(c *systemCall) int {
	isHarmless := false
	switch c.number {
	case syscall.SYS_CLOSE:
		delete(divertedFiles, c.args[0])
		isHarmless = true
	case syscall.SYS_READ, syscall.SYS_READV, syscall.SYS_PREAD64:
		isHarmless = !divertedFiles[c.args[0]]
	case syscall.SYS_FSTAT, syscall.SYS_FSTATFS, syscall.SYS_LSEEK, syscall.SYS_GETDENTS64, syscall.SYS_FADVISE64,
		syscall.SYS_FSYNC, syscall.SYS_FDATASYNC, syscall.SYS_DUP:
		isHarmless = true
	case syscall.SYS_FCNTL:
		isHarmless = c.args[1] <= syscall.F_GETLK || c.args[1] == syscall.F_DUPFD_CLOEXEC ||
			c.args[1] == syscall.F_SETPIPE_SZ || c.args[1] == syscall.F_GETPIPE_SZ
	case syscall.SYS_IOCTL:
		isHarmless = c.asksAboutTerminal()
	case syscall.SYS_WRITE:
		var status syscall.Stat_t
		if to := c.integer(0); to == syscall.Stdout || to == syscall.Stderr || syscall.Fstat(to, &status) != nil {
			return isReal
		}
		if status.Mode&syscall.S_IFMT == syscall.S_IFREG {
			divertedFiles[c.args[0]] = true
			printed(c.bytes(1))
			return c.integer(2)
		}
		isHarmless = status.Mode&syscall.S_IFMT != syscall.S_IFSOCK && status.Mode&syscall.S_IFMT != syscall.S_IFBLK
	}
	if !isHarmless {
		c.isNotSimulated()
	}
	return isReal
}
