// What ordinary programs do with the clock, errors and connections.
package main

import (
	"errors"
	"log"
	"net"
	"os"
	"syscall"
	"time"
	"wavetank"
)

func testClock(host *wavetank.Host) {
	for _, length := range []time.Duration{20 * time.Microsecond, 300 * time.Millisecond} {
		for begin := time.Now(); time.Since(begin) < length; {
		}
		for end := time.Now().Add(length); time.Now().Before(end); {
		}
	}
	file := get(os.Create("file"))
	for _, call := range []func(){func() { get(file.WriteString("a")) }, func() { host.Write("other", 0, []byte{1}) }} {
		for i := 0; i < 1100; i++ {
			begin := time.Now()
			call()
			expect(time.Since(begin).Microseconds() > 0, "a call takes no time")
		}
	}
	begin := time.Now()
	expect(time.Since(begin) > 0, "the clock stands still")
	time.Sleep(time.Millisecond)
	expect(time.Since(begin) >= time.Millisecond, "a timer is early")
	var now syscall.Timeval
	must(syscall.Gettimeofday(&now))
	expect(time.Since(time.Unix(now.Unix())).Abs() < time.Second, "the clock is real")
}

// The clock of server 1 is set back by an hour after 1 s, and ahead by two hours after 3 s.
func testSteps(host *wavetank.Host) {
	for _, step := range []time.Duration{-time.Hour, 2 * time.Hour} {
		begin := time.Now()
		time.Sleep(2 * time.Second)
		if host.ID != 1 {
			step = 0
		}
		expect(time.Since(begin).Round(time.Second) == 2*time.Second, "the monotonic clock jumps")
		expect(time.Now().Round(0).Sub(begin).Round(time.Second) == 2*time.Second+step, "the wall clock is wrong")
	}
}

// Server 2 writes until its disk fails. It tells server 1 of the error, and of its next start.
func afterDiskError(end func(err error)) func(*wavetank.Host) {
	return func(host *wavetank.Host) {
		for host.ID == 1 && promised.lives < 2 {
			time.Sleep(time.Second)
		}
		if host.ID != 2 {
			return
		}
		if promised.lives > 0 {
			promised.lives++
			return
		}
		var err error
		for file := get(os.Create("file")); err == nil; time.Sleep(10 * time.Millisecond) {
			if _, err = file.WriteString("a line\n"); err == nil {
				err = file.Sync()
			}
		}
		expect(errors.Is(err, syscall.EIO) || errors.Is(err, syscall.ENOSPC), err)
		promised.lives++
		end(err)
	}
}

func init() {
	cases["error_goes_on"] = afterDiskError(func(error) { promised.lives++ })
	cases["error_panics"] = afterDiskError(func(err error) { panic(err) })
	cases["error_is_fatal"] = afterDiskError(func(err error) { log.Fatal(err) })
	cases["exits"] = func(*wavetank.Host) { log.Fatal("for no reason") }
}

// Go ignores SIGPIPE on a socket.
func testBrokenPipe(*wavetank.Host) {
	first, second, _, _ := pipe()
	must(second.Close())
	var err error
	for ; !errors.Is(err, syscall.EPIPE); time.Sleep(100 * time.Millisecond) {
		_, err = first.Write([]byte("a"))
	}
}

// Server 2 loses its power while two connections are idle. Package net turns keepalive on unless it is told not to.
func testKeepalive(host *wavetank.Host) {
	if host.ID == 2 {
		for listener := get(net.Listen("tcp", ":7000")); ; {
			defer get(listener.Accept()).Close()
		}
	}
	if host.ID != 1 {
		return
	}
	time.Sleep(100 * time.Millisecond)
	probed, silent := get(net.Dial("tcp", "server2:7000")), get((&net.Dialer{KeepAlive: -1}).Dial("tcp", "server2:7000"))
	must(silent.SetDeadline(time.Now().Add(200 * time.Second)))
	_, err := probed.Read(make([]byte, 1))
	expectError(err, syscall.ECONNRESET)
	_, err = silent.Read(make([]byte, 1))
	expectError(err, os.ErrDeadlineExceeded)
}

var temporaryAtInit = os.TempDir()

func testVariables(*wavetank.Host) {
	for _, folder := range []string{temporaryAtInit, get(os.UserHomeDir())} {
		get(os.CreateTemp(folder, ""))
	}
	expect(os.Getenv("CASE") == "variables")
	expect(string(get(os.ReadFile("//etc/../etc/passwd"))) == string(get(os.ReadFile("/etc/passwd"))))
	get(get(os.Open("/dev/urandom")).Read(make([]byte, 8)))
}

// The working folder has the file "precious".
func changeFilesAtInit() {
	expect(string(get(os.ReadFile("precious"))) == "data\n")
	must(os.WriteFile("precious", nil, 0o644))
	must(os.Rename("precious", "moved"))
	must(os.Remove("precious"))
	must(os.MkdirAll("made/by/init", 0o755))
}
