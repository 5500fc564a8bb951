// Term, vote and log in a file that only grows. Each line is a checksum and a change in JSON.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
)

type storage struct {
	term, vote int
	log        []Entry // begins with an empty entry of index 0

	file                        *os.File
	savedTerm, savedVote, saved int // `saved`: the last index that the file has, too
}

type change struct {
	Term, Vote, From int
	Entries          []Entry
}

func lineOf(text []byte) string { return fmt.Sprintf("%08x %s\n", crc32.ChecksumIEEE(text), text) }

func openStorage(folder string) storage {
	must(os.MkdirAll(folder, 0o755))
	file, err := os.OpenFile(filepath.Join(folder, "log"), os.O_RDWR|os.O_CREATE, 0o644)
	must(err)
	content, err := io.ReadAll(file)
	must(err)
	s, size := storage{log: []Entry{{}}, file: file}, 0
	for _, line := range bytes.SplitAfter(content, []byte("\n")) {
		if len(line) < 10 || string(line) != lineOf(line[9:len(line)-1]) {
			break // a crash has torn it
		}
		var c change
		must(json.Unmarshal(line[9:], &c))
		s.term, s.vote, s.log = c.Term, c.Vote, append(s.log[:c.From], c.Entries...)
		size += len(line)
	}
	s.savedTerm, s.savedVote, s.saved = s.term, s.vote, s.last()
	must(file.Truncate(int64(size)))
	// After a failed sync, Linux may show data that no later sync stores. So it is written again.
	_, err = file.Seek(0, io.SeekStart)
	must(err)
	_, err = file.Write(content[:size])
	must(err)
	// A new name is durable when its folder is synced.
	for _, name := range []string{file.Name(), folder, filepath.Dir(folder)} {
		open, err := os.Open(name)
		must(err)
		must(open.Sync())
		must(open.Close())
	}
	return s
}

func (s *storage) last() int { return len(s.log) - 1 }

func (s *storage) replaceFrom(index int, entries []Entry) {
	s.log = append(s.log[:index], entries...)
	if s.saved >= index {
		s.saved = index - 1
	}
}

// The entries stay in memory.
func (s *storage) truncateFile(from int) {
	if s.saved >= from {
		s.saved = from - 1
	}
	s.writeUpTo(from - 1)
	must(s.file.Sync())
}

func (s *storage) writeUpTo(last int) {
	text, err := json.Marshal(change{s.term, s.vote, s.saved + 1, s.log[s.saved+1 : last+1]})
	must(err)
	_, err = s.file.WriteString(lineOf(text))
	must(err)
}

// Returns when all changes are durable.
func (s *storage) save() {
	if s.term == s.savedTerm && s.vote == s.savedVote && s.saved == s.last() {
		return
	}
	s.writeUpTo(s.last())
	must(s.file.Sync())
	s.savedTerm, s.savedVote, s.saved = s.term, s.vote, s.last()
}
