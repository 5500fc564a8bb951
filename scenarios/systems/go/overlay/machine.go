// Lets package wavetank take the place of Linux for sockets and files (../src/wavetank/machine.go). The hooks are at
// the system calls, because those are the same in each version of Go.
package main

import "fmt"

// The arguments of a system call may point into the stack, which moves if the hook needs more of it.
func hookOfCall(args string) string {
	return fmt.Sprintf("if virtualCall != nil { args := [6]uintptr{%s}; "+
		"if r, e, isDone := virtualTry(trap, &args); isDone { return r, 0, e }; "+
		"a1, a2, a3 = args[0], args[1], args[2]", args)
}

var (
	hookOf3 = hookOfCall("a1, a2, a3") + " }"
	hookOf6 = hookOfCall("a1, a2, a3, a4, a5, a6") + "; a4, a5, a6 = args[3], args[4], args[5] }"
	// Go's own RawSyscall6 becomes the way to Linux.
	realCall = edit{`\bRawSyscall6(\(trap,|\n)`, "virtualRealCall6$1"}
)

const ownServer = "if server == DefaultServer { server = virtualOwnServer() }"

var machine = []change{
	in("runtime/internal/syscall/syscall_linux.go", until(22), realCall),
	in("syscall/syscall_linux.go", all, realCall,
		begin("(?:Raw)?Syscall", hookOf3), begin("Syscall6", hookOf6),
		// These go through the C library.
		begin("Set(?:(?:e|re|res)?[ug]id|groups)", "virtualAsk(SYS_SETUID)")),
	in("syscall/virtual_hooks.go", all, begin("RawSyscall6", hookOf6)),
	in("syscall/zsyscall_linux_amd64.go", all, edit{`\brawSyscallNoError\(`, "virtualWithoutError("}),
	in("syscall/zsysnum_linux_amd64.go", all,
		edit{`SYS_(\w+) += (\d+)`, `$0); var _ = virtualName($2, "$1"); const (`}),
	in("syscall/exec_unix.go", all, begin("forkExec", "virtualAsk(SYS_EXECVE)")),
	// The stack must not grow in a forked child.
	in("syscall/exec_linux.go", all, edit{`\bRawSyscall(6?)\(`, "virtualRealCall$1("}),
	// Assembly code outside of Go, as in x/sys/unix.Sync, only tells the scheduler of its call. Go itself gets a copy.
	in("runtime/proc.go", all, edit{`(?s)(\nfunc entersyscall\(\) \{)(.*?\n\})`,
		"$1 if virtualAssembly != nil && getg().labels != nil { virtualAssembly() }$2\n\n" +
			"//go:linkname virtualAssembly\nvar virtualAssembly func()\n\n" +
			"//go:linkname virtualEnter\n//go:nosplit\nfunc virtualEnter() {$2"}),
	in("runtime/cgocall.go", all, edit{`\tentersyscall\(\)`, "\tvirtualEnter()"}),
	in("syscall/syscall_linux.go", all, edit{` runtime\.entersyscall\n`, " runtime.virtualEnter\n"}),
	in("syscall/syscall_linux_amd64.go", all, edit{`:= gettimeofday\(`, ":= virtualTimeOfDay("}),
	in("internal/poll/fd_poll_runtime.go", all,
		unlessPolled("Open", "uintptr(fd.Sysfd), 0, 0", "(uintptr, int)", "uintptr(fd.Sysfd), r"),
		unlessPolled("Reset", "pd.runtimeCtx, mode, 0", "int", "r"),
		unlessPolled("Wait", "pd.runtimeCtx, mode, 0", "int", "r"),
		unlessPolled("SetDeadline", "fd.pd.runtimeCtx, mode, d"),
		unlessPolled("Unblock", "pd.runtimeCtx, 0, 0"),
		unlessPolled("Close", "pd.runtimeCtx, 0, 0")),
	in("net/lookup.go", all,
		begin(`\(r \*Resolver\) lookupIPAddr`, "host = virtualResolve(host)"),
		begin(`\(r \*Resolver\) LookupHost`, "host = virtualResolve(host)")),

	// Each server would have these to itself if it were a process.
	in("net/rpc/server.go", all,
		begin(`\(server \*Server\) register`, ownServer),
		begin(`\(server \*Server\) ServeCodec`, ownServer),
		begin(`\(server \*Server\) ServeRequest`, ownServer)),
	in("net/http/server.go", all,
		begin(`\(mux \*ServeMux\) (?:Handler|ServeHTTP|Handle|HandleFunc)`, "mux = mux.virtualOwn()"),
		edit{`\bDefaultServeMux\.(\w+[.(])`, "DefaultServeMux.virtualOwn().$1"}),
	in("net/http/transport.go", all,
		begin(`\(t \*Transport\) (?:roundTrip|CloseIdleConnections|CancelRequest)`, "t = t.virtualOwn()")),
	// The log stays in the trace, and no signal comes.
	in("log/log.go", all, begin("SetOutput", "if virtualIsSimulated() && w != io.Discard { return }")),
	in("os/signal/signal.go", all, begin("(?:Notify|Ignore|Reset)", "if virtualIsSimulated() { return }")),
}

// Makes a call of the runtime's poller only if the hook does not. `result` is the type and the value for the hook's r.
func unlessPolled(request string, hookArguments string, result ...string) edit {
	kind, value, keyword := "", "", ""
	if len(result) > 0 {
		kind, value, keyword = result[0], result[1], "return"
	}
	return edit{`runtime_poll` + request + `\((uintptr\(fd|pd\.|fd\.).*`, fmt.Sprintf(
		"func() %s { if r, isDone := virtualAsk(%q, %s); isDone { _ = r; return %s }; %s $0 }()", kind, request, hookArguments, value, keyword)}
}
