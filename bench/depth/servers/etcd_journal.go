//go:build etcd

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"os"

	pb "go.etcd.io/etcd/raft/raftpb"
)

type record struct {
	State    pb.HardState
	Entries  []pb.Entry
	Snapshot pb.Snapshot
	IsOwn    bool // the snapshot has not come from a leader
}

// A file with a checksum and a record on each line.
type journal struct{ file *os.File }

func lineOf(text []byte) []byte {
	return []byte(fmt.Sprintf("%08x%s\n", crc32.ChecksumIEEE(text), text))
}

// A crash may have torn the end of the file. After a failed sync, Linux may still show data that it
// will never store, so all is written again.
func openJournal(replay func(record)) *journal {
	file := must(os.OpenFile("journal", os.O_RDWR|os.O_CREATE, 0o644))
	var sound []byte
	for _, line := range bytes.SplitAfter(must(io.ReadAll(file)), []byte("\n")) {
		if len(line) < 10 || !bytes.Equal(line, lineOf(line[8:len(line)-1])) {
			break
		}
		var each record
		check(json.Unmarshal(line[8:], &each))
		replay(each)
		sound = append(sound, line...)
	}
	must(file.Seek(0, io.SeekStart))
	must(file.Write(sound))
	check(file.Truncate(int64(len(sound))))
	check(file.Sync())
	return &journal{file}
}

func (j *journal) append(r record) {
	must(j.file.Write(lineOf(must(json.Marshal(r)))))
	check(j.file.Sync())
}
