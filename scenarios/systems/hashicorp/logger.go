package main

import (
	"fmt"
	"math/rand"
	"time"

	"github.com/hashicorp/go-hclog"
)

// Set when this is built:
//
//   - "slow_log": a line of the log sometimes takes up to 1.5 s, as when it goes to a full pipe or a
//     slow disk. Other goroutines go on meanwhile. Wavetank is not told when a term falls, so that a
//     run shows the consequences.
//   - "slow_heartbeats": heartbeats take the same way as all other requests.
//   - "tcp": the same, with the library's own TCP transport.
//   - "thorough": see thorough.go.
//   - "bolt": the same, with the library's TCP transport and its stores; see bolt.go.
var variant string

// The delays alone can depose leaders, so they end with the faults of late_messages.textproto.
const slowFor = 60 * time.Second

// A logger writes to the trace of the run.
type logger struct {
	hclog.Logger
	server *server
	began  time.Time
}

func newLogger(s *server) hclog.Logger { return logger{hclog.NewNullLogger(), s, time.Now()} }

func (l logger) write(text string, details []interface{}) {
	l.server.host.Log(text + " " + fmt.Sprint(details...))
	if variant == "slow_log" && l.server.raft != nil && time.Since(l.began) < slowFor && rand.Intn(3) == 0 {
		time.Sleep(time.Duration(rand.Int63n(int64(1500 * time.Millisecond))))
	}
}

func (l logger) Info(text string, details ...interface{})  { l.write(text, details) }
func (l logger) Warn(text string, details ...interface{})  { l.write(text, details) }
func (l logger) Error(text string, details ...interface{}) { l.write(text, details) }
