package main

import "wavetank"

// The course has no cluster of one server, and many solutions would wait for votes forever. So this server needs
// no Raft.
type alone struct {
	host    *wavetank.Host
	journal *wavetank.Journal
	last    uint64
}

func startAlone(host *wavetank.Host) wavetank.Server {
	s := &alone{host: host}
	s.journal = wavetank.OpenJournal(host, "journal", func(command []byte) { s.apply(command) })
	return s
}

func (s *alone) apply(command []byte) []byte {
	s.last++
	return s.host.Apply(s.last, command)
}

func (s *alone) Receive(int, []byte) {}

func (s *alone) Request(request uint64, command []byte, _ bool) {
	s.journal.Append(command)
	s.host.Sync() // syncs end in their order, so commands are applied in that of the journal
	s.host.Reply(request, s.apply(command))
}

func (s *alone) Look() wavetank.State {
	return wavetank.State{Term: 1, Role: wavetank.Leader, Commit: s.last, Applied: s.last, Last: s.last}
}
