package checks

// All servers share the solution's global variables. The tester of 2026 gives each server a process instead.

import (
	"hash/crc64"
	"math"
	"reflect"
	"strings"
	"wavetank"
)

type global struct {
	name    string
	value   reflect.Value
	first   reflect.Value // a copy of it from before the first run
	content uint64        // at the beginning of this run
}

var globals []*global

// AddGlobal is called for each variable of the solution's packages.
func AddGlobal(name string, pointer interface{}) {
	globals = append(globals, &global{name: name, value: reflect.ValueOf(pointer).Elem()})
}

var hasChangedGlobal bool

// A counter among them would make the repetition of a run differ.
func resetGlobals() {
	for _, g := range globals {
		if !g.first.IsValid() {
			g.first = reflect.New(g.value.Type()).Elem()
			g.first.Set(g.value)
		}
		g.value.Set(g.first)
		if g.value.Kind() == reflect.Map && !g.value.IsNil() && g.value.Len() == 0 {
			g.value.Set(reflect.MakeMap(g.value.Type()))
		}
	}
	hasChangedGlobal = false
	for i := 0; i < len(globals) && Year.Processes; i++ {
		globals[i].content = contentOf(globals[i].value, depthMax)
	}
}

// Once a server has changed a variable, the others see what they would not see in the course.
func watchGlobals() {
	for i := 0; i < len(globals) && Year.Processes && !hasChangedGlobal; i++ {
		g := globals[i]
		hasChangedGlobal = g.value.Kind() == reflect.Chan && !g.value.IsNil() || contentOf(g.value, depthMax) != g.content
		if hasChangedGlobal {
			wavetank.Doubt(wavetank.Check{What: "servers with separate global variables",
				MissingBecause: "the servers change the global variable " + g.name + ", which they share here, but not " +
					"in the course of 2026; make it a field of Raft"})
		}
	}
}

const depthMax = 8

// What a Raft does cannot depend on changes in the values of these packages, or only by chance.
const harmlessPackages = " log log/slog os regexp math/rand math/rand/v2 reflect text/template "

var sums = crc64.MakeTable(crc64.ISO)

// A hash of all that the value holds, or points to.
func contentOf(value reflect.Value, depth int) (sum uint64) {
	if !value.IsValid() || depth == 0 || value.Type().String() == "time.Location" ||
		strings.Contains(harmlessPackages, " "+value.Type().PkgPath()+" ") {
		return 0
	}
	add := func(part reflect.Value) { sum = sum*1099511628211 + contentOf(part, depth-1) + 1 }
	switch kind := value.Kind(); {
	case kind == reflect.Bool && value.Bool():
		return 1
	case value.CanInt():
		return uint64(value.Int())
	case value.CanUint():
		return value.Uint()
	case value.CanFloat():
		return math.Float64bits(value.Float())
	case kind == reflect.String:
		return crc64.Update(uint64(value.Len()), sums, []byte(value.String()))
	case kind == reflect.Func || kind == reflect.Chan || kind == reflect.UnsafePointer:
		return uint64(value.Pointer())
	case (kind == reflect.Ptr || kind == reflect.Interface) && !value.IsNil():
		add(value.Elem())
	case kind == reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			add(value.Field(i))
		}
	case kind == reflect.Slice || kind == reflect.Array:
		for i := 0; i < value.Len(); i++ {
			add(value.Index(i))
		}
	case kind == reflect.Map:
		for each := value.MapRange(); each.Next(); {
			sum += (2*contentOf(each.Key(), depth-1) + 1) * (contentOf(each.Value(), depth-1)*1099511628211 + 1)
		}
	}
	return sum
}
