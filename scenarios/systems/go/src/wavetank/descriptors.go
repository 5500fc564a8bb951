// The descriptors of a server's sockets and files. All servers share one process, so they get other numbers than
// the simulated Linux has given them.
package wavetank

import (
	"strconv"
	"strings"
	"syscall"
	_ "unsafe" // for go:linkname
)

//go:linkname virtualResolve syscall.virtualResolve
var virtualResolve func(name string) string

func init() { virtualResolve = resolve }

type kind struct {
	isSocket, isOfUnix bool
	isOfKernel         bool // a file of /proc or /sys
}

type descriptor struct {
	number uintptr // in the simulated Linux
	kind
	isUnused bool   // a socket that has neither listened nor connected
	address  []byte // that such a socket is to be bound to
	polled
}

// No real descriptor has such a number. Numbers are not used twice, so a server that takes another one's is seen.
const firstDescriptor = 1 << 24

var nextDescriptor = firstDescriptor

func isSimulated(descriptor uintptr) bool {
	return firstDescriptor <= descriptor && descriptor < uintptr(nextDescriptor)
}

// `result` is that of a call which opens something.
func (m *machine) open(result int, d descriptor) int {
	if result < 0 {
		return result
	}
	d.number = uintptr(result)
	m.descriptors[nextDescriptor] = &d
	nextDescriptor++
	return nextDescriptor - 1
}

func (h *Host) descriptor(number uintptr) *descriptor {
	if h == nil {
		notSimulated("uses a server's socket or file in a goroutine that no server has started")
	}
	d := h.machine.descriptors[int(number)]
	if d == nil {
		notSimulated("uses a socket or file that another server has opened, or this one before its restart; " +
			"all servers share the global variables")
	}
	return d
}

func resolve(name string) string {
	if name == "localhost" {
		return "127.0.0.1"
	}
	if strings.Contains(name, ":") || strings.Trim(name, "0123456789.") == "" {
		return name
	}
	id, err := strconv.Atoi(strings.TrimPrefix(name, "server"))
	if err != nil {
		notSimulated("looks up the name " + strconv.Quote(name) +
			`; a server is "127.0.0.1" with a port of its own, or "server2" or "10.0.0.2" with any port`)
	}
	return "10.0." + strconv.Itoa(id>>8&255) + "." + strconv.Itoa(id&255)
}

func (h *Host) newSocket(c *systemCall) int {
	result := h.perform(c)
	if result >= 0 && c.integer(1)&syscall.SOCK_NONBLOCK == 0 {
		notSimulated("opens a socket without package net")
	}
	return h.machine.open(result, descriptor{kind: kind{isSocket: true, isOfUnix: c.integer(0) == syscall.AF_UNIX}, isUnused: true})
}

// Package net tries out some sockets, but only in the first run of a process. That must not change who waits, or which
// ports are free. So an unused socket needs no turn, and gets a free port only when it is used.
func (h *Host) prepareSocket(d *descriptor, c *systemCall) (isDone bool) {
	switch {
	case d.isUnused && (c.number == syscall.SYS_SETSOCKOPT || c.number == syscall.SYS_CLOSE):
		return false
	case d.isUnused && c.number == syscall.SYS_BIND && c.args[2] >= 4 && string(c.bytes(1)[2:4]) == "\x00\x00":
		d.address = append([]byte(nil), c.bytes(1)...)
		return true
	}
	h.wait()
	if d.isUnused = false; d.address != nil {
		h.perform(&systemCall{number: syscall.SYS_BIND,
			args: [6]uintptr{d.number, uintptr(pointer(d.address)), uintptr(len(d.address))}})
		d.address = nil
	}
	return false
}

// The first argument is a simulated descriptor.
func (h *Host) carryOutForDescriptor(c *systemCall) int {
	own, d := c.integer(0), h.descriptor(c.args[0])
	c.args[0] = d.number
	if d.isSocket && h.prepareSocket(d, c) {
		return 0
	} else if !d.isSocket && !d.isOfKernel {
		h.waitUnlessEntry(c.onlyReadsFile())
	}
	if h.machine.descriptors[own] == nil { // closed meanwhile, so its number may have a new owner
		return failure(syscall.EBADF)
	}
	switch c.number {
	case syscall.SYS_CLOSE:
		delete(h.machine.descriptors, own)
	case syscall.SYS_ACCEPT, syscall.SYS_ACCEPT4:
		c.number, c.args[3] = syscall.SYS_ACCEPT4, syscall.SOCK_NONBLOCK
		return h.machine.open(h.perform(c), descriptor{kind: d.kind})
	case syscall.SYS_WRITE, syscall.SYS_PWRITE64, syscall.SYS_FTRUNCATE, syscall.SYS_WRITEV, syscall.SYS_PWRITEV:
		if directory.hasWritten = directory.hasWritten || !d.isSocket; d.isSocket {
			h.noteDeed()
		}
		if !d.isSocket && (c.number == syscall.SYS_WRITE || c.number == syscall.SYS_PWRITE64) {
			result := h.perform(c)
			h.machine.hasDiskError = h.machine.hasDiskError || 0 <= result && result < c.integer(2) // the disk is full
			return result
		}
	case syscall.SYS_FSYNC, syscall.SYS_FDATASYNC, sysSyncfs:
		directory.hasSynced = true
	case syscall.SYS_DUP:
		return h.machine.open(h.perform(c), descriptor{kind: d.kind})
	case syscall.SYS_FCNTL:
		if c.integer(1) == syscall.F_DUPFD || c.integer(1) == syscall.F_DUPFD_CLOEXEC {
			return h.machine.open(h.perform(c), descriptor{kind: d.kind})
		} else if c.integer(1) == syscall.F_SETFL && d.isSocket { // it never blocks
			return 0
		}
	case syscall.SYS_SENDTO:
		h.noteDeed()
	case syscall.SYS_SENDMSG, sysSendmmsg:
		if d.isOfUnix { // it could pass descriptors, which have other numbers here
			return c.isNotSimulated()
		}
		h.noteDeed()
	default:
		if h.useOf(c) != isOnOneDescriptor {
			return c.isNotSimulated()
		}
	}
	return h.perform(c)
}

func (c *systemCall) onlyReadsFile() bool {
	switch c.number {
	case syscall.SYS_READ, syscall.SYS_PREAD64, syscall.SYS_LSEEK, syscall.SYS_FSTAT, syscall.SYS_GETDENTS64, syscall.SYS_CLOSE:
		return true
	}
	return c.number == syscall.SYS_FCNTL && c.integer(1) <= syscall.F_SETFL
}
