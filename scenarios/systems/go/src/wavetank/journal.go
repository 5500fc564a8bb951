package wavetank

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
)

// A Journal is a file of records, for libraries that leave the storage to their users. A record is
// its size and a checksum (4 bytes each, little endian), then its bytes.
type Journal struct {
	host     *Host
	file     string
	end      int64
	durable  int64 // the end of the records that Save has written
	failures int   // of Save
	hasRest  bool  // records whose Save has failed may lie behind the end
}

// OpenJournal calls `record` with all records, and drops what a crash has left behind them.
func OpenJournal(host *Host, file string, record func([]byte)) *Journal {
	j := &Journal{host: host, file: file}
	for {
		data, ok := j.recordAt(j.end)
		if !ok {
			break
		}
		record(data)
		j.end += 8 + int64(len(data))
	}
	host.Truncate(file, j.end)
	host.Sync()
	j.durable = j.end
	return j
}

func (j *Journal) recordAt(at int64) ([]byte, bool) {
	head := j.host.Read(j.file, at, 8)
	if len(head) < 8 {
		return nil, false
	}
	if at == placeOfZeroSum && binary.LittleEndian.Uint64(head) == 0 {
		// Release 0.2.0 wrote an empty record here like this. The zeros of a crash would go on.
		_, ok := j.recordAt(at + 8)
		return []byte{}, ok
	}
	size := binary.LittleEndian.Uint32(head)
	if size > 1<<28 {
		return nil, false
	}
	data := j.host.Read(j.file, at+8, int(size))
	return data, len(data) == int(size) && sum(data, at) == binary.LittleEndian.Uint32(head[4:])
}

// Append writes a record. It is durable after the next Sync. A crash before that may keep a record and
// lose the next one, so data that belongs together must be one record.
func (j *Journal) Append(record []byte) {
	j.host.wait() // see Save
	all := j.complete(record)
	at := j.end
	j.end += int64(len(all))
	j.host.Write(j.file, at, all)
}

// Save writes a record and returns when it is durable. If the disk fails, it returns an error, and the
// next record takes this one's place. Until then, the record may be found after a restart. Do not use
// Append for the same journal.
func (j *Journal) Save(record []byte) error {
	// A record gets its place only when it can be written. Otherwise a later one could be synced first, and
	// a crash would leave it behind a gap.
	j.host.wait()
	all := j.complete(record)
	at, before, hasRest := j.end, j.failures, j.hasRest
	j.end += int64(len(all))
	j.hasRest = false
	failed := hasRest && j.host.truncate(j.file, at) != 0
	failed = failed || j.host.write(j.file, at, all) != 0 || j.host.sync() != 0
	if j.failures == before && !failed {
		j.durable = at + int64(len(all))
		return nil
	}
	// The disk may also have lost the records that other goroutines are saving now.
	if j.failures == before {
		j.failures++
		j.end, j.hasRest = j.durable, true
	}
	j.host.machine.hasFailedSave = true
	return errDisk
}

var errDisk = errors.New("the disk fails")

func (j *Journal) complete(record []byte) []byte {
	all := make([]byte, 8, 8+len(record))
	binary.LittleEndian.PutUint32(all, uint32(len(record)))
	binary.LittleEndian.PutUint32(all[4:], sum(record, j.end))
	return append(all, record...)
}

const placeOfZeroSum = 0x5eed

// Empty records are not all zeros, and a record is only valid at its place.
func sum(record []byte, at int64) uint32 {
	if len(record) == 0 && at == placeOfZeroSum {
		return ^uint32(0)
	}
	return crc32.ChecksumIEEE(record) ^ uint32(at) ^ placeOfZeroSum
}
