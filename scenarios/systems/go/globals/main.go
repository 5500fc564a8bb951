// Command globals adds a file to each of the user's own packages, in an overlay (../overlay). That file tells package
// wavetank the package's global variables, and which of its files belong to the Raft and not to the adapter.
// A package is the user's own unless it comes from Go, the kit, the module cache, a vendor folder or Debian.
//
// Usage, in the folder of the program: globals OVERLAY KIT [options of go build]
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// As a comment of a variable, it says that the servers may share it. Before the word package, it does so for the file.
const sharedMark = "//wavetank:shared"

var generatedMark = regexp.MustCompile(`^// Code generated .* DO NOT EDIT\.$`)

type goPackage struct {
	Dir, ImportPath, Name string
	Standard              bool
	GoFiles, CgoFiles     []string

	files []*ast.File
	reads reads
}

var positions = token.NewFileSet()

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func runGo(arguments ...string) []byte {
	command := exec.Command("go", arguments...)
	command.Stderr = os.Stderr
	out, err := command.Output()
	check(err)
	return out
}

func ownPackages(kit string, options []string) (own []*goPackage) {
	foreign := []string{kit + "/src/", "/usr/share/gocode/", strings.TrimSpace(string(runGo("env", "GOMODCACHE"))) + "/"}
	list := append([]string{"list", "-e", "-deps", "-json=Dir,ImportPath,Name,Standard,GoFiles,CgoFiles"}, options...)
	for listed := json.NewDecoder(bytes.NewReader(runGo(append(list, ".")...))); listed.More(); {
		p := &goPackage{}
		check(listed.Decode(p))
		isOwn := !p.Standard && p.Dir != "" && p.ImportPath != "wavetank" && !strings.Contains(p.Dir, "/vendor/")
		for _, folder := range foreign {
			isOwn = isOwn && !strings.HasPrefix(p.Dir, folder)
		}
		if isOwn {
			own = append(own, p)
		}
	}
	return own
}

func hasComment(isWanted func(string) bool, groups ...*ast.CommentGroup) bool {
	for _, group := range groups {
		for i := 0; group != nil && i < len(group.List); i++ {
			if isWanted(group.List[i].Text) {
				return true
			}
		}
	}
	return false
}

func isSharedMark(text string) bool { return strings.HasPrefix(text, sharedMark) }

func isLeftOut(file *ast.File) bool {
	for _, group := range file.Comments {
		if group.Pos() < file.Package && (hasComment(isSharedMark, group) || hasComment(generatedMark.MatchString, group)) {
			return true
		}
	}
	return false
}

func nameOf(node ast.Node) string { return filepath.Base(positions.Position(node.Pos()).Filename) }

var harmlessName = regexp.MustCompile(`(?i)logger|metric`)

// The statements that tell package wavetank of one file. `selected` has the names that stand behind a dot anywhere.
func (p *goPackage) callsFor(file *ast.File, selected map[string]bool) (calls string) {
	isAdapter, path := false, p.ImportPath
	for _, each := range file.Imports {
		isAdapter = isAdapter || each.Path.Value == `"wavetank"`
	}
	if p.Name == "main" {
		path = "main"
	}
	if !isAdapter {
		calls += fmt.Sprintf("\twavetankKit.AddFileOfRaft(%q)\n", path+"/"+nameOf(file))
	}
	for _, declaration := range file.Decls {
		group, ok := declaration.(*ast.GenDecl)
		for i := 0; ok && group.Tok == token.VAR && i < len(group.Specs); i++ {
			spec := group.Specs[i].(*ast.ValueSpec)
			for _, name := range spec.Names {
				if name.Name == "_" || hasComment(isSharedMark, group.Doc, spec.Doc, spec.Comment) {
					continue
				}
				isRead := p.reads.plain[name.Name] || name.IsExported() && selected[name.Name]
				calls += fmt.Sprintf("\twavetankKit.AddGlobal(%q, &%s, %t)\n", name.Name+" ("+nameOf(file)+")", name.Name,
					isRead && !harmlessName.MatchString(name.Name))
			}
		}
	}
	return calls
}

func main() {
	log.SetFlags(0)
	if len(os.Args) < 3 {
		log.Fatal("usage: globals OVERLAY KIT [options of go build]")
	}
	overlay, selected := filepath.Join(os.Args[1], "overlay.json"), map[string]bool{}
	packages := ownPackages(os.Args[2], append([]string{"-overlay", overlay}, os.Args[3:]...))
	for _, p := range packages {
		p.reads = reads{plain: map[string]bool{}, selected: selected}
		for _, name := range append(p.GoFiles, p.CgoFiles...) {
			// The compiler reports a file that cannot be parsed.
			if file, err := parser.ParseFile(positions, filepath.Join(p.Dir, name), nil, parser.ParseComments); err == nil {
				p.files = append(p.files, file)
				p.reads.addFile(file)
			}
		}
	}
	text, err := os.ReadFile(overlay)
	check(err)
	var list struct{ Replace map[string]string }
	check(json.Unmarshal(text, &list))
	for i, p := range packages {
		calls := ""
		for _, file := range p.files {
			if !isLeftOut(file) {
				calls += p.callsFor(file, selected)
			}
		}
		if path := filepath.Join(os.Args[1], fmt.Sprint("globals_", i, ".go")); calls != "" {
			code := fmt.Sprintf("package %s\n\nimport wavetankKit \"wavetank\"\n\nfunc init() {\n%s}\n", p.Name, calls)
			check(os.WriteFile(path, []byte(code), 0o644))
			list.Replace[filepath.Join(p.Dir, "wavetank_globals.go")] = path
		}
	}
	text, err = json.Marshal(list)
	check(err)
	check(os.WriteFile(overlay, text, 0o644))
}
