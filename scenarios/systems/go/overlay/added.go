// The files that are added to the standard library, or take the place of one of its files. They are in the folder
// added, with the path that they get there and the suffix .in.
package main

import (
	"embed"
	"io/fs"
	"strings"
)

//go:embed added
var added embed.FS

// The files that only some versions of Go get.
var versionsOfAdded = map[string]versions{
	"runtime/virtual_go19.go":                 only(19),
	"runtime/virtual_since22.go":              since(22),
	"runtime/virtual_timers22.go":             only(22),
	"runtime/virtual_timers23.go":             since(23),
	"sync/virtual_state.go":                   until(23),
	"os/virtual_rand.go":                      only(19),
	"math/rand/virtual_go19.go":               only(19),
	"math/rand/virtual_since22.go":            since(22),
	"crypto/rand/virtual_read.go":             until(23),
	"crypto/internal/sysrand/virtual_read.go": since(24),
}

func addedFiles(minor int) map[string][]byte {
	files := map[string][]byte{}
	check(fs.WalkDir(added, "added", func(path string, entry fs.DirEntry, err error) error {
		name := strings.TrimSuffix(strings.TrimPrefix(path, "added/"), ".in")
		wanted, isLimited := versionsOfAdded[name]
		isWanted := !isLimited || wanted.have(minor)
		if err == nil && isWanted && !entry.IsDir() {
			files[name], err = added.ReadFile(path)
		}
		return err
	}))
	return files
}
