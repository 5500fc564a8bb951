package checks

import "time"

// Simulated time stands still while a goroutine runs. But a loop that polls without sleeping works in the course, so it
// is made to sleep. At first it gets more turns than any loop over a log needs.
const (
	firstTurns = 50_000
	laterTurns = 20
	rest       = 10 * time.Millisecond
)

type loop struct {
	at    time.Duration
	turns int // at that time
	most  int
}

var programStart = time.Now()

// Turn begins each turn of the solution's loops that have no counter.
func Turn(number int) {
	if all.loops == nil {
		return
	}
	l := all.loops[number]
	if l == nil {
		l = &loop{most: firstTurns}
		all.loops[number] = l
	}
	if now := time.Since(programStart); now != l.at {
		l.at, l.turns = now, 0
	}
	if l.turns++; l.turns > l.most {
		l.most = laterTurns
		time.Sleep(rest)
	}
}
