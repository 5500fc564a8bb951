// Takes the place of the runtime's poller. Each server has one edge-triggered epoll of the simulated Linux, on which a
// call is always waiting. Its events are collected at the beginning of a turn, so none comes between a goroutine's
// EAGAIN and its wait.
package wavetank

import (
	"math"
	"syscall"
	"unsafe"
)

//go:linkname virtualPoll internal/poll.virtualPoll
var virtualPoll func(request string, descriptor uintptr, mode int, delay int64) (result int, isDone bool)

func init() { virtualPoll = poll }

const (
	reading, writing         = 0, 1
	pollClosing, pollTimeout = 1, 2 // results for internal/poll
	pollerToken              = math.MaxUint64
	edgeTriggered            = 1 << 31
)

var eventsOf = [2]uint32{syscall.EPOLLIN | syscall.EPOLLRDHUP, syscall.EPOLLOUT}

type netPoller struct {
	epoll uintptr   // 0 before the first wait
	timed []*polled // those with a deadline
	due   int64     // the next deadline that somebody waits for
}

// What the poller knows of a socket. The arrays are by direction.
type polled struct {
	events    uint32 // that the epoll watches
	waiting   [2]chan struct{}
	deadlines [2]int64 // 0: none
	isTimed   bool     // it is in netPoller.timed
	isClosing bool
}

// `mode` is 'r', 'w' or their sum.
func poll(request string, number uintptr, mode int, delay int64) (int, bool) {
	if !isSimulated(number) {
		if request == "Wait" && virtualIsSimulated() {
			doubtCall("waits for a real descriptor, such as a pipe, which never wakes it in a simulation")
		}
		return 0, false
	}
	h := Own()
	if h == nil && (request == "Unblock" || request == "Close") { // by a finalizer
		return 0, true
	}
	d := h.descriptor(number)
	if !d.isSocket {
		return int(syscall.EPERM), true
	}
	h.wait()
	direction := reading
	if mode == 'w' {
		direction = writing
	}
	switch request {
	case "Reset":
		return d.obstacle(direction), true
	case "Wait":
		if d.obstacle(direction) == 0 {
			h.watchSocket(number, d, direction)
			markClaimsOfSocket()
			d.waiting[direction] = make(chan struct{})
			<-d.waiting[direction]
			h.wait()
		}
		return d.obstacle(direction), true
	case "SetDeadline":
		h.machine.poller.setDeadline(&d.polled, mode, delay)
	case "Unblock":
		d.isClosing = true
	}
	d.wake(0)
	return 0, true
}

var events [64]syscall.EpollEvent // not on a stack, which may move

func (h *Host) watchSocket(number uintptr, d *descriptor, direction int) {
	p, operation := &h.machine.poller, uintptr(syscall.EPOLL_CTL_MOD)
	if d.events&eventsOf[direction] != 0 {
		return
	}
	if p.epoll == 0 {
		p.epoll = uintptr(h.perform(&systemCall{number: syscall.SYS_EPOLL_CREATE1}))
		h.collectEvents()
	}
	if d.events == 0 {
		operation = syscall.EPOLL_CTL_ADD
	}
	d.events |= eventsOf[direction]
	events[0] = syscall.EpollEvent{Events: d.events | edgeTriggered, Fd: int32(number)}
	h.perform(&systemCall{number: syscall.SYS_EPOLL_CTL,
		args: [6]uintptr{p.epoll, operation, d.number, uintptr(unsafe.Pointer(&events))}})
}

func (h *Host) collectEvents() {
	c := systemCall{number: syscall.SYS_EPOLL_PWAIT,
		args: [6]uintptr{h.machine.poller.epoll, uintptr(unsafe.Pointer(&events)), uintptr(len(events)), math.MaxUint64}}
	for count := h.attempt(&c, pollerToken); count != callWaits; count = h.attempt(&c, pollerToken) {
		for _, event := range events[:count] {
			if d := h.machine.descriptors[int(event.Fd)]; d != nil {
				d.wake(event.Events)
			}
		}
	}
}

func (p *netPoller) setDeadline(s *polled, mode int, delay int64) {
	at := faketime + delay
	if delay < 0 {
		at = faketime
	} else if delay == 0 || delay > never-faketime {
		at = 0
	}
	if mode != 'w' {
		s.deadlines[reading] = at
	}
	if mode != 'r' {
		s.deadlines[writing] = at
	}
	if at > faketime && !s.isTimed {
		s.isTimed, p.timed = true, append(p.timed, s)
	}
}

func (s *polled) obstacle(direction int) int {
	if s.isClosing {
		return pollClosing
	}
	if at := s.deadlines[direction]; at != 0 && at <= faketime {
		return pollTimeout
	}
	return 0
}

// A goroutine that is woken in vain gets EAGAIN, and waits again.
func (s *polled) wake(events uint32) {
	for direction, waiting := range s.waiting {
		isReady := events&(eventsOf[direction]|syscall.EPOLLERR|syscall.EPOLLHUP) != 0
		if waiting != nil && (isReady || s.obstacle(direction) != 0) {
			close(waiting)
			s.waiting[direction] = nil
		}
	}
}

// Wakes those whose deadline has come, and sets `due`. A timer of Go would need a turn of every server.
func (p *netPoller) passDeadlines() {
	p.due = never
	rest := p.timed[:0]
	for _, s := range p.timed {
		s.wake(0)
		s.isTimed = !s.isClosing && (s.deadlines[reading] > faketime || s.deadlines[writing] > faketime)
		if s.isTimed {
			rest = append(rest, s)
		}
		for direction, at := range s.deadlines {
			if s.waiting[direction] != nil && at != 0 {
				p.due = least(p.due, at)
			}
		}
	}
	p.timed = rest
}
