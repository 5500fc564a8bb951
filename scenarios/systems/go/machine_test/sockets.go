package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand"
	"net"
	"net/http"
	"net/rpc"
	"os"
	"syscall"
	"testing"
	"time"
	"wavetank"

	"golang.org/x/net/nettest"
)

func pipe() (net.Conn, net.Conn, func(), error) {
	listener := get(net.Listen("tcp", "localhost:0"))
	defer listener.Close()
	first := get(net.Dial("tcp", listener.Addr().String()))
	second := get(listener.Accept())
	expect(first.LocalAddr().String() == second.RemoteAddr().String(), first.LocalAddr(), second.RemoteAddr())
	return first, second, func() { first.Close(); second.Close() }, nil
}

func testConn(host *wavetank.Host) {
	if host.ID != 1 {
		return
	}
	testing.Init()
	must(flag.CommandLine.Parse([]string{"-test.v"}))
	passed := make(chan bool)
	test := testing.InternalTest{Name: "Test", F: func(t *testing.T) {
		passed <- t.Run("Conn", func(t *testing.T) { nettest.TestConn(t, pipe) })
		select {} // testing.Main would end the process
	}}
	go testing.Main(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{test}, nil, nil)
	expect(<-passed, "nettest.TestConn fails; the trace says why")
}

func serve(handle func(net.Conn)) {
	listener := get(net.Listen("tcp", ":7000"))
	for {
		go handle(get(listener.Accept()))
	}
}

func expectError(err error, wanted error) { expect(errors.Is(err, wanted), err, "instead of", wanted) }

// Server 2 returns what it gets. It begins late, so that the buffers are full.
func testStreams(host *wavetank.Host) {
	if host.ID != 1 {
		serve(func(c net.Conn) {
			time.Sleep(time.Second)
			get(io.Copy(c, c))
			c.Close()
		})
	}
	_, err := net.Dial("tcp", "server2:7001")
	expectError(err, syscall.ECONNREFUSED)
	get(net.Listen("tcp", ":7002"))
	_, err = net.Listen("tcp", ":7002")
	expectError(err, syscall.EADDRINUSE)
	for _, size := range []int{0, 1, 3000, 3 << 20} {
		c := get(net.Dial("tcp", "10.0.0.2:7000")).(*net.TCPConn)
		data := make([]byte, size)
		rand.New(rand.NewSource(1)).Read(data)
		go func() {
			for rest := data; len(rest) > 0; time.Sleep(time.Millisecond) {
				rest = rest[get(c.Write(rest[:1+rand.Intn(len(rest))])):]
			}
			must(c.CloseWrite())
		}()
		expect(bytes.Equal(get(io.ReadAll(c)), data), "a stream of", size, "bytes has changed")
		must(c.Close())
	}
	half, _, _, _ := pipe()
	must(half.(*net.TCPConn).CloseWrite())
	_, err = half.Write([]byte{1})
	expectError(err, syscall.EPIPE)
	first, second, _, _ := pipe()
	get(first.Write([]byte("not read")))
	time.Sleep(5 * time.Second)
	second.Close()
	_, err = first.Read(make([]byte, 1))
	expectError(err, syscall.ECONNRESET)
	_, err = first.Write([]byte{1})
	expectError(err, syscall.EPIPE)
}

func testOptions(*wavetank.Host) {
	first, second, _, _ := pipe()
	for early := time.Duration(0); early < 100; early++ { // each look at the clock takes a nanosecond
		time.Sleep(time.Millisecond)
		must(first.SetReadDeadline(time.Unix(0, int64(early))))
		_, err := first.Read(make([]byte, 1))
		expectError(err, os.ErrDeadlineExceeded)
	}
	must(first.(*net.TCPConn).SetLinger(0))
	must(first.Close())
	_, err := second.Read(make([]byte, 1))
	expectError(err, syscall.ECONNRESET)
	listener := get(net.Listen("tcp", "localhost:0"))
	dialer := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 0, 0, 9), Port: 999}}
	get(dialer.Dial("tcp", listener.Addr().String()))
	from := get(listener.Accept()).RemoteAddr()
	expect(from.String() == "127.0.0.9:999", "the connection comes from", from)
}

// Server 2 is down from 10 s to 20 s.
func testReset(host *wavetank.Host) {
	if host.ID != 1 {
		serve(func(c net.Conn) { get(c.Write([]byte{1})) })
	}
	begin, one := time.Now(), make([]byte, 1)
	c := get(net.Dial("tcp", "server2:7000"))
	get(c.Read(one))
	time.Sleep(time.Until(begin.Add(11 * time.Second)))
	_, err := net.DialTimeout("tcp", "server2:7000", time.Second)
	expect(errors.Is(err, context.DeadlineExceeded) || os.IsTimeout(err), "a server that is down answers:", err)
	_, err = c.Read(one)
	expectError(err, syscall.ECONNRESET)
	// Package net sends a keepalive each 15 s, and the network may lose one.
	waited := time.Since(begin).Round(3 * time.Second)
	expect(waited >= 30*time.Second && waited%(15*time.Second) == 0, "the reset comes after", waited)
	get(get(net.Dial("tcp", "server2:7000")).Read(one))
}

// Who is a service of net/rpc.
type Who int

// Are returns the id of its server.
func (w Who) Are(_ int, id *int) error {
	*id = int(w)
	return nil
}

// All servers use the default server of net/rpc, the default mux and the default client.
func testHTTP(host *wavetank.Host) {
	must(rpc.Register(Who(host.ID)))
	rpc.HandleHTTP()
	http.HandleFunc("/who", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, host.ID) })
	go func() { must(http.ListenAndServe(fmt.Sprint(":", 8000+host.ID), nil)) }()
	time.Sleep(time.Second)
	for turn := 0; turn < 4*host.Servers; turn++ {
		id, answer := 1+turn%host.Servers, 0
		address := fmt.Sprint("localhost:", 8000+id)
		response := get(http.Get("http://" + address + "/who"))
		expect(string(get(io.ReadAll(response.Body))) == fmt.Sprint(id), "another server answers for", id)
		client := get(rpc.DialHTTP("tcp", address))
		must(client.Call("Who.Are", 0, &answer))
		must(client.Close())
		expect(answer == id, "server", answer, "answers for", id)
	}
}

// Nobody has ever listened there, so the server itself refuses. Time must pass nevertheless.
func testRefused(*wavetank.Host) {
	for begin := time.Now(); time.Since(begin) < 100*time.Millisecond; {
		_, err := net.Dial("tcp", "localhost:7000")
		expectError(err, syscall.ECONNREFUSED)
	}
}
