// What a result says about the checks of an adapter, and about what a run could not test.
package wavetank

/*
#include <stdlib.h>
#include <wavetank_system.h>

typedef const wt_check shown_check;
*/
import "C"

import (
	"fmt"
	"reflect"
	"regexp"
	"syscall"
	"unsafe"
)

// A Check is something that an adapter checks itself, with Host.Fail. A result says "Wavetank did not check
// What, because MissingBecause".
type Check struct {
	What           string
	MissingBecause string // empty if it was checked
}

// Checks, if it is set, is called at the end of each run. It must not block or call a host.
var Checks func() []Check

type remark struct {
	Check
	effect C.int
}

var remarks []remark // of this run

// Note says that this run could not check something. If the run fails, its result shows the reason, too.
func Note(check Check) { addRemark(remark{check, C.WT_MAY_EXPLAIN_FAILURE}, "wavetank notes: ") }

// Doubt is like Note, for a difference from the real world that can make a correct library fail. So a failure of
// this run becomes UNKNOWN.
func Doubt(check Check) { addRemark(doubtOf(check), "wavetank cannot judge this: ") }

func doubtOf(check Check) remark { return remark{check, C.WT_VOIDS_FAILURE} }

// Unmet says that the scenario asks for something that this run has not done. If all runs of a file say so, the
// verdict is UNKNOWN.
func Unmet(check Check) { remarks = append(remarks, remark{check, C.WT_UNMET}) }

func hasRemark(what string) bool {
	for _, each := range remarks {
		if each.What == what {
			return true
		}
	}
	return false
}

// The printed line is for a process that ends before the run does (tools/runner/workers/process_end.cc).
func addRemark(new remark, mark string) {
	if !hasRemark(new.What) {
		remarks = append(remarks, new)
		tell(mark + new.MissingBecause + "\n")
	}
}

// Ends the run as UNKNOWN.
func giveUp(reason string) {
	leavePeek()
	tell("wavetank cannot go on: " + reason + "\n")
	syscall.Exit(1)
}

// With a slightly wrong signature, an optional method would switch its checks off. A method that has nothing but the
// name in common with it belongs to the library.
func checkSignatures(server Server) {
	own := reflect.TypeOf(server)
	if own.Kind() != reflect.Pointer {
		own = reflect.PointerTo(own)
	}
	for _, each := range optionalMethods {
		wanted := each.of.Method(0)
		found, exists := own.MethodByName(wanted.Name)
		if exists && !reflect.TypeOf(server).Implements(each.of) && each.similar.MatchString(found.Type.String()) {
			giveUp(fmt.Sprintf("the method %s of the server %T is not used: it is a %v, and must be a %v "+
				"of the type that Start returns", wanted.Name, server, found.Type, wanted.Type))
		}
	}
}

var optionalMethods = []struct {
	of      reflect.Type
	similar *regexp.Regexp
}{
	{reflect.TypeOf((*Open)(nil)).Elem(), regexp.MustCompile(`\) \((u?int\d*, |.*, (\[\]uint8|string))`)},
	{reflect.TypeOf((*Orderly)(nil)).Elem(), regexp.MustCompile(`wavetank\.Order`)},
}

var shownChecks []unsafe.Pointer // valid until the next call

//export wavetank_checks
func wavetank_checks(checks **C.shown_check) C.size_t {
	defer func() { giveUpForPanic("wavetank.Checks", recover()) }()
	watchGlobals()
	var own []remark
	if Checks != nil {
		for _, check := range Checks() {
			own = append(own, remark{Check: check})
		}
	}
	own = append(append(append(own, remarks...), checksOfHoldUps()...), checksOfStates()...)
	for _, memory := range shownChecks {
		C.free(memory)
	}
	shownChecks = []unsafe.Pointer{C.calloc(C.size_t(len(own)+1), C.sizeof_wt_check)}
	text := func(words string) *C.char {
		if words == "" {
			return nil
		}
		copied := C.CString(words)
		shownChecks = append(shownChecks, unsafe.Pointer(copied))
		return copied
	}
	*checks = (*C.shown_check)(shownChecks[0])
	shown := unsafe.Slice(*checks, len(own))[:0]
	for _, each := range own {
		if each.What != "" {
			shown = append(shown, C.shown_check{what: text(each.What), missing_because: text(each.MissingBecause), effect: each.effect})
		}
	}
	return C.size_t(len(shown))
}
