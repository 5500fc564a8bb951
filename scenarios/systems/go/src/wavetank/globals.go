// All servers share the global variables, which real servers do not. Once a server has changed one that the program
// reads, a failure may be no bug, so it becomes UNKNOWN. ../../globals finds the variables of the program.
package wavetank

import (
	"math"
	"reflect"
	"regexp"
	"sync"
	"unsafe"
)

// SharesGlobals declares that the real servers share their global variables, too, because they run in one process.
var SharesGlobals bool

type global struct {
	name    string
	value   reflect.Value
	isRead  bool          // other than for a log
	first   reflect.Value // see ResetGlobals
	content uint64        // before the first run, or after the last change

	foreignPackage string // its import path, unless it is the user's own
	changes        int    // in this run
}

var (
	globals       []*global
	knowsContents bool
	valuesHashed  uint64
	nextWatch     uint64  // a turn
	firstState    *global // each later run names it too, so that a seed gives the same result when it is repeated
)

// AddGlobal is called by code that build.sh generates.
func AddGlobal(name string, pointer interface{}, isRead bool) {
	globals = append(globals, &global{name: name, value: reflect.ValueOf(pointer).Elem(), isRead: isRead})
}

// AddForeignGlobal is called by code that build.sh generates.
func AddForeignGlobal(name string, pointer interface{}, of string) {
	globals = append(globals, &global{name: name, value: reflect.ValueOf(pointer).Elem(), isRead: true, foreignPackage: of})
}

// ResetGlobals is for BeginRun. It gives each global variable of the user's packages the value that it had before the
// first run, and empties the maps that were empty. It leaves the values behind other pointers as they are.
func ResetGlobals() {
	for _, g := range globals {
		if g.foreignPackage != "" {
			continue
		}
		if !g.first.IsValid() {
			g.first = reflect.New(g.value.Type()).Elem()
			g.first.Set(g.value)
		}
		g.value.Set(g.first)
		if g.value.Kind() == reflect.Map && !g.value.IsNil() && g.value.Len() == 0 {
			g.value.Set(reflect.MakeMap(g.value.Type()))
		}
	}
}

func noteFirstGlobals() {
	for _, g := range globals {
		if g.changes = 0; !knowsContents && g.isRead && !SharesGlobals {
			g.content = contentOf(g.value, depthMax)
		}
	}
	knowsContents, nextWatch = true, 0
}

const separateGlobals = "servers with separate global variables"

// A change may be undone later, and a run may end without a call of the kit. Large tables are looked at less often.
func watchGlobalsNowAndThen() {
	if calls >= nextWatch {
		valuesHashed = 0
		watchGlobals()
		nextWatch = calls + 1 + valuesHashed/4
	}
}

func watchGlobals() {
	if SharesGlobals || !knowsContents || hasRemark(separateGlobals) {
		return
	}
	for i := 0; i < len(globals) && firstState == nil; i++ {
		if globals[i].isRead && globals[i].holdsState() {
			firstState = globals[i]
		}
	}
	g := firstState
	if g == nil {
		return
	}
	name, mark := g.name, "mark it with //wavetank:shared"
	if g.foreignPackage != "" {
		name, mark = name+" of "+g.foreignPackage, "write //wavetank:shares "+g.foreignPackage+" in your adapter"
	}
	Doubt(Check{separateGlobals, "the servers change the global variable " + name + ", which they share here. " +
		"Move it into the struct of a server. If sharing does no harm, " + mark})
}

// Users cannot mark a variable of a foreign package. So one change is taken for its initialization.
func (g *global) holdsState() bool {
	if content := contentOf(g.value, depthMax); content != g.content {
		g.content, g.changes = content, g.changes+1
	}
	isChannel := g.value.Kind() == reflect.Chan && !g.value.IsNil()
	return g.changes > 1 || g.foreignPackage == "" && (g.changes > 0 || isChannel)
}

// How Prometheus, go-metrics, expvar, flag and database/sql refuse a name that their global table already has.
var takenName = regexp.MustCompile(`duplicate metric|previously registered descriptor|Reuse of exported var name|` +
	`flag redefined|Register called twice`)

// `reason` is why a server ends its process.
func doubtTakenName(reason string) {
	if takenName.MatchString(reason) && !SharesGlobals && !hasRemark(separateGlobals) {
		Doubt(Check{separateGlobals, "a server registers a name in a global table, which the servers share here. Register " +
			"it only once, or in a table of that server. For Prometheus, begin Start with " +
			"prometheus.DefaultRegisterer = prometheus.NewRegistry()"})
	}
}

// A global mutex does harm only if one server waits for another one.
func (h *Host) doubtSharedLock(lock *sync.Mutex, isShared bool) {
	for i := 0; i < len(claims) && !SharesGlobals; i++ {
		c := &claims[i]
		if c.lock != lock || c.isShared && isShared {
			continue
		}
		if c.host != nil && c.host != h && !hasRemark(separateGlobals) {
			hook := virtualClaim
			virtualClaim = nil // the message may need locks
			Doubt(Check{separateGlobals, caller() + " waits for " + nameOfLock(lock) + ", which another server holds. " +
				"Give each server a mutex of its own"})
			virtualClaim = hook
		}
		return
	}
}

func nameOfLock(lock *sync.Mutex) string {
	for _, g := range globals {
		if uintptr(unsafe.Pointer(lock))-g.value.UnsafeAddr() < g.value.Type().Size() ||
			g.value.Kind() == reflect.Ptr && uintptr(unsafe.Pointer(lock))-g.value.Pointer() < g.value.Type().Elem().Size() {
			return "the mutex of the global variable " + g.name
		}
	}
	return "a global mutex"
}

const depthMax = 8

// What a Raft does cannot depend on changes in the values of these types, or only by chance. The kit gives each server
// its own copy of an http.Transport.
var harmlessTypes = regexp.MustCompile(`^(log|log/slog|os|regexp|math/rand|math/rand/v2|reflect|expvar|\w+/template|encoding/\w+)\.\w+$|` +
	`^(sync\.(Pool|Mutex|RWMutex)|time\.Location|net/http\.Transport)$|(?i:logger\w*$|metric)|` +
	`/(zap|zapcore|logrus|zerolog|go-hclog|glog|klog|prometheus|go.opentelemetry.io|protobuf|go-msgpack|codec)[./]`)

var isHarmlessType = map[reflect.Type]bool{}

func isHarmless(of reflect.Type) bool {
	harmless, isKnown := isHarmlessType[of]
	if !isKnown {
		named := of
		if named.Kind() == reflect.Ptr {
			named = named.Elem()
		}
		harmless = named.Name() != "" && harmlessTypes.MatchString(named.PkgPath()+"."+named.Name())
		isHarmlessType[of] = harmless
	}
	return harmless
}

// A hash of all that the value holds, or points to.
func contentOf(value reflect.Value, depth int) (sum uint64) {
	if valuesHashed++; !value.IsValid() || depth == 0 || isHarmless(value.Type()) {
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
		for text, i := value.String(), 0; i < len(text); i++ {
			sum = sum*1099511628211 + uint64(text[i]) + 1
		}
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
