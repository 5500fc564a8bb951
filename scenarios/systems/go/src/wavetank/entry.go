//go:build entry

// Only in libraries whose servers have the method Entry (build.sh). Wavetank checks the logs of every
// library that exports this function.
package wavetank

/*
#include <stdlib.h>
#include <wavetank_system.h>
*/
import "C"

import "unsafe"

var shown []byte // memory of C, valid until the next call

//export wavetank_entry
func wavetank_entry(self unsafe.Pointer, index C.uint64_t, entry *C.wt_entry) {
	h := hosts[self]
	server, ok := h.server.(Open)
	if !ok {
		return
	}
	var term uint64
	var data []byte
	if problem := h.inspect("Entry", func() { term, data = server.Entry(uint64(index)) }); problem != "" {
		giveUp(problem)
	}
	if len(data) >= len(shown) {
		C.free(pointer(shown))
		shown = unsafe.Slice((*byte)(C.malloc(C.size_t(2*len(data)+1))), 2*len(data)+1)
	}
	copy(shown, data)
	entry.term = C.uint64_t(term)
	entry.data.data, entry.data.size = pointer(shown), C.size_t(len(data))
}
