package checks

// Simulated time stands still while a goroutine runs, and nothing interrupts it. These pauses take the place of that.

import "time"

// Hesitate sometimes lets other goroutines go first, as a busy machine does.
func Hesitate() {
	if bits := all.random.Uint64(); bits%8 == 0 {
		time.Sleep(time.Duration(bits >> 8 % uint64(4*time.Millisecond)))
	}
}

// A loop that polls without sleeping works in the course, so it is made to sleep. At first it gets more turns than a
// loop over a log needs.
const (
	firstTurns = 10_000
	laterTurns = 10
	rest       = 10 * time.Millisecond
)

// Loop counts the turns of a loop of the solution.
type Loop struct {
	at    time.Duration
	turns int // at that time
}

var programStart = time.Now()

// Turn begins each turn of a loop that has no counter.
func (l *Loop) Turn() {
	if now := time.Since(programStart); now != l.at {
		l.at, l.turns = now, 0
	}
	if l.turns++; l.turns > firstTurns && all.servers != nil {
		time.Sleep(rest)
		l.at, l.turns = time.Since(programStart), firstTurns-laterTurns
	}
}
