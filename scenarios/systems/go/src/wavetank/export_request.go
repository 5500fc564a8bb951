//go:build !operation

package wavetank

// #include <wavetank_system.h>
import "C"

import "unsafe"

type forClients = Replicator

//export wavetank_request
func wavetank_request(self unsafe.Pointer, request C.uint64_t, command C.wt_bytes, isQuestion C.int) {
	h := hosts[self]
	bytes := copied(command)
	h.serve(request, func(request uint64) { h.server.Request(request, bytes, isQuestion != 0) })
}
