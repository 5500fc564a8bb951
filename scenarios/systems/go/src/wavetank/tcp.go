// Streams of bytes on a network that loses, repeats and reorders messages. It has the guarantees of TCP, but not its
// timing: there is no congestion control, and its timers follow the scenario, so a healed network works at once.
//
// What a server writes in one turn leaves at the end of that turn. A message is one byte for its kind, and then
// segments. A segment is the numbers of `head` and the size of its data, each as a varint, and then the data.
package wavetank

// #include <wavetank_system.h>
import "C"

import (
	"encoding/binary"
	"fmt"
	"regexp"
	"strings"
	"syscall"
	"time"
)

// The kinds of messages. look.c tells Wavetank that the second one promises nothing about term and vote.
const (
	ofAdapter = iota // from Host.Send
	withoutReply
	withReply // see machine.endTurn
)

const (
	bufferBytes  = 1 << 20 // of a socket, in each direction
	segmentBytes = 32 << 10
	trialBytes   = 1 << 10 // are sent again after a timeout. The link may only be slow, so these are few
	probesMax    = 64      // in one message
	silenceMax   = int64(2 * time.Minute)
)

// The flags of a segment.
const (
	opens   = 1 << iota // its data is the addresses of both sockets
	resets              // the sender has no such connection
	ends                // no data follows
	repeats             // it was sent before
	lacks               // the answer to `repeats`: still more is missing
)

// Places count the bytes of a stream. Its end counts as one more.
type head struct {
	flags    int64
	to, from int64 // the numbers of the sockets
	place    int64 // of its data
	sent     int64 // the sender has sent all before this place,
	received int64 // has received all before this one,
	room     int64 // and takes data up to here
}

func (h *head) fields() [7]*int64 {
	return [...]*int64{&h.flags, &h.to, &h.from, &h.place, &h.sent, &h.received, &h.room}
}

type segment struct {
	head
	data []byte
}

func segmentsOf(message []byte) (all []segment) {
	for rest := message[1:]; len(rest) > 0; {
		next := func() int64 {
			number, size := binary.Uvarint(rest)
			rest = rest[size:]
			return int64(number)
		}
		var s segment
		for _, field := range s.fields() {
			*field = next()
		}
		size := next()
		s.data, rest = rest[:size], rest[size:]
		all = append(all, s)
	}
	return all
}

// The sockets of one server.
type network struct {
	host      *Host
	links     []*link
	listeners map[uint16]*socket
	sockets   map[int64]*socket // the connected ones, by their numbers
	accepted  map[int64]*socket // by the numbers of their peers
	timed     []*socket         // those with a deadline
	due       int64             // when it needs its next turn
	gotAnswer bool              // in this turn, a connection that this server has opened got data
}

// The connections to one server.
type link struct {
	network  *network
	peer     int
	sockets  []*socket
	touched  []*socket // they send a segment at the end of this turn
	message  []byte
	awaited  int   // sockets that wait for an acknowledgement
	resendAt int64 // not later than that of any of these, unless the peer is silent
	timeouts int   // since the last acknowledgement
	probeAt  int64
	heardAt  int64
}

type connection struct {
	link         *link // nil before and after the connection
	ours, theirs int64 // `theirs` is 0 until the peer has answered
	isAccepted   bool
	isHalfOpen   bool // accepted, but the peer has not confirmed that it still wants this connection
	isTouched    bool
	askedIn      uint64 // the last turn in which it got data
	isClosed     bool   // by its owner
	isBroken     bool
	problem      syscall.Errno // why; only one call learns it
	bornAt       int64
	spokeAt      int64

	outbox            []byte // from `acked` on
	acked, sent, room int64
	hasEnded          bool  // nothing more is written
	resendAt          int64 // 0: all that was sent is acknowledged
	patience          int64

	inbox        []byte // up to `received`
	early        []segment
	received     int64
	end          int64 // the place behind the end; 0 if it is not known
	toldRoom     int64
	stopsReading bool
	lacks        bool
}

func least(a, b int64) int64 {
	if a < b {
		return a
	}
	return b
}

// A time of the scenario on the library's clock.
func scaled(d time.Duration) int64 { return times(int64(d), 0, ownTimeout, timeout) + 1 }

func (n *network) linkTo(peer int) *link {
	for _, l := range n.links {
		if l.peer == peer {
			return l
		}
	}
	n.links = append(n.links, &link{network: n, peer: peer, resendAt: never, probeAt: never})
	return n.links[len(n.links)-1]
}

func (s *socket) join(l *link) {
	directory.sockets++
	s.link, s.ours, s.bornAt, s.room = l, directory.sockets, faketime, bufferBytes
	s.network.sockets[s.ours] = s
	l.sockets = append(l.sockets, s)
	l.probeAt = least(l.probeAt, faketime+scaled(s.network.host.ElectionTimeoutMax))
	s.touch()
}

// Forgets the connection. The peer's next segment gets a reset.
func (s *socket) leave(problem syscall.Errno) {
	if l := s.link; l != nil {
		s.expectNothing()
		for i := len(l.sockets) - 1; i >= 0; i-- {
			if l.sockets[i] == s {
				l.sockets = append(l.sockets[:i], l.sockets[i+1:]...)
				break
			}
		}
		delete(s.network.sockets, s.ours)
		if s.isAccepted {
			delete(s.network.accepted, s.theirs)
		}
		s.link, s.isBroken, s.problem = nil, true, problem
		s.wake()
	}
}

func (s *socket) abort() {
	if s.link != nil && s.theirs != 0 {
		s.sendNew(false)
		s.link.add(head{flags: resets, to: s.theirs, from: s.ours}, nil)
	}
	s.leave(0)
}

func (s *socket) touch() {
	if s.link != nil && !s.isTouched {
		s.isTouched, s.link.touched = true, append(s.link.touched, s)
	}
}

func (s *socket) isAtEnd() bool { return s.received+1 == s.end }

func (s *socket) takeProblem() int {
	problem := s.problem
	s.problem = 0
	return failure(problem)
}

func (s *socket) read(to []byte) int {
	switch {
	case len(s.inbox) > 0:
		size := copy(to, s.inbox)
		if s.inbox = s.inbox[size:]; s.ownRoom() >= s.toldRoom+bufferBytes/2 {
			s.touch()
		}
		return size
	case s.isAtEnd() || s.stopsReading:
		return 0
	case s.isBroken:
		return s.takeProblem()
	}
	return failure(syscall.EAGAIN)
}

func (s *socket) ownRoom() int64 { return s.received - int64(len(s.inbox)) + bufferBytes }

func (s *socket) write(data []byte) int {
	size := int(least(int64(len(data)), bufferBytes-int64(len(s.outbox))))
	switch {
	case s.problem != 0 && !s.isAtEnd():
		return s.takeProblem()
	case s.isBroken || s.hasEnded:
		return failure(syscall.EPIPE)
	case size == 0 && len(data) > 0:
		return failure(syscall.EAGAIN)
	}
	s.outbox = append(s.outbox, data[:size]...)
	s.touch()
	return size
}

func (s *socket) endStream() {
	if !s.hasEnded {
		s.hasEnded, s.outbox = true, append(s.outbox, 0) // stands for the end
		s.touch()
	}
	if s.isClosed && len(s.outbox) == 0 {
		s.leave(0)
	}
}

// ---- Sending ----

func (l *link) add(h head, data []byte) {
	if len(l.message) >= segmentBytes {
		l.send()
	}
	if len(l.message) == 0 {
		l.message = append(l.message, withoutReply)
	}
	for _, field := range h.fields() {
		l.message = binary.AppendUvarint(l.message, uint64(*field))
	}
	l.message = append(binary.AppendUvarint(l.message, uint64(len(data))), data...)
}

func (l *link) send() {
	if len(l.message) > 0 {
		C.wt_send(l.network.host.quick(), C.uint32_t(l.peer), pointer(l.message), C.size_t(len(l.message)))
		l.message = l.message[:0]
	}
}

// Sends the stream from `place` to `until`.
func (s *socket) put(flags int64, place, until int64) {
	data := s.outbox[place-s.acked : until-s.acked]
	if s.theirs == 0 {
		flags, data = opens, append(append(data, s.local.ip[:]...), s.remote.ip[:]...)
		data = binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint16(data, s.local.port), s.remote.port)
	} else if s.hasEnded && len(data) > 0 && until == s.acked+int64(len(s.outbox)) {
		flags, data = flags|ends, data[:len(data)-1]
	}
	received := s.received
	if s.isAtEnd() {
		received++
	}
	if s.lacks {
		flags |= lacks
	}
	s.lacks, s.toldRoom, s.spokeAt = false, s.ownRoom(), faketime
	s.link.add(head{flags, s.theirs, s.ours, place, s.sent, received, s.toldRoom}, data)
}

// Sends at least an acknowledgement.
func (s *socket) sendNew(isPromise bool) {
	stop := least(s.acked+int64(len(s.outbox)), s.room)
	for isFirst := true; isFirst || s.sent < stop; isFirst = false {
		place := s.sent
		s.sent = least(stop, place+segmentBytes)
		s.put(0, place, s.sent)
		if isPromise && s.sent > place {
			s.link.message[0] = withReply
		}
	}
	if s.resendAt == 0 && (s.sent > s.acked || s.theirs == 0) {
		s.link.awaited++
		s.patience = scaled(s.network.host.HeartbeatInterval)
		s.resendAt = faketime + s.patience
		s.link.resendAt = least(s.link.resendAt, s.resendAt)
	}
}

func (s *socket) expectNothing() {
	if s.resendAt != 0 {
		s.resendAt = 0
		if s.link.awaited--; s.link.awaited == 0 {
			s.link.resendAt = never
		}
	}
}

// A silent peer gets the segments of one socket only. Some libraries open a connection for each heartbeat.
func (l *link) resend() {
	patienceMax, isSilent := scaled(l.network.host.ElectionTimeoutMin/2), l.timeouts >= 4
	l.resendAt = never
	hasResent := false
	for _, s := range l.sockets {
		if s.resendAt != 0 && s.resendAt <= faketime && !(isSilent && hasResent) {
			s.put(repeats, s.acked, least(s.sent, s.acked+trialBytes))
			s.patience = least(2*s.patience, patienceMax)
			s.resendAt, hasResent = faketime+s.patience, true
		}
		if s.resendAt > faketime {
			l.resendAt = least(l.resendAt, s.resendAt)
		}
	}
	if hasResent {
		l.timeouts++
	}
}

// An idle socket repeats its acknowledgement. So it learns of the peer's restart, and the peer of room for data.
func (l *link) probe() {
	interval := scaled(l.network.host.ElectionTimeoutMax)
	l.probeAt = faketime + interval
	count := int(least(int64(len(l.sockets)), probesMax))
	turn := l.sockets[:count:count]
	l.sockets = append(l.sockets[count:len(l.sockets):len(l.sockets)], turn...)
	for _, s := range turn {
		if faketime-l.heardAt > silenceMax && faketime-s.bornAt > silenceMax {
			s.leave(syscall.ETIMEDOUT)
		} else if s.resendAt == 0 && faketime-s.spokeAt >= interval/2 {
			s.touch()
		}
	}
	if count == 0 {
		l.probeAt = never
	}
}

func (n *network) beginTurn() {
	n.gotAnswer = false
	if n.due <= faketime {
		n.passDeadlines()
	}
	for _, l := range n.links {
		if l.probeAt <= faketime {
			l.probe()
		}
	}
}

// The arguments say which replies promise that term and vote are durable: those to a request of this turn, and all.
func (n *network) endTurn(promptPromise, allPromise bool) {
	n.due = n.passDeadlines()
	for _, l := range n.links {
		if l.resendAt <= faketime {
			l.resend()
		}
		for _, s := range l.touched {
			if s.isTouched = false; s.link != nil {
				s.sendNew(s.isAccepted && (allPromise || promptPromise && s.askedIn == calls))
			}
		}
		l.touched = l.touched[:0]
		l.send()
		n.due = least(n.due, least(l.resendAt, l.probeAt))
	}
}

// ---- Receiving ----

func (n *network) receive(from int, message []byte) {
	l := n.linkTo(from)
	l.heardAt = faketime
	for _, got := range segmentsOf(message) {
		s := n.sockets[got.to]
		isKnown := s != nil && (s.theirs == got.from || s.theirs == 0)
		switch {
		case got.flags&opens != 0 && n.accept(l, got):
		case got.flags&resets == 0 && isKnown:
			s.receive(got)
		case got.flags&resets == 0:
			l.add(head{flags: resets, to: got.from, from: got.to}, nil)
		case isKnown && s.theirs == 0:
			l.onAnswer()
			s.leave(syscall.ECONNREFUSED)
		case isKnown:
			l.onAnswer()
			s.leave(syscall.ECONNRESET)
		}
	}
}

func (l *link) onAnswer() {
	if l.timeouts > 0 {
		l.timeouts, l.resendAt = 0, faketime
	}
}

// False if nobody listens.
func (n *network) accept(l *link, got segment) bool {
	if s := n.accepted[got.from]; s != nil {
		s.touch()
		return true
	}
	s := &socket{network: n, connection: connection{theirs: got.from, isAccepted: true, isHalfOpen: true}}
	copy(s.remote.ip[:], got.data)
	copy(s.local.ip[:], got.data[4:])
	s.remote.port, s.local.port = binary.BigEndian.Uint16(got.data[8:]), binary.BigEndian.Uint16(got.data[10:])
	listener := n.listeners[s.local.port]
	if listener != nil {
		s.isSix, n.accepted[got.from] = listener.isSix, s
		s.join(l)
	}
	return listener != nil
}

func (s *socket) receive(got segment) {
	listener := s.network.listeners[s.local.port]
	if s.isHalfOpen && listener == nil || s.isClosed && got.place+int64(len(got.data)) > s.received && len(got.data) > 0 {
		s.abort()
		return
	}
	if s.isHalfOpen {
		s.isHalfOpen, listener.backlog = false, append(listener.backlog, s)
		listener.wake()
	}
	if got.room > s.room {
		if s.sent == s.room {
			s.touch()
		}
		s.room = got.room
	}
	if s.theirs == 0 || got.received > s.acked {
		s.takeAcknowledgement(got)
	}
	if len(got.data) > 0 || got.flags&ends != 0 {
		s.takeData(got)
	}
	s.wake()
	if s.isClosed && len(s.outbox) == 0 {
		if s.isTouched {
			s.sendNew(false)
		}
		s.leave(0)
	}
}

func (s *socket) takeAcknowledgement(got segment) {
	isNew := s.theirs == 0
	s.theirs, s.outbox, s.acked = got.from, s.outbox[got.received-s.acked:], got.received
	s.link.onAnswer()
	if s.acked == s.sent {
		s.expectNothing()
	} else if s.resendAt = faketime + s.patience; got.flags&lacks != 0 {
		s.put(repeats, s.acked, least(s.sent, s.acked+segmentBytes))
	}
	if isNew {
		s.touch()
	}
}

func (s *socket) takeData(got segment) {
	s.askedIn, s.network.gotAnswer = calls, s.network.gotAnswer || !s.isAccepted
	if got.flags&ends != 0 {
		s.end = got.place + int64(len(got.data)) + 1
	}
	at := len(s.early)
	for s.early = append(s.early, got); at > 0 && s.early[at-1].place > got.place; at-- {
		s.early[at], s.early[at-1] = s.early[at-1], got
	}
	for ; len(s.early) > 0 && s.early[0].place <= s.received; s.early = s.early[1:] {
		if data, known := s.early[0].data, s.received-s.early[0].place; known < int64(len(data)) {
			s.inbox = append(s.inbox, data[known:]...)
			s.received += int64(len(data)) - known
		}
	}
	s.lacks = got.flags&repeats != 0 && s.received < got.sent && !s.isAtEnd()
	s.touch()
}

var word = regexp.MustCompile(`^(?:HTTP/1\.. \d+|[A-Z]{3,7} /[!-~]*)|[A-Z][a-z]{2,}[A-Za-z./]{3,}`)

// "TCP{data:120 Raft.AppendEntries}".
// The first word in the data often names the call, as does the start of HTTP.
func describeSegments(message []byte) string {
	var parts []string
	for _, s := range segmentsOf(message) {
		part := "ack"
		if len(s.data) > 0 {
			part = strings.TrimSpace(fmt.Sprintf("data:%d %.40s", len(s.data), word.Find(s.data)))
		}
		switch {
		case s.flags&opens != 0:
			part = fmt.Sprint("connect:", binary.BigEndian.Uint16(s.data[10:]))
		case s.flags&resets != 0:
			part = "reset"
		case s.flags&ends != 0:
			part += " end"
		}
		if s.flags&repeats != 0 {
			part += " again"
		}
		parts = append(parts, part)
	}
	return "TCP{" + strings.Join(parts, ", ") + "}"
}
