// Package codec encodes the arguments and replies of calls.
//
// Each message is what a new gob.Encoder would write: the descriptions of its types, and then its value. Making and
// reading the descriptions takes most of the time, so encoders and decoders that know them already are kept.
package codec

import (
	"bytes"
	"encoding/gob"
	"reflect"
)

type encoder struct {
	out          bytes.Buffer
	gob          *gob.Encoder
	descriptions []byte
}

type decoder struct {
	descriptions string // that it has read
	in           bytes.Reader
	gob          *gob.Decoder
}

var (
	encoders = map[reflect.Type]*encoder{}
	decoders = map[string]*decoder{} // by their descriptions
)

// Returns the size of the descriptions before the value.
func descriptionsIn(stream []byte) int {
	for rest := stream; ; {
		size, piece := numberIn(rest)
		if id, _ := numberIn(piece); id%2 == 0 { // a description has a negative id, which is sent as an odd number
			return len(stream) - len(rest)
		}
		rest = piece[size:]
	}
}

// An unsigned number in the format of gob.
func numberIn(data []byte) (number int, rest []byte) {
	if data[0] < 0x80 {
		return int(data[0]), data[1:]
	}
	end := 1 - int(int8(data[0]))
	for _, each := range data[1:end] {
		number = number<<8 | int(each)
	}
	return number, data[end:]
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

var (
	plainFields = map[reflect.Type][]int{} // of plain structs: those that gob sends
	plainTypes  = map[reflect.Type]bool{}
)

// A plain type has no map, whose order is random, does not contain itself, and leaves its encoding to gob.
func isPlainType(kind reflect.Type) bool {
	isPlain, isKnown := plainTypes[kind]
	if isKnown {
		return isPlain
	}
	plainTypes[kind], isPlain = false, kind.Kind() != reflect.Map
	for _, name := range []string{"GobEncode", "GobDecode", "MarshalBinary", "UnmarshalBinary", "MarshalText", "UnmarshalText"} {
		_, has := reflect.PointerTo(kind).MethodByName(name)
		isPlain = isPlain && !has
	}
	switch kind.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array:
		isPlain = isPlain && isPlainType(kind.Elem())
	case reflect.Struct:
		for i := 0; i < kind.NumField(); i++ {
			if kind.Field(i).IsExported() {
				plainFields[kind], isPlain = append(plainFields[kind], i), isPlain && isPlainType(kind.Field(i).Type)
			}
		}
	}
	plainTypes[kind] = isPlain
	return isPlain
}

// If an interface holds a struct, gob describes that type inside the value, and only the first time. Requires a
// plain type.
func needsNoDescription(value reflect.Value) bool {
	switch value.Kind() {
	case reflect.Interface:
		held := value.Elem()
		return value.IsNil() || (held.Kind() == reflect.String || held.Kind() <= reflect.Complex128) && isPlainType(held.Type())
	case reflect.Pointer:
		return value.IsNil() || needsNoDescription(value.Elem())
	case reflect.Slice, reflect.Array:
		for i := 0; i < value.Len() && value.Type().Elem().Kind() > reflect.Complex128; i++ {
			if !needsNoDescription(value.Index(i)) {
				return false
			}
		}
	case reflect.Struct:
		for _, i := range plainFields[value.Type()] {
			if !needsNoDescription(value.Field(i)) {
				return false
			}
		}
	}
	return true
}

// Encode panics if gob refuses the value.
func Encode(value interface{}) []byte {
	kind := reflect.TypeOf(value)
	isPlain := value != nil && isPlainType(kind) && needsNoDescription(reflect.ValueOf(value))
	if e := encoders[kind]; e != nil && isPlain {
		e.out.Reset()
		must(e.gob.Encode(value))
		return append(e.descriptions[:len(e.descriptions):len(e.descriptions)], e.out.Bytes()...)
	}
	e := &encoder{}
	e.gob = gob.NewEncoder(&e.out)
	must(e.gob.Encode(value))
	stream := append([]byte{}, e.out.Bytes()...)
	if isPlain {
		e.descriptions, encoders[kind] = stream[:descriptionsIn(stream)], e
	}
	return stream
}

// Decode keeps no decoder that has met further descriptions, because it would refuse them the next time.
func Decode(stream []byte, to interface{}) {
	descriptions, isPlain := descriptionsIn(stream), to != nil && isPlainType(reflect.TypeOf(to))
	d := decoders[string(stream[:descriptions])]
	if d != nil && isPlain {
		delete(decoders, d.descriptions) // a method GobDecode of a value in an interface may let other goroutines run
		d.in.Reset(stream[descriptions:])
	} else {
		d = &decoder{descriptions: string(stream[:descriptions])}
		d.in.Reset(stream)
		d.gob = gob.NewDecoder(&d.in)
	}
	must(d.gob.Decode(to))
	if isPlain && needsNoDescription(reflect.ValueOf(to)) {
		decoders[d.descriptions] = d
	}
}
