// How a server ends its process.
package wavetank

import (
	"fmt"
	"runtime/debug"
	"strconv"
	"strings"
	"syscall"
	_ "unsafe" // for go:linkname
)

//go:linkname virtualExit os.virtualExit
var virtualExit func(code int)

//go:linkname virtualOnPanic runtime.virtualOnPanic
var virtualOnPanic func(value interface{})

var lastPrinted []byte // in the present event

func init() { virtualExit, virtualOnPanic = onExit, onPanic }

// log.Fatal has written its reason to the trace, which a sweep does not have.
func onExit(code int) {
	leavePeek()
	h := Own()
	h.restIfStopped()
	words := "the server calls os.Exit(" + strconv.Itoa(code) + ")"
	if reason := strings.TrimSpace(string(lastPrinted)); reason != "" {
		words += " after: " + reason
	}
	h.stopIfItMay(words, StopsOnPurpose)
	tell("fatal error: " + words + "\n\n" + string(debug.Stack()))
}

func onPanic(value interface{}) { Own().stopIfItMay(fmt.Sprint("panic: ", value), false) }

// A server may end its process after a disk error. A library may also go on after an error of Journal.Save, and must
// not crash later for another reason.
func (h *Host) stopIfItMay(reason string, isOnPurpose bool) {
	if h != nil && !h.isInspected && (h.machine.hasDiskError || isOnPurpose && h.server != nil ||
		h.machine.hasFailedSave && strings.Contains(reason, errDisk.Error())) {
		h.traceLines([]byte(reason))
		h.Stop()
	}
	doubtTakenName(reason)
	watchGlobals()
}

func (h *Host) restIfStopped() {
	if h != nil && h.stopped {
		select {}
	}
}

func tell(text string) { _, _ = syscall.Write(syscall.Stderr, []byte(text)) }

// Fail ends the run as failed, because the server has broken a rule that its adapter checks. `what` continues
// "server 2 ...". Look and Entry may call it, too.
func (h *Host) Fail(what string) {
	leavePeek()
	if _, watches := h.server.(Watcher); h.isInspected && inspection.method == "Look" && !watches && !JudgeDuringSyncs {
		inspection.failure = what // showState knows whether the state is whole
		panic(what)
	}
	h.failUnlessInDoubt(what, h.isInspected)
}

func (h *Host) failUnlessInDoubt(what string, restsOnState bool) {
	h.waitUnlessEntry(true)
	if restsOnState && lastDoubt != "" {
		giveUp("server " + strconv.Itoa(h.ID) + " " + what + ", but " + lastDoubt + bothReadings)
	}
	watchGlobals()
	tell("broken rule: tester\nserver " + strconv.Itoa(h.ID) + " " + what + "\n")
	syscall.Exit(1)
}
