// Changes that only save time. A seed is a short process, with many short goroutines and many calls between C and Go.
package main

const stackBytes = "16 << 10"

var speed = []change{
	// Stacks begin large enough for most goroutines, because growing copies them.
	in("runtime/stack.go", all, edit{`(var startingStackSize uint32 =).*`, "$1 " + stackBytes},
		begin("gcComputeStartingStackSize", "return"), begin("shrinkstack", "return")),
	in("runtime/proc.go", all, edit{`newg = malg\(\w+\)`, "newg = malg(" + stackBytes + ")"}),
	// Huge pages spare most page faults.
	in("runtime/mem_linux.go", all, edit{`"runtime: cannot map pages in arena address space"\)\n\t\}`, "$0; madvise(v, n, _MADV_HUGEPAGE)"}),
	in("runtime/cgocall.go", all, begin("cgoCheckPointer", "return"),
		begin("cgocall", "if virtualIsQuick { virtualIsQuick = false; return asmcgocall(fn, arg) }")),
	// Each decoder would compile the code that reads the description of a type.
	in("encoding/gob/decode.go", all, begin(`\(dec \*Decoder\) getDecEnginePtr`,
		"if remoteId == tWireType && ut == wireTypeUserInfo { if virtualWireEngine != nil { return virtualWireEngine, nil }; "+
			"defer func() { virtualWireEngine = enginePtr }() }"),
		edit{`\tdec(\.decodeStruct\(\*enginePtr)`, "\tstate.dec$1"}),
	// A log has many commands of one type.
	in("encoding/gob/type.go", all,
		begin("lookupTypeInfo", "if rt == virtualType && virtualInfo != nil { return virtualInfo }"),
		edit{`\n\treturn m\[rt\]\n\}`, "\n\tvirtualType, virtualInfo = rt, m[rt]; return virtualInfo\n}"}),
}
