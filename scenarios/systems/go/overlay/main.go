// Makes changed copies of a few files of the installed Go runtime, and a list of them for
// `go build -overlay`. With these changes, goroutines, select and maps repeat from run to run:
//
//   - The clock is a variable, which package wavetank sets. Each look advances it.
//   - select and the order of maps take their random numbers from another variable.
//   - No thread interrupts goroutines. A goroutine runs until it waits.
//   - A goroutine knows the server that it belongs to. When this server has crashed, it never goes on.
//   - What a server prints goes to package wavetank.
//   - Its system calls go there first, for simulated sockets and files (machine.go).
//
// changes.go has the changes for each version of Go, and added/ the new files. ../prepare.sh lists the versions.
//
// Usage: overlay FOLDER
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
)

// The versions of Go from 1.first to 1.last.
type versions struct{ first, last int }

var all = since(0)

func only(minor int) versions  { return versions{minor, minor} }
func since(minor int) versions { return versions{minor, math.MaxInt} }
func until(minor int) versions { return versions{0, minor} }

func (v versions) have(minor int) bool { return v.first <= minor && minor <= v.last }

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// The new texts of the files below `source`, by their names.
func changedFiles(source string, minor int) map[string][]byte {
	files := addedFiles(minor)
	for _, c := range changes {
		if !c.have(minor) {
			continue
		}
		text := files[c.file]
		if text == nil {
			var err error
			text, err = os.ReadFile(filepath.Join(source, c.file))
			check(err)
		}
		for _, e := range c.edits {
			pattern := regexp.MustCompile(e.pattern)
			if !pattern.Match(text) {
				log.Fatalf("%s of %s has no %q, so the kit cannot change it. Use a release of Go as go.dev, "+
					"conda-forge or Debian builds it: WAVETANK_GO names its program `go`.",
					filepath.Join(source, c.file), runtime.Version(), e.pattern)
			}
			text = pattern.ReplaceAll(text, []byte(e.text))
		}
		files[c.file] = text
	}
	return files
}

func main() {
	log.SetFlags(0)
	if len(os.Args) < 2 {
		log.Fatal("usage: overlay FOLDER")
	}
	folder, err := filepath.Abs(os.Args[1])
	check(err)
	check(os.MkdirAll(folder, 0o755))
	var minor int
	_, err = fmt.Sscanf(runtime.Version(), "go1.%d", &minor)
	check(err)
	source := filepath.Join(runtime.GOROOT(), "src")
	replace := map[string]string{}
	for name, text := range changedFiles(source, minor) {
		changed := filepath.Join(folder, strings.ReplaceAll(name, "/", "_"))
		// Go's cache would otherwise keep the paths of the same Go in another folder, and results would take these
		// files for the library's.
		check(os.WriteFile(changed, append(text, "\n// In "+source+"\n"...), 0o644))
		replace[filepath.Join(source, name)] = changed
	}
	list, err := json.MarshalIndent(map[string]interface{}{"Replace": replace}, "", "  ")
	check(err)
	check(os.WriteFile(filepath.Join(folder, "overlay.json"), list, 0o644))
}
