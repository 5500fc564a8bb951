// The format of messages and of the journal's records: the fields in a fixed order, numbers as varints, and bytes after
// their length. Only rare values are in MessagePack, whose reflection would take a quarter of a run's time.
package main

import (
	"bytes"
	"encoding/binary"

	"github.com/hashicorp/go-msgpack/codec"
	"github.com/hashicorp/raft"
)

// A wire writes fields to its data, or reads them from there.
type wire struct {
	data  []byte
	reads bool
}

func pack(what interface{}) []byte {
	w := wire{data: make([]byte, 0, 64)}
	w.value(what)
	return w.data
}

// The bytes in the result are parts of `data`.
func unpack(data []byte, to interface{}) { (&wire{data, true}).value(to) }

func numbers[T ~uint64 | ~int64 | ~int | ~uint8](w *wire, fields ...*T) {
	for _, field := range fields {
		if !w.reads {
			w.data = binary.AppendUvarint(w.data, uint64(*field))
			continue
		}
		value, size := binary.Uvarint(w.data)
		*field, w.data = T(value), w.data[size:]
	}
}

// Returns the number that is written or read.
func (w *wire) count(count int) int {
	numbers(w, &count)
	return count
}

func (w *wire) flags(fields ...*bool) {
	for _, field := range fields {
		number := 0
		if *field {
			number = 1
		}
		*field = w.count(number) == 1
	}
}

func texts[T ~string | ~[]byte](w *wire, fields ...*T) {
	for _, field := range fields {
		if size := w.count(len(*field)); !w.reads {
			w.data = append(w.data, *field...)
		} else if size > 0 {
			*field, w.data = T(w.data[:size:size]), w.data[size:]
		}
	}
}

func (w *wire) entries(entries *[]*raft.Log) {
	for i, count := 0, w.count(len(*entries)); i < count; i++ {
		if w.reads {
			*entries = append(*entries, &raft.Log{})
		}
		entry := (*entries)[i]
		numbers(w, &entry.Index, &entry.Term)
		numbers(w, &entry.Type)
		texts(w, &entry.Data, &entry.Extensions)
	}
}

func (w *wire) value(value interface{}) {
	switch v := value.(type) {
	case *message:
		numbers(w, &v.Call)
		numbers(w, &v.Kind)
		w.flags(&v.IsAnswer)
		texts(w, &v.Error)
		texts(w, &v.Body, &v.Snapshot)
	case *change:
		texts(w, &v.Key)
		texts(w, &v.Value)
		numbers(w, &v.Number, &v.Min, &v.Max)
		w.entries(&v.Logs)
		hasSnapshot := v.Snapshot != nil
		if w.flags(&hasSnapshot); hasSnapshot {
			w.byReflection(&v.Snapshot)
		}
	case *raft.AppendEntriesRequest:
		numbers(w, &v.ProtocolVersion)
		numbers(w, &v.Term, &v.PrevLogEntry, &v.PrevLogTerm, &v.LeaderCommitIndex)
		texts(w, &v.Leader)
		w.entries(&v.Entries)
	case *raft.AppendEntriesResponse:
		numbers(w, &v.ProtocolVersion)
		numbers(w, &v.Term, &v.LastLog)
		w.flags(&v.Success, &v.NoRetryBackoff)
	default:
		w.byReflection(value)
	}
}

var handle codec.MsgpackHandle // as in the library's own transport

// For a rare value. Nothing may follow it.
func (w *wire) byReflection(value interface{}) {
	if w.reads {
		check(codec.NewDecoderBytes(w.data, &handle).Decode(value))
		return
	}
	out := bytes.NewBuffer(w.data)
	check(codec.NewEncoder(out, &handle).Encode(value))
	w.data = out.Bytes()
}
