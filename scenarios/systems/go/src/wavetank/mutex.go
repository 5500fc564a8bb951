package wavetank

import (
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"sort"
	"strings"
	"sync"
	"unsafe"
)

//go:linkname virtualGoroutines runtime.virtualGoroutines
func virtualGoroutines(server unsafe.Pointer, to []byte) int

//go:linkname virtualHolders sync.virtualHolders
var virtualHolders map[*sync.Mutex][3]uintptr

//go:linkname virtualWanted sync.virtualWanted
var virtualWanted *sync.Mutex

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

// The first line is empty unless Watch has waited for long, and not because of the disk.
func (h *Host) whyStuck() string {
	if h.watches == 0 || faketime-h.watches < 3e9 || len(h.syncs) > 0 {
		return "\n" + strings.Join(h.placesOfStall(), "\n")
	}
	if h.Awaits != "" {
		return h.Awaits + ", and its goroutines wait here:\n" + strings.Join(h.waitingPlaces(), "\n")
	}
	return "nobody releases a mutex, and its goroutines wait here:\n" + h.holder() + strings.Join(h.waitingPlaces(), "\n")
}

// A line about the mutex for which Watch waits. Its holder may have returned long ago.
func (h *Host) holder() string {
	stack := virtualHolders[h.wanted]
	if Places(stack[:]) == "" {
		return ""
	}
	return "the mutex was locked last in " + Places(stack[:]) + "\n"
}

// Places returns "persist (raft.go:12), called by Start (raft.go:80)" for a stack of runtime.Callers: its first
// two functions that belong to the library.
func Places(stack []uintptr) string {
	var places []string
	frames := runtime.CallersFrames(stack)
	for more := true; more && len(places) < 2; {
		var f runtime.Frame
		if f, more = frames.Next(); f.Function != "" && isOfLibrary(f.Function, f.File) {
			name := receiver.ReplaceAllString(f.Function[strings.LastIndex(f.Function, "/")+1:], "")
			places = append(places, fmt.Sprintf("%s (%s:%d)", name, filepath.Base(f.File), f.Line))
		}
	}
	return strings.Join(places, ", called by ")
}

var receiver = regexp.MustCompile(`^\w+\.(\(.*\)\.)?`)

// The kit for the MIT course gives its own files this folder.
func isOfLibrary(function string, file string) bool {
	return !strings.HasPrefix(file, runtime.GOROOT()) && !strings.HasPrefix(function, "wavetank.") &&
		!strings.HasPrefix(file, "/wavetank/tester/") && !strings.Contains(function, "golang.org/x/sys/")
}

// The goroutine that holds the mutex waits for something else, so such places come first.
func (h *Host) waitingPlaces() (lines []string) {
	places, count := h.sortedPlaces(2)
	for _, place := range places {
		lines = append(lines, fmt.Sprintf("%4d  %s", count[place], place))
	}
	return lines
}

// Most goroutines of a sound server wait for a timer or a message, so those come last.
func (h *Host) placesOfStall() (lines []string) {
	places, count := h.sortedPlaces(0)
	for _, place := range places {
		if count[place] == 1 {
			lines = append(lines, "a goroutine waits at "+place)
		} else {
			lines = append(lines, fmt.Sprintf("%d goroutines wait at %s", count[place], place))
		}
	}
	return lines
}

// A stack for each goroutine. It begins with the goroutine's number.
func (h *Host) goroutines() []string {
	text := make([]byte, 1<<18)
	for virtualGoroutines(unsafe.Pointer(h), text) == len(text) {
		text = make([]byte, 8*len(text))
	}
	return strings.Split("\n"+string(text[:virtualGoroutines(unsafe.Pointer(h), text)]), "\ngoroutine ")
}

// Those who send on a channel have the rank -1, and all others but those who wait for a mutex have 1.
func (h *Host) sortedPlaces(rankOfMutex int) (places []string, count map[string]int) {
	count = map[string]int{}
	for _, block := range h.goroutines() {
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
			return -1
		case strings.Contains(place, "[semacquire") || strings.Contains(place, "Lock]"):
			return rankOfMutex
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
	return places, count
}

// The first function outside of Go's own packages and this one.
func placeOf(goroutine string) string {
	state := waitState.FindString(goroutine) + "]"
	for _, f := range frame.FindAllStringSubmatch(goroutine, -1) {
		if isOfLibrary(f[1], f[2]) {
			name := f[1][strings.LastIndex(f[1], "/")+1:]
			return fmt.Sprintf("%s:%s %s %s", filepath.Base(f[2]), f[3], name, state)
		}
	}
	return ""
}
