package labrpc

// Each message is what a new gob.Encoder would write: the descriptions of its types, and then its value. Making and
// reading the descriptions takes most of the time, so encoders and decoders that know them already are kept.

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
	in     bytes.Reader
	gob    *gob.Decoder
	isBusy bool // a method GobDecode may let other goroutines run
}

var (
	encoders = map[reflect.Type]*encoder{}
	decoders = map[string]*decoder{} // by the descriptions that they have read
)

// Returns the size of the descriptions. A stream has further ones inside its value, if an interface there holds a type
// of the solution. Then it is not plain, and its encoder or decoder is of no use for another message.
func split(stream []byte) (descriptions int, isPlain bool) {
	for rest := stream; len(rest) > 0; {
		size, piece := numberIn(rest)
		if id, _ := numberIn(piece); id%2 == 0 { // a description has a negative id, which is sent as an odd number
			return len(stream) - len(rest), len(piece) == size
		}
		rest = piece[size:]
	}
	return 0, false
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

func encode(value interface{}) []byte {
	kind := reflect.TypeOf(value)
	if e := encoders[kind]; e != nil {
		encoders[kind] = nil // a method GobEncode may let other goroutines run
		e.out.Reset()
		must(e.gob.Encode(value))
		if descriptions, isPlain := split(e.out.Bytes()); isPlain && descriptions == 0 {
			encoders[kind] = e
			return append(e.descriptions[:len(e.descriptions):len(e.descriptions)], e.out.Bytes()...)
		}
	}
	e := &encoder{}
	e.gob = gob.NewEncoder(&e.out)
	must(e.gob.Encode(value))
	stream := append([]byte{}, e.out.Bytes()...)
	if descriptions, isPlain := split(stream); isPlain {
		e.descriptions, encoders[kind] = stream[:descriptions], e
	}
	return stream
}

func decode(stream []byte, to interface{}) {
	descriptions, isPlain := split(stream)
	d := decoders[string(stream[:descriptions])]
	if d != nil && isPlain && !d.isBusy {
		d.in.Reset(stream[descriptions:])
	} else {
		d = &decoder{}
		d.in.Reset(stream)
		d.gob = gob.NewDecoder(&d.in)
		if isPlain {
			decoders[string(stream[:descriptions])] = d
		}
	}
	d.isBusy = true
	must(d.gob.Decode(to))
	d.isBusy = false
}
