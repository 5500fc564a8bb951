// Command older lets Go 1.19 compile a package that was written for a later version, with the same meaning and
// the same lines. It adds changed files to an overlay (../overlay) if a go.mod asks for Go 1.21 or later:
//
//   - min, max and clear are functions of a file that it adds (Go 1.21).
//   - `range` may be over a number (1.22).
//   - Each turn of a loop has its own variables (1.22). A loop for which that is not possible is refused.
//
// It also writes a go.mod that Go 1.19 can read, and prints the option for it. This go.mod has the modules in
// ../src: wavetank, and the packages slices and cmp of Go 1.21.
//
// Usage, in the folder of the package: older OVERLAY SRC
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
)

const ordered = `interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~uintptr |
		~float32 | ~float64 | ~string
}`

var builtins = map[string]string{
	"min": `func min[T ` + ordered + `](first T, more ...T) T {
	for _, each := range more {
		if each < first {
			first = each
		}
	}
	return first
}`,
	"max": `func max[T ` + ordered + `](first T, more ...T) T {
	for _, each := range more {
		if each > first {
			first = each
		}
	}
	return first
}`,
	"clear": `func clear[K comparable, V any](m map[K]V) {
	for key := range m {
		delete(m, key)
	}
}`,
	"turnsOfLoop": `func turnsOfLoop[T any](n T) (zero T, end T) { return zero, n }`,
}

// The packages that were changed before. Go's own come from their archives; others have no types here.
type imports map[string]*types.Package

var archives = importer.Default()

func (i imports) Import(path string) (*types.Package, error) {
	if i[path] == nil {
		return archives.Import(path)
	}
	return i[path], nil
}

// Changes a package, and adds its files to the overlay.
func (s *source) change(p goPackage, overlay string, replace map[string]string, known imports) {
	parsed := map[string]*ast.File{}
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(s.files, filepath.Join(p.Dir, name), nil, 0)
		check(err)
		parsed[name] = file
	}
	write := func(name string, text []byte) {
		path := filepath.Join(overlay, fmt.Sprintf("%s_%d_%s", p.Name, len(replace), name))
		check(os.WriteFile(path, text, 0o644))
		replace[filepath.Join(p.Dir, name)] = path
	}
	added := "package " + p.Name + "\n"
	for _, builtin := range []string{"min", "max", "clear", "turnsOfLoop"} {
		if !declares(parsed, builtin) {
			added += "\n" + builtins[builtin] + "\n"
		}
	}
	write("added_by_older.go", []byte(added))
	file, err := parser.ParseFile(s.files, "", added, 0)
	check(err)
	files := []*ast.File{file}
	for _, name := range p.GoFiles {
		files = append(files, parsed[name])
	}
	config := types.Config{Importer: known, Error: func(error) {}}
	known[p.ImportPath], _ = config.Check(p.ImportPath, s.files, files, &s.info)
	for _, name := range p.GoFiles {
		path := filepath.Join(p.Dir, name)
		old, err := os.ReadFile(path)
		check(err)
		text := bytes.TrimPrefix(s.rewritten(parsed[name], old), []byte("\ufeff"))
		write(name, append([]byte("//line "+path+":1\n"), text...))
	}
}

func declares(files map[string]*ast.File, name string) bool {
	for _, file := range files {
		if file.Scope.Lookup(name) != nil {
			return true
		}
	}
	return false
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

var goVersion = regexp.MustCompile(`(?m)^go 1\.(\d+).*`)

// The minor version that the next go.mod above a folder asks for.
func versionOf(folder string) int {
	for {
		text, err := os.ReadFile(filepath.Join(folder, "go.mod"))
		if err == nil {
			if version := goVersion.FindSubmatch(text); version != nil {
				minor, _ := strconv.Atoi(string(version[1]))
				return minor
			}
			return 0
		}
		if folder == filepath.Dir(folder) {
			return 0
		}
		folder = filepath.Dir(folder)
	}
}

// Go 1.19 knows neither "go 1.22.1" nor "toolchain". Returns the options for another go.mod.
func writeGoMod(overlay string, src string) []string {
	path, err := exec.Command("go", "env", "GOMOD").Output()
	check(err)
	original := strings.TrimSpace(string(path))
	if original == "" || original == os.DevNull {
		return nil
	}
	text, err := os.ReadFile(original)
	check(err)
	if versionOf(filepath.Dir(original)) > 19 {
		text = goVersion.ReplaceAll(text, []byte("go 1.19"))
	}
	text = regexp.MustCompile(`(?m)^(toolchain|godebug) .*`).ReplaceAll(text, nil)
	for _, module := range []string{"wavetank", "slices", "cmp"} {
		folder := strconv.Quote(filepath.Join(src, module))
		text = append(text, fmt.Sprintf("\nrequire %s v0.0.0\nreplace %s => %s\n", module, module, folder)...)
	}
	check(os.WriteFile(filepath.Join(overlay, "go.mod"), text, 0o644))
	if sums, err := os.ReadFile(filepath.Join(filepath.Dir(original), "go.sum")); err == nil {
		check(os.WriteFile(filepath.Join(overlay, "go.sum"), sums, 0o644))
	}
	return []string{"-modfile=" + filepath.Join(overlay, "go.mod")}
}

type goPackage struct {
	Dir        string
	ImportPath string
	Name       string
	GoFiles    []string
	Standard   bool
}

func main() {
	log.SetFlags(0)
	if len(os.Args) != 3 {
		log.Fatal("usage: older OVERLAY SRC")
	}
	overlay := os.Args[1]
	path := filepath.Join(overlay, "overlay.json")
	text, err := os.ReadFile(path)
	check(err)
	var list struct{ Replace map[string]string }
	check(json.Unmarshal(text, &list))

	options := writeGoMod(overlay, os.Args[2])
	command := exec.Command("go", append([]string{"list", "-e", "-deps", "-json", "-overlay", path}, options...)...)
	command.Stderr = os.Stderr
	packages, err := command.Output()
	check(err)
	known := imports{}
	for in := json.NewDecoder(bytes.NewReader(packages)); in.More(); {
		var p goPackage
		check(in.Decode(&p))
		version := versionOf(p.Dir)
		if p.Standard || len(p.GoFiles) == 0 || version < 21 {
			continue
		}
		s := source{files: token.NewFileSet(), ownTurns: version >= 22}
		s.info = types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Defs: map[*ast.Ident]types.Object{},
			Uses: map[*ast.Ident]types.Object{}}
		s.change(p, overlay, list.Replace, known)
	}
	text, err = json.MarshalIndent(list, "", "  ")
	check(err)
	check(os.WriteFile(path, text, 0o644))
	fmt.Println(strings.Join(options, " "))
}
