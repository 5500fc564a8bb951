// Locks on whole files. Those of flock, and those of fcntl for an open file (F_OFD_SETLK), also exclude other
// descriptors of the same process. etcd keeps its log from being purged in this way. The two kinds ignore each other.
package wavetank

import "syscall"

const lockOpen, awaitOpen = 37, 38 // F_OFD_SETLK and F_OFD_SETLKW

type fileLock struct {
	holders  map[*file]int // LOCK_SH or LOCK_EX
	released chan struct{} // nil if nobody waits
}

// `how` is the argument of flock.
func (l *fileLock) change(by *file, how int) int {
	mode := how &^ syscall.LOCK_NB
	if mode != syscall.LOCK_SH && mode != syscall.LOCK_EX && mode != syscall.LOCK_UN {
		return failure(syscall.EINVAL)
	}
	for mode != syscall.LOCK_UN && l.excludes(by, mode) {
		if how&syscall.LOCK_NB != 0 {
			return failure(syscall.EWOULDBLOCK)
		}
		if l.released == nil {
			l.released = make(chan struct{})
		}
		<-l.released
		by.folders.host.wait()
	}
	if delete(l.holders, by); mode != syscall.LOCK_UN {
		if l.holders == nil {
			l.holders = map[*file]int{}
		}
		l.holders[by] = mode
	}
	if l.released != nil && mode != syscall.LOCK_EX {
		close(l.released)
		l.released = nil
	}
	return 0
}

func (l *fileLock) excludes(asker *file, mode int) bool {
	for holder, held := range l.holders {
		if holder != asker && (held == syscall.LOCK_EX || mode == syscall.LOCK_EX) {
			return true
		}
	}
	return false
}

// Linux gives up the old lock before it changes its mode.
func (f *file) flock(how int) int {
	if held := f.inode.flock.holders[f]; held != 0 && held != how&^syscall.LOCK_NB {
		f.inode.flock.change(f, syscall.LOCK_UN)
	}
	return f.inode.flock.change(f, how)
}

func (f *file) lockByFcntl(c *systemCall) int {
	asked := *(*syscall.Flock_t)(c.pointer(2))
	if asked.Whence != 0 || asked.Start != 0 || asked.Len != 0 { // a part of the file
		c.doubt()
		return 0
	}
	how := map[int16]int{
		syscall.F_RDLCK: syscall.LOCK_SH, syscall.F_WRLCK: syscall.LOCK_EX, syscall.F_UNLCK: syscall.LOCK_UN,
	}[asked.Type]
	if c.integer(1) == lockOpen {
		how |= syscall.LOCK_NB
	}
	return f.inode.fcntlLock.change(f, how)
}
