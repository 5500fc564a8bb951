// A server that only saves records, several at a time. When it starts again, it checks what Journal.Save has
// promised.
package main

import (
	"encoding/binary"
	"fmt"
	"time"
	"wavetank"
)

// What a server was told before its crashes.
type memory struct {
	records uint64 // they are numbered from 1
	saved   map[uint64]bool
	failed  map[uint64]uint64 // the last record that had begun when this one failed
}

var memories = map[int]*memory{} //wavetank:shared

type server struct{}

func (server) Receive(int, []byte)          {}
func (server) Request(uint64, []byte, bool) {}
func (server) Look() wavetank.State         { return wavetank.State{} }

func init() { wavetank.Start = start }

func main() {}

func start(host *wavetank.Host) wavetank.Server {
	if len(host.Read("started", 0, 1)) == 0 { // a new run
		memories[host.ID] = &memory{saved: map[uint64]bool{}, failed: map[uint64]uint64{}}
		host.Write("started", 0, []byte{1})
		checkZeros(host)
	}
	m := memories[host.ID]
	var found []uint64
	journal := wavetank.OpenJournal(host, "journal", func(record []byte) {
		found = append(found, binary.LittleEndian.Uint64(record))
	})
	m.check(found)
	go m.fill(journal)
	return server{}
}

// At byte 24,301 the place cancels the constant of the checksum. Zeros that a crash leaves there are no record.
func checkZeros(host *wavetank.Host) {
	const end = 24301
	wavetank.OpenJournal(host, "zeros", func([]byte) {}).Append(make([]byte, end-8))
	host.Write("zeros", end, make([]byte, 512))
	wavetank.OpenJournal(host, "zeros", func(record []byte) {
		if len(record) == 0 {
			panic("zeros are taken for a record")
		}
	})
}

// Saves three records at a time until one fails. Then it saves only one more, which does not cover all failed ones.
func (m *memory) fill(journal *wavetank.Journal) {
	const together = 3
	for works := true; works; {
		time.Sleep(20 * time.Millisecond)
		results := make(chan bool, together)
		for i := 0; i < together; i++ {
			go func() { results <- m.save(journal) }()
		}
		for i := 0; i < together; i++ {
			works = <-results && works
		}
	}
	for !m.save(journal) {
		time.Sleep(20 * time.Millisecond)
	}
}

func (m *memory) save(journal *wavetank.Journal) bool {
	m.records++
	number := m.records
	if journal.Save(binary.LittleEndian.AppendUint64(nil, number)) != nil {
		m.failed[number] = m.records
		return false
	}
	m.saved[number] = true
	return true
}

func (m *memory) check(found []uint64) {
	saved, newest := 0, uint64(0)
	for _, number := range found {
		if last, failed := m.failed[number]; failed && newest > last {
			panic(fmt.Sprintf("record %d has failed, but follows the later record %d", number, newest))
		}
		if m.saved[number] {
			saved++
			newest = number
		}
	}
	if saved != len(m.saved) {
		panic(fmt.Sprintf("%d records were saved, but only %d are found", len(m.saved), saved))
	}
}
