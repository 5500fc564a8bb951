package wavetank

import (
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"sort"
	"strings"
	"unsafe"
)

//go:linkname virtualGoroutines runtime.virtualGoroutines
func virtualGoroutines(server unsafe.Pointer, to []byte) int

// Without the minutes of the wait, which depend on the garbage collector.
var waitState = regexp.MustCompile(`\[[^],]*`)

var frame = regexp.MustCompile(`(?m)^(.*)\(.*\)\n\t(.*):(\d+)`)

// A server whose Watch does not return for long may have a mutex that nobody releases. This tells once, in the
// trace, where its goroutines wait.
func (h *Host) tellOfMutex() {
	if h.watches == 0 || h.toldOfMutex || faketime-h.watches < 5e9 {
		return
	}
	h.toldOfMutex = true
	h.trace("nobody has released a mutex for 5 s; this server's goroutines wait here:")
	for _, line := range h.waitingPlaces() {
		h.trace(line)
	}
}

// Empty unless Watch has waited for long, and not because of the disk.
func (h *Host) whyStuck() string {
	if h.watches == 0 || faketime-h.watches < 3e9 || len(h.syncs) > 0 {
		return ""
	}
	return "nobody releases a mutex, and its goroutines wait here:\n" + strings.Join(h.waitingPlaces(), "\n")
}

// The goroutine that holds the mutex waits for something else, so such places come first.
func (h *Host) waitingPlaces() (lines []string) {
	text := make([]byte, 1<<18)
	text = text[:virtualGoroutines(unsafe.Pointer(h), text)]
	count := map[string]int{}
	var places []string
	for _, block := range strings.Split(string(text), "\ngoroutine ") {
		place := placeOf(block)
		if place == "" {
			continue
		}
		if count[place] == 0 {
			places = append(places, place)
		}
		count[place]++
	}
	rank := func(place string) int {
		switch {
		case strings.HasSuffix(place, "[chan send]"):
			return 0
		case strings.Contains(place, "[semacquire") || strings.Contains(place, "Lock]"):
			return 2
		}
		return 1
	}
	sort.Slice(places, func(i, j int) bool {
		a, b := places[i], places[j]
		if rank(a) != rank(b) {
			return rank(a) < rank(b)
		}
		return count[a] < count[b] || count[a] == count[b] && a < b
	})
	for _, place := range places {
		lines = append(lines, fmt.Sprintf("%4d  %s", count[place], place))
	}
	return lines
}

// The first function outside of Go's own packages and this one.
func placeOf(goroutine string) string {
	state := waitState.FindString(goroutine) + "]"
	for _, f := range frame.FindAllStringSubmatch(goroutine, -1) {
		if !strings.HasPrefix(f[2], runtime.GOROOT()) && !strings.HasPrefix(f[1], "wavetank.") &&
			!strings.HasPrefix(f[1], "course/lab") {
			name := f[1][strings.LastIndex(f[1], "/")+1:]
			return fmt.Sprintf("%s:%s %s %s", filepath.Base(f[2]), f[3], name, state)
		}
	}
	return ""
}
