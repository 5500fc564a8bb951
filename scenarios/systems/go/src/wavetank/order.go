//go:build order

// Only in libraries whose servers have the method Order (build.sh). Scenarios for a library that exports
// this function have membership changes, and servers that lose their disk for good.
package wavetank

// #include <wavetank_system.h>
import "C"

import "unsafe"

//export wavetank_order
func wavetank_order(self unsafe.Pointer, request C.uint64_t, order C.int, who C.uint32_t) {
	h := hosts[self]
	h.serve(request, func(request uint64) {
		if server, ok := h.server.(Orderly); ok {
			server.Order(request, Order(order), int(who))
		} else {
			h.Refuse(request, 0)
		}
	})
}
