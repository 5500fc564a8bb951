// Changes that only save time. A seed is a short process, with many short goroutines and many calls between C and Go.
package main

const stackBytes = "16 << 10"

var channelLock = edit{`\b(?:un)?lock\((&[\w.\[\]]+\.lock|\(\*mutex\)\(chanLock\))\)`, "_ = $1"}

var speed = []change{
	// Stacks begin large enough for most goroutines, because growing copies them.
	in("runtime/stack.go", all, edit{`(var startingStackSize uint32 =).*`, "$1 " + stackBytes},
		begin("gcComputeStartingStackSize", "return"), begin("shrinkstack", "return")),
	in("runtime/proc.go", all, edit{`newg = malg\(\w+\)`, "newg = malg(" + stackBytes + ")"}),
	// Huge pages spare most page faults.
	in("runtime/mem_linux.go", all, edit{`"runtime: cannot map pages in arena address space"\)\n\t\}`, "$0; madvise(v, n, _MADV_HUGEPAGE)"}),
	// The caller of a collection is locked to its thread, so each Gosched would switch threads twice.
	in("runtime/mgc.go", all, edit{`== n\+1 && sweepone\(\) != \^uintptr\(0\) \{`, "$0 continue"}),
	// Only one thread runs goroutines, and nothing interrupts it. So these need no atomic instructions.
	in("runtime/proc.go", only(19),
		begin("casgstatus", "if gcphase == _GCoff && gp.atomicstatus == oldval { gp.atomicstatus = newval; return }")),
	in("runtime/chan.go", only(19), channelLock),
	in("runtime/select.go", only(19), channelLock),
	in("runtime/cgocall.go", all, begin("cgoCheckPointer", "return"),
		begin("cgocall", "if virtualIsQuick { virtualIsQuick = false; return asmcgocall(fn, arg) }")),
	// Each decoder would compile the code that reads the description of a type.
	in("encoding/gob/decode.go", all, begin(`\(dec \*Decoder\) getDecEnginePtr`,
		"if remoteId == tWireType && ut == wireTypeUserInfo { if virtualWireEngine != nil { return virtualWireEngine, nil }; "+
			"defer func() { virtualWireEngine = enginePtr }() }"),
		edit{`\tdec(\.decodeStruct\(\*enginePtr)`, "\tstate.dec$1"}),
	// A Raft saves its whole log with a new encoder, whose buffer would grow in many steps.
	in("encoding/gob/encoder.go", all, edit{`\tenc\.byteBuf\.Reset\(\)`,
		"\tenc.byteBuf.data, virtualBuffer = virtualBuffer[:0], nil; " +
			"defer func() { virtualBuffer, enc.byteBuf.data = enc.byteBuf.data, nil }()"}),
	// A log has many commands of one type.
	in("encoding/gob/encode.go", all, edit{`concreteTypeToName\.Load\(`, "virtualNameOf("}),
	in("encoding/gob/type.go", all,
		begin("validUserType", "if virtualUser != nil && rt == virtualUser.user { return virtualUser, nil }"),
		edit{`return (ui\.\(\*userTypeInfo\)), nil`, "virtualUser = $1; return virtualUser, nil"},
		begin("lookupTypeInfo", "if rt == virtualType && virtualInfo != nil { return virtualInfo }"),
		edit{`\n\treturn m\[rt\]\n\}`, "\n\tvirtualType, virtualInfo = rt, m[rt]; return virtualInfo\n}"}),
}
