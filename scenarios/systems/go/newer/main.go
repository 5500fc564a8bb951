// Command newer lets a module import package wavetank, without a change of its files. It is for Go 1.22 and later;
// ../older does the same for Go 1.19. It writes a go.mod that also has the module SRC/wavetank, and prints the
// options of `go build` for it.
//
// Usage, in the folder of the package: newer OVERLAY SRC
package main

import (
	"encoding/json"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func runGo(arguments ...string) string {
	command := exec.Command("go", arguments...)
	command.Stderr = os.Stderr
	out, err := command.Output()
	check(err)
	return strings.TrimSpace(string(out))
}

func copyFile(from string, to string) error {
	text, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	return os.WriteFile(to, text, 0o644)
}

func addToOverlay(overlay string, original string, changed string) {
	path := filepath.Join(overlay, "overlay.json")
	text, err := os.ReadFile(path)
	check(err)
	var list struct{ Replace map[string]string }
	check(json.Unmarshal(text, &list))
	list.Replace[original] = changed
	text, err = json.Marshal(list)
	check(err)
	check(os.WriteFile(path, text, 0o644))
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: newer OVERLAY SRC")
	}
	overlay, src := os.Args[1], os.Args[2]
	original := runGo("env", "GOMOD")
	if original == "" || original == os.DevNull {
		return
	}
	root, changed := filepath.Dir(original), filepath.Join(overlay, "go.mod")
	check(copyFile(original, changed))
	if err := copyFile(filepath.Join(root, "go.sum"), filepath.Join(overlay, "go.sum")); !os.IsNotExist(err) {
		check(err)
	}
	runGo("mod", "edit", "-require=wavetank@v0.0.0", "-replace=wavetank="+filepath.Join(src, "wavetank"), changed)

	options := "-modfile=" + changed
	if work := runGo("env", "GOWORK"); work != "" && work != "off" { // a workspace allows no -modfile
		addToOverlay(overlay, original, changed)
		root, options = filepath.Dir(work), ""
	}
	// Go refuses a folder `vendor` that lacks a module of go.mod.
	if _, err := os.Stat(filepath.Join(root, "vendor", "modules.txt")); err == nil {
		log.Printf("note: %s is not used; the modules of go.mod come from Go's cache", filepath.Join(root, "vendor"))
		options += " -mod=readonly"
	}
	_, err := os.Stdout.WriteString(options)
	check(err)
}
