package main

import (
	"net"
	"os"
	"syscall"
	"time"
	"wavetank"

	"golang.org/x/sys/unix"
)

var idAtInit, nameAtInit = os.Getpid(), get(os.Hostname())

func askSocket(of interface{}, ask func(fd int)) {
	must(get(of.(syscall.Conn).SyscallConn()).Control(func(fd uintptr) { ask(int(fd)) }))
}

// What libraries ask for their statistics. The case fails at its end, which no question may turn into UNKNOWN.
func testQuestions(*wavetank.Host) {
	expect(idAtInit == 1<<22 && nameAtInit == "localhost", "the initialization sees", idAtInit, nameAtInit)
	first, second, _, _ := pipe()
	must(first.(*net.TCPConn).SetLinger(7))
	get(second.Write([]byte("abc")))
	time.Sleep(5 * time.Second)
	askSocket(first, func(fd int) {
		expect(*get(unix.GetsockoptLinger(fd, unix.SOL_SOCKET, unix.SO_LINGER)) == unix.Linger{Onoff: 1, Linger: 7})
		expect(*get(unix.GetsockoptTimeval(fd, unix.SOL_SOCKET, unix.SO_RCVTIMEO)) == unix.Timeval{})
		expect(get(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_TYPE)) == unix.SOCK_STREAM)
		expect(get(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_DOMAIN)) == unix.AF_INET)
		expect(get(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_RCVBUF)) > 0)
		expect(get(unix.GetsockoptInt(fd, unix.SOL_TCP, unix.TCP_NODELAY)) == 1) // package net has set it
		expect(get(unix.GetsockoptTCPInfo(fd, unix.SOL_TCP, unix.TCP_INFO)).State == unix.BPF_TCP_ESTABLISHED)
		expect(get(unix.IoctlGetInt(fd, unix.SIOCINQ)) == 3 && get(unix.IoctlGetInt(fd, unix.SIOCOUTQ)) == 0)
		_, err := unix.GetsockoptInt(fd, unix.SOL_TCP, 9999)
		expectError(err, unix.ENOPROTOOPT)
	})
	askSocket(get(net.Listen("tcp", ":0")), func(fd int) {
		expect(get(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_ACCEPTCONN)) == 1)
		expect(get(unix.GetsockoptTCPInfo(fd, unix.SOL_TCP, unix.TCP_INFO)).State == unix.BPF_TCP_LISTEN)
	})

	var byPath, byFile syscall.Statfs_t
	must(syscall.Statfs(".", &byPath))
	must(syscall.Fstatfs(int(get(os.Create("file")).Fd()), &byFile))
	expect(byPath == byFile && byPath.Bavail*uint64(byPath.Bsize) > 100<<30 && byPath.Bavail <= byPath.Blocks, byPath, byFile)
	expectError(syscall.Statfs("missing", &byPath), syscall.ENOENT)
	must(syscall.Statfs("/proc/self", &byPath))
	expect(byPath.Type == unix.PROC_SUPER_MAGIC)
	_, err := syscall.Getxattr("file", "user.name", nil)
	expectError(err, syscall.ENODATA)
	panic("all questions are answered")
}
