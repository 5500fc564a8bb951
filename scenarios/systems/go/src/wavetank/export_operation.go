//go:build operation

package wavetank

// #include <wavetank_system.h>
// typedef const wt_operation given_operation;
import "C"

import "unsafe"

type forClients = Store

//export wavetank_operation
func wavetank_operation(self unsafe.Pointer, request C.uint64_t, given *C.given_operation) {
	h := hosts[self]
	operation := Operation{OperationKind(given.kind), copied(given.key), copied(given.value), copied(given.expected)}
	h.serve(request, func(request uint64) { h.server.Operate(request, operation) })
}
