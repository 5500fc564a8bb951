// Command globals adds a file to the packages of a program, in an overlay (../overlay). That file tells package
// wavetank the package's global variables, and which of its files belong to the Raft and not to the adapter. It also
// counts their loops (loops.go). It leaves out Go's packages, the kit, and well-known ones that hold no state of a server.
// A package is the user's own unless it comes from the module cache, a vendor folder or Debian.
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

// In any file of the user, it says the same of the package behind it, and of those below that.
const sharesMark = "//wavetank:shares "

// Well-known loggers, metrics and codecs, and the extensions of Go's library. Their globals are caches and counters.
var harmlessPackages = regexp.MustCompile(`(?i)(^|/)(golang\.org/x|google\.golang\.org|go\.opentelemetry\.io|prometheus|` +
	`zap|logrus|zerolog|(go-)?(hc|g|k)log|go-metrics|protobuf|(go-)?msgpack|ugorji|json-iterator|yaml(\.v\d)?)(/|$)`)

// The exceptions. In these tables of gRPC, the entry of one server would silently replace that of another.
var statefulPackages = regexp.MustCompile(`raft|/grpc/(resolver|balancer|encoding)$`)

var generatedMark = regexp.MustCompile(`^// Code generated .* DO NOT EDIT\.$`)

type goPackage struct {
	Dir, ImportPath, Name string
	Standard              bool
	GoFiles, CgoFiles     []string
	Module                *goModule

	isOwn bool
	files []*ast.File
	texts [][]byte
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

func goVariable(name string) string { return strings.TrimSpace(string(runGo("env", name))) }

func watchedPackages(kit string, options []string) (watched []*goPackage) {
	moduleCache := goVariable("GOMODCACHE") + "/"
	list := append([]string{"list", "-e", "-deps", "-json=Dir,ImportPath,Name,Standard,GoFiles,CgoFiles,Module"}, options...)
	for listed := json.NewDecoder(bytes.NewReader(runGo(append(list, ".")...))); listed.More(); {
		p := &goPackage{}
		check(listed.Decode(p))
		if p.Standard || p.Dir == "" || p.ImportPath == "wavetank" || strings.HasPrefix(p.Dir, kit+"/src/") {
			continue
		}
		p.isOwn = !strings.Contains(p.Dir, "/vendor/") && !strings.HasPrefix(p.Dir, "/usr/share/gocode/") &&
			!strings.HasPrefix(p.Dir, moduleCache)
		if p.isOwn || !harmlessPackages.MatchString(p.ImportPath) || statefulPackages.MatchString(p.ImportPath) {
			watched = append(watched, p)
		}
	}
	return watched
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
	if !isAdapter && p.isOwn {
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
				isRead := (p.reads.plain[name.Name] || name.IsExported() && selected[name.Name]) && !harmlessName.MatchString(name.Name)
				if words := name.Name + " (" + nameOf(file) + ")"; p.isOwn {
					calls += fmt.Sprintf("\twavetankKit.AddGlobal(%q, &%s, %t)\n", words, name.Name, isRead)
				} else if isRead {
					calls += fmt.Sprintf("\twavetankKit.AddForeignGlobal(%q, &%s, %q)\n", words, name.Name, path)
				}
			}
		}
	}
	return calls
}

// Reads the files as the compiler would get them. It reports one that cannot be parsed.
func (p *goPackage) parse(replace map[string]string, selected map[string]bool) {
	p.reads = reads{plain: map[string]bool{}, selected: selected}
	for _, name := range append(p.GoFiles, p.CgoFiles...) {
		path := filepath.Join(p.Dir, name)
		source, isReplaced := replace[path]
		if !isReplaced {
			source = path
		}
		text, err := os.ReadFile(source)
		check(err)
		text = bytes.TrimPrefix(text, []byte("\ufeff"))
		if file, err := parser.ParseFile(positions, path, text, parser.ParseComments); err == nil {
			p.files, p.texts = append(p.files, file), append(p.texts, text)
			p.reads.addFile(file)
		}
	}
}

func (p *goPackage) isSharedBy(packages []*goPackage) (isShared bool) {
	covers := func(comment string) bool {
		return strings.HasPrefix(comment, sharesMark) &&
			strings.HasPrefix(p.ImportPath+"/", strings.TrimSpace(comment[len(sharesMark):])+"/")
	}
	for _, each := range packages {
		for i := 0; each.isOwn && i < len(each.files); i++ {
			isShared = isShared || hasComment(covers, each.files[i].Comments...)
		}
	}
	return isShared
}

const addedFile = `package %s

import wavetankKit "wavetank"

type wavetankLoop = wavetankKit.Loop

const wavetankLoopMayWait, wavetankLoopCallsNone, wavetankLoopDecidesNone = wavetankKit.LoopMayWait,
	wavetankKit.LoopCallsNone, wavetankKit.LoopDecidesNone

func init() {
%s}
`

// The new texts of its files, by their paths.
func (p *goPackage) changedFiles(isShared bool, selected map[string]bool) map[string]string {
	calls, changed := "", map[string]string{}
	for i, file := range p.files {
		if !isShared && !isLeftOut(file) {
			calls += p.callsFor(file, selected)
		}
		if text := withCountedLoops(file, p.texts[i]); text != nil {
			path := positions.File(file.Pos()).Name()
			changed[path] = "//line " + path + ":1\n" + string(text)
		}
	}
	if calls != "" || len(changed) > 0 {
		changed[filepath.Join(p.Dir, "wavetank_globals.go")] = fmt.Sprintf(addedFile, p.Name, calls)
	}
	return changed
}

func main() {
	log.SetFlags(0)
	if len(os.Args) < 3 {
		log.Fatal("usage: globals OVERLAY KIT [options of go build]")
	}
	folder, selected := os.Args[1], map[string]bool{}
	overlay := filepath.Join(folder, "overlay.json")
	text, err := os.ReadFile(overlay)
	check(err)
	var list struct{ Replace map[string]string }
	check(json.Unmarshal(text, &list))
	packages := watchedPackages(os.Args[2], append([]string{"-overlay", overlay}, os.Args[3:]...))
	linkModules(packages, filepath.Join(folder, "go.mod"), list.Replace)
	for _, p := range packages {
		p.parse(list.Replace, selected)
	}
	for i, p := range packages {
		for path, text := range p.changedFiles(!p.isOwn && p.isSharedBy(packages), selected) {
			list.Replace[path] = filepath.Join(folder, fmt.Sprint("globals_", i, "_", filepath.Base(path)))
			check(os.WriteFile(list.Replace[path], []byte(text), 0o644))
		}
	}
	text, err = json.Marshal(list)
	check(err)
	check(os.WriteFile(overlay, text, 0o644))
}
