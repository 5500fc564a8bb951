// Two small key-value servers, on etcd's raft and on hashicorp/raft. A build tag chooses the library.
// They are model-written, use nothing of Wavetank, and print nothing about their state.
//
//	server ID ADDRESS,ADDRESS,... FOLDER HEARTBEAT_MS ELECTION_MS
//
// Clients send the lines of docs/executables.md to port 27000.
package main

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"time"
)

const (
	peerPort         = ":27001"
	snapshotEntries  = 16
	trailingEntries  = 4
	transportTimeout = time.Second
	refused          = "NOTLEADER"
	unknown          = "UNKNOWN"
)

type settings struct {
	id                  int
	peers               []string
	heartbeat, election time.Duration
}

type store map[string]string

// Carries out a client's line, and returns the answer.
func (s store) apply(line string) string {
	words := strings.Split(line, " ")
	value, exists := s[words[1]]
	if words[0] == "GET" && exists {
		return "VALUE " + value
	}
	if words[0] == "GET" || (words[0] == "CAS" && (!exists || value != words[2])) {
		return "NONE"
	}
	s[words[1]] = words[len(words)-1]
	return "OK"
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func listen(address string, serve func(net.Conn)) {
	listener := must(net.Listen("tcp", address))
	for {
		connection := must(listener.Accept())
		go func() {
			defer connection.Close()
			serve(connection)
		}()
	}
}

func main() {
	millis := func(word string) time.Duration { return time.Duration(must(strconv.Atoi(word))) * time.Millisecond }
	check(os.Chdir(os.Args[3]))
	carryOut := start(settings{must(strconv.Atoi(os.Args[1])), strings.Split(os.Args[2], ","),
		millis(os.Args[4]), millis(os.Args[5])})
	listen(":27000", func(client net.Conn) {
		lines := bufio.NewScanner(client)
		lines.Buffer(nil, 4<<20)
		for lines.Scan() {
			if _, err := fmt.Fprintln(client, carryOut(lines.Text())); err != nil {
				return
			}
		}
	})
}
