// Streams of bytes on a network that loses, repeats and reorders messages. It has the guarantees of TCP, but not its
// timing: there is no congestion control, and its timers follow the scenario, so a healed network works at once.
//
// What a server writes in one turn leaves at the end of that turn. A message is one byte for its kind, and then
// segments. A segment is the numbers of `header` and the size of its data, each as a varint, and then the data.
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
	flagSYN           = 1 << iota // its data is the addresses of both sockets
	flagRST                       // the sender has no such connection
	flagFIN                       // no data follows
	flagRetransmitted             // it was sent before
	flagHasGap                    // the answer to a retransmission: still more is missing
)

// Sequence numbers count the bytes of a stream from 0. FIN counts as one more.
type header struct {
	flags     int64
	to, from  int64 // the numbers of the sockets
	sequence  int64 // of its data
	sent      int64 // the sender has sent all before this number,
	received  int64 // has received all before this one,
	windowEnd int64 // and takes data up to here
}

func (h *header) fields() [7]*int64 {
	return [...]*int64{&h.flags, &h.to, &h.from, &h.sequence, &h.sent, &h.received, &h.windowEnd}
}

type segment struct {
	header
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
	network      *network
	peer         int
	sockets      []*socket
	touched      []*socket // they send a segment at the end of this turn
	message      []byte
	awaited      int   // sockets that wait for an acknowledgement
	retransmitAt int64 // not later than that of any of these, unless the peer is silent
	timeouts     int   // since the last acknowledgement
	probeAt      int64
	heardAt      int64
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

	sendBuffer             []byte // from `acked` on
	acked, sent, windowEnd int64
	hasEnded               bool  // nothing more is written
	retransmitAt           int64 // 0: all that was sent is acknowledged
	rto                    int64 // retransmission timeout

	receiveBuffer []byte // up to `received`
	outOfOrder    []segment
	received      int64
	end           int64 // the sequence number behind FIN; 0 if it is not known
	advertisedEnd int64
	stopsReading  bool
	hasGap        bool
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
	n.links = append(n.links, &link{network: n, peer: peer, retransmitAt: never, probeAt: never})
	return n.links[len(n.links)-1]
}

func (s *socket) join(l *link) {
	directory.sockets++
	s.link, s.ours, s.bornAt, s.windowEnd = l, directory.sockets, faketime, bufferBytes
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
		s.link.add(header{flags: flagRST, to: s.theirs, from: s.ours}, nil)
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
	case len(s.receiveBuffer) > 0:
		size := copy(to, s.receiveBuffer)
		if s.receiveBuffer = s.receiveBuffer[size:]; s.ownWindowEnd() >= s.advertisedEnd+bufferBytes/2 {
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

func (s *socket) ownWindowEnd() int64 { return s.received - int64(len(s.receiveBuffer)) + bufferBytes }

func (s *socket) write(data []byte) int {
	size := int(least(int64(len(data)), bufferBytes-int64(len(s.sendBuffer))))
	switch {
	case s.problem != 0 && !s.isAtEnd():
		return s.takeProblem()
	case s.isBroken || s.hasEnded:
		return failure(syscall.EPIPE)
	case size == 0 && len(data) > 0:
		return failure(syscall.EAGAIN)
	}
	s.sendBuffer = append(s.sendBuffer, data[:size]...)
	s.touch()
	return size
}

func (s *socket) endStream() {
	if !s.hasEnded {
		s.hasEnded, s.sendBuffer = true, append(s.sendBuffer, 0) // stands for the end
		s.touch()
	}
	if s.isClosed && len(s.sendBuffer) == 0 {
		s.leave(0)
	}
}

// ---- Sending ----

func (l *link) add(h header, data []byte) {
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

// Sends the stream from `sequence` to `until`.
func (s *socket) put(flags int64, sequence, until int64) {
	data := s.sendBuffer[sequence-s.acked : until-s.acked]
	if s.theirs == 0 {
		flags, data = flagSYN, append(append(data, s.local.ip[:]...), s.remote.ip[:]...)
		data = binary.BigEndian.AppendUint16(binary.BigEndian.AppendUint16(data, s.local.port), s.remote.port)
	} else if s.hasEnded && len(data) > 0 && until == s.acked+int64(len(s.sendBuffer)) {
		flags, data = flags|flagFIN, data[:len(data)-1]
	}
	received := s.received
	if s.isAtEnd() {
		received++
	}
	if s.hasGap {
		flags |= flagHasGap
	}
	s.hasGap, s.advertisedEnd, s.spokeAt = false, s.ownWindowEnd(), faketime
	s.link.add(header{flags, s.theirs, s.ours, sequence, s.sent, received, s.advertisedEnd}, data)
}

// Sends at least an acknowledgement.
func (s *socket) sendNew(isPromise bool) {
	stop := least(s.acked+int64(len(s.sendBuffer)), s.windowEnd)
	for isFirst := true; isFirst || s.sent < stop; isFirst = false {
		sequence := s.sent
		s.sent = least(stop, sequence+segmentBytes)
		s.put(0, sequence, s.sent)
		if isPromise && s.sent > sequence {
			s.link.message[0] = withReply
		}
	}
	if s.retransmitAt == 0 && (s.sent > s.acked || s.theirs == 0) {
		s.link.awaited++
		s.rto = scaled(s.network.host.HeartbeatInterval)
		s.retransmitAt = faketime + s.rto
		s.link.retransmitAt = least(s.link.retransmitAt, s.retransmitAt)
	}
}

func (s *socket) expectNothing() {
	if s.retransmitAt != 0 {
		s.retransmitAt = 0
		if s.link.awaited--; s.link.awaited == 0 {
			s.link.retransmitAt = never
		}
	}
}

// A silent peer gets the segments of one socket only. Some libraries open a connection for each heartbeat.
func (l *link) retransmit() {
	rtoMax, isSilent := scaled(l.network.host.ElectionTimeoutMin/2), l.timeouts >= 4
	l.retransmitAt = never
	hasRetransmitted := false
	for _, s := range l.sockets {
		if s.retransmitAt != 0 && s.retransmitAt <= faketime && !(isSilent && hasRetransmitted) {
			s.put(flagRetransmitted, s.acked, least(s.sent, s.acked+trialBytes))
			s.rto = least(2*s.rto, rtoMax)
			s.retransmitAt, hasRetransmitted = faketime+s.rto, true
		}
		if s.retransmitAt > faketime {
			l.retransmitAt = least(l.retransmitAt, s.retransmitAt)
		}
	}
	if hasRetransmitted {
		l.timeouts++
	}
}

// An idle socket repeats its acknowledgement. So it learns of the peer's restart, and the peer of an open window.
func (l *link) probe() {
	interval := scaled(l.network.host.ElectionTimeoutMax)
	l.probeAt = faketime + interval
	count := int(least(int64(len(l.sockets)), probesMax))
	turn := l.sockets[:count:count]
	l.sockets = append(l.sockets[count:len(l.sockets):len(l.sockets)], turn...)
	for _, s := range turn {
		if faketime-l.heardAt > silenceMax && faketime-s.bornAt > silenceMax {
			s.leave(syscall.ETIMEDOUT)
		} else if s.retransmitAt == 0 && faketime-s.spokeAt >= interval/2 {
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
		if l.retransmitAt <= faketime {
			l.retransmit()
		}
		for _, s := range l.touched {
			if s.isTouched = false; s.link != nil {
				s.sendNew(s.isAccepted && (allPromise || promptPromise && s.askedIn == calls))
			}
		}
		l.touched = l.touched[:0]
		l.send()
		n.due = least(n.due, least(l.retransmitAt, l.probeAt))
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
		case got.flags&flagSYN != 0 && n.accept(l, got):
		case got.flags&flagRST == 0 && isKnown:
			s.receive(got)
		case got.flags&flagRST == 0:
			l.add(header{flags: flagRST, to: got.from, from: got.to}, nil)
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
		l.timeouts, l.retransmitAt = 0, faketime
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
	if s.isHalfOpen && listener == nil || s.isClosed && got.sequence+int64(len(got.data)) > s.received && len(got.data) > 0 {
		s.abort()
		return
	}
	if s.isHalfOpen {
		s.isHalfOpen, listener.backlog = false, append(listener.backlog, s)
		listener.wake()
	}
	if got.windowEnd > s.windowEnd {
		if s.sent == s.windowEnd {
			s.touch()
		}
		s.windowEnd = got.windowEnd
	}
	if s.theirs == 0 || got.received > s.acked {
		s.takeAcknowledgement(got)
	}
	if len(got.data) > 0 || got.flags&flagFIN != 0 {
		s.takeData(got)
	}
	s.wake()
	if s.isClosed && len(s.sendBuffer) == 0 {
		if s.isTouched {
			s.sendNew(false)
		}
		s.leave(0)
	}
}

func (s *socket) takeAcknowledgement(got segment) {
	isNew := s.theirs == 0
	s.theirs, s.sendBuffer, s.acked = got.from, s.sendBuffer[got.received-s.acked:], got.received
	s.link.onAnswer()
	if s.acked == s.sent {
		s.expectNothing()
	} else if s.retransmitAt = faketime + s.rto; got.flags&flagHasGap != 0 {
		s.put(flagRetransmitted, s.acked, least(s.sent, s.acked+segmentBytes))
	}
	if isNew {
		s.touch()
	}
}

func (s *socket) takeData(got segment) {
	s.askedIn, s.network.gotAnswer = calls, s.network.gotAnswer || !s.isAccepted
	if got.flags&flagFIN != 0 {
		s.end = got.sequence + int64(len(got.data)) + 1
	}
	at := len(s.outOfOrder)
	for s.outOfOrder = append(s.outOfOrder, got); at > 0 && s.outOfOrder[at-1].sequence > got.sequence; at-- {
		s.outOfOrder[at], s.outOfOrder[at-1] = s.outOfOrder[at-1], got
	}
	for ; len(s.outOfOrder) > 0 && s.outOfOrder[0].sequence <= s.received; s.outOfOrder = s.outOfOrder[1:] {
		if data, known := s.outOfOrder[0].data, s.received-s.outOfOrder[0].sequence; known < int64(len(data)) {
			s.receiveBuffer = append(s.receiveBuffer, data[known:]...)
			s.received += int64(len(data)) - known
		}
	}
	s.hasGap = got.flags&flagRetransmitted != 0 && s.received < got.sent && !s.isAtEnd()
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
		case s.flags&flagSYN != 0:
			part = fmt.Sprint("connect:", binary.BigEndian.Uint16(s.data[10:]))
		case s.flags&flagRST != 0:
			part = "reset"
		case s.flags&flagFIN != 0:
			part += " end"
		}
		if s.flags&flagRetransmitted != 0 {
			part += " again"
		}
		parts = append(parts, part)
	}
	return "TCP{" + strings.Join(parts, ", ") + "}"
}
