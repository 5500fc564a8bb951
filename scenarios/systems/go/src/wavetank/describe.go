package wavetank

// #include <wavetank_system.h>
import "C"

import (
	"fmt"
	"reflect"
	"strings"
	"unsafe"
)

// A Describer says in one line what a message is that it has just sent. Describe is only called for runs that
// people look at. It must not block, change anything, or call the host.
type Describer interface {
	Describe(message []byte) string
}

// Fields returns "{Term:4 Entries:[3] Success:false}" for a struct, or a pointer to one. Of slices and maps it
// gives the length. It leaves out private fields and empty texts.
func Fields(value interface{}) string { return inWords(reflect.ValueOf(value), 3) }

func inWords(value reflect.Value, depth int) string {
	switch value.Kind() {
	case reflect.Invalid:
		return "nil"
	case reflect.Ptr, reflect.Interface:
		return inWords(value.Elem(), depth)
	case reflect.Slice, reflect.Array, reflect.Map:
		return fmt.Sprintf("[%d]", value.Len())
	case reflect.Struct:
		var parts []string
		for i := 0; i < value.NumField() && depth > 0; i++ {
			if field := value.Type().Field(i); field.IsExported() {
				if words := inWords(value.Field(i), depth-1); words != `""` {
					parts = append(parts, field.Name+":"+words)
				}
			}
		}
		return "{" + strings.Join(parts, " ") + "}"
	case reflect.String:
		text := fmt.Sprintf("%.24q", value.String())
		if len(text) > 40 { // binary data
			return fmt.Sprintf("[%d]", value.Len())
		}
		return text
	case reflect.Chan, reflect.Func, reflect.UnsafePointer:
		return `""`
	}
	return fmt.Sprint(value)
}

func fill(text *C.char, size C.size_t, words string) {
	copy(unsafe.Slice((*byte)(unsafe.Pointer(text)), size-1), words)
}

//export wavetank_describe
func wavetank_describe(self unsafe.Pointer, message C.wt_bytes, text *C.char, size C.size_t) {
	h, bytes := hosts[self], copied(message)
	if server, ok := h.server.(Describer); ok {
		// Only runs that people look at call it, and these must end as the others do.
		fill(text, size, h.inspect("Describe", func() { fill(text, size, server.Describe(bytes)) }))
	}
}

//export wavetank_deadlock
func wavetank_deadlock(self unsafe.Pointer, text *C.char, size C.size_t) {
	fill(text, size, hosts[self].whyStuck())
}
