// Finds imported packages as Go does, and copies them.
package main

import (
	"fmt"
	"go/build"
	"log"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

// 26 for Go 1.26.
var goMinor = len(build.Default.ReleaseTags)

type packages struct {
	raft    string // the folder of the solution
	src     string
	usual   int // the version of the language without a go.mod
	copied  map[string]bool
	aliases map[string]string // the import paths of folders that are imported as "../name"
	options []string

	watchesOwn bool // the global variables of all packages in the solution's module, not only of its own
}

func newPackages(raft string, src string, hasAPI bool) *packages {
	p := &packages{raft: raft, src: src, usual: 16, copied: map[string]bool{}, aliases: map[string]string{}}
	if hasAPI {
		p.usual = 22
	}
	return p
}

// The folder of the next go.mod upwards, and its text. Both are empty if there is none.
func moduleOf(folder string) (string, string) {
	for ; folder != "/"; folder = filepath.Dir(folder) {
		if text := read(filepath.Join(folder, "go.mod")); text != "" {
			return folder, text
		}
	}
	return "", ""
}

var (
	goLine     = regexp.MustCompile(`(?m)^go\s+1\.(\d+).*`)
	moduleLine = regexp.MustCompile("(?m)^module\\s+[\"`]?([^\"`\\s]+)")
	laterLines = regexp.MustCompile(`(?m)^(toolchain|godebug) .*`)
)

func (p *packages) version(folder string) int {
	root, text := moduleOf(folder)
	if line := goLine.FindStringSubmatch(text); line != nil {
		minor, _ := strconv.Atoi(line[1])
		return minor
	} else if root != "" {
		return 16
	}
	return p.usual
}

// The nearest version that this Go can be asked for.
func (p *packages) language(folder string) int {
	wanted := p.version(folder)
	if wanted < 21 {
		wanted = 21
	}
	if wanted > goMinor {
		return goMinor
	}
	return wanted
}

func hasCode(folder string) bool {
	entries, _ := os.ReadDir(folder)
	for _, entry := range entries {
		if path.Ext(entry.Name()) == ".go" {
			return true
		}
	}
	return false
}

// Go gets a copy of go.mod, which it can read and may complete.
func (p *packages) askGo(root string, text string, name string) (folder string, complaint string) {
	command := exec.Command("go", "list", "-find", "-f", "{{.Dir}}")
	workspace := exec.Command("go", "env", "GOWORK")
	workspace.Dir = root
	if file, _ := workspace.Output(); !filepath.IsAbs(string(file)) { // a workspace allows no copy
		if p.version(root) >= goMinor {
			text = goLine.ReplaceAllString(text, fmt.Sprint("go 1.", goMinor))
		}
		copied := filepath.Join(filepath.Dir(p.src), "own")
		write(copied+".mod", laterLines.ReplaceAllString(text, ""))
		write(copied+".sum", read(filepath.Join(root, "go.sum")))
		command.Args = append(command.Args, "-mod=mod", "-modfile="+copied+".mod")
	}
	var errors strings.Builder
	command.Args, command.Dir, command.Stderr = append(command.Args, name), root, &errors
	out, _ := command.Output()
	return strings.TrimSpace(string(out)), errors.String()
}

// Empty if the package is Go's own, or is not found.
func (p *packages) find(name string) string {
	if name == "C" || hasCode(filepath.Join(build.Default.GOROOT, "src", name)) {
		return ""
	}
	var folders []string
	root, text := moduleOf(p.raft)
	if module := moduleLine.FindStringSubmatch(text); module != nil && strings.HasPrefix(name+"/", module[1]+"/") {
		folders = append(folders, filepath.Join(root, name[len(module[1]):]))
	}
	if root != "" {
		folders = append(folders, filepath.Join(root, "vendor", name))
	}
	for _, folder := range folders {
		if hasCode(folder) {
			return folder
		}
	}
	complaint := ""
	if first := strings.Split(name, "/")[0]; root != "" && strings.Contains(text, first) {
		var folder string
		if folder, complaint = p.askGo(root, text, name); folder != "" {
			return folder
		}
	}
	folders = []string{filepath.Dir(p.raft), "/usr/share/gocode/src"}
	for _, folder := range append(build.Default.SrcDirs(), folders...) {
		if hasCode(filepath.Join(folder, name)) {
			return filepath.Join(folder, name)
		}
	}
	if complaint != "" {
		log.Fatalf("%sGo does not find %s. Try `go mod download` in %s.", complaint, name, root)
	}
	return ""
}

// Copies an imported package, and returns its new import path.
func (p *packages) follow(name string, importer string) string {
	var folder string
	switch base := path.Base(name); {
	case replacedPackages[base] != nil:
		return "course/" + base
	case base == "raftapi":
		name, folder = "course/raftapi", filepath.Join(p.raft, "../raftapi")
	case build.IsLocalImport(name):
		folder = filepath.Join(importer, name)
		if p.aliases[folder] == "" {
			p.aliases[folder] = fmt.Sprintf("course/own%d/%s", len(p.aliases), filepath.Base(folder))
		}
		name = p.aliases[folder]
	case !p.copied[name]:
		folder = p.find(name)
	}
	if !p.copied[name] && hasCode(folder) {
		p.copy(folder, name, filesIn(folder, false))
	}
	// The copies do not keep their places in the tree.
	return strings.ReplaceAll(name, "/internal", "/internal_")
}

func (p *packages) copy(folder string, name string, files []*file) {
	p.copied[name] = true
	name = strings.ReplaceAll(name, "/internal", "/internal_")
	to, mark := filepath.Join(p.src, name), sharedMark
	root, _ := moduleOf(p.raft)
	if isOwn := root != "" && strings.HasPrefix(folder, root+"/") && !strings.Contains(folder, "/vendor/"); folder == p.raft ||
		isOwn && p.watchesOwn {
		mark = ""
	}
	for _, f := range files {
		text := string(f.text)
		for i := len(f.tree.Imports) - 1; i >= 0; i-- {
			old := f.tree.Imports[i].Path
			text = text[:offset(old.Pos())] + strconv.Quote(p.follow(strings.Trim(old.Value, "\"`"), folder)) + text[offset(old.End()):]
		}
		// Errors and stacks then name the original.
		write(filepath.Join(to, strings.Replace(filepath.Base(f.path), "_test.go", "_test_.go", 1)),
			mark+"//line "+f.path+":1\n"+importComment.ReplaceAllString(text, "$1"))
	}
	listed, _ := build.ImportDir(folder, 0)
	for _, patterns := range [][]string{listed.SFiles, listed.HFiles, listed.CFiles, listed.EmbedPatterns} {
		for _, pattern := range patterns {
			others, _ := filepath.Glob(filepath.Join(folder, pattern))
			for _, other := range others {
				write(to+other[len(folder):], read(other))
			}
		}
	}
	write(filepath.Join(to, "go.mod"), fmt.Sprintf("go 1.%d\n", p.version(folder)))
	// Without modules, Go 1.22 and later ignore go.mod. They would give each turn of a loop its own variables, which
	// hides a common mistake in older solutions.
	if goMinor >= 22 {
		p.options = append(p.options, fmt.Sprintf("-gcflags=%s=-lang=go1.%d", name, p.language(folder)))
	}
}

var importComment = regexp.MustCompile(`(?m)^(package \w+) +// import .*`)
