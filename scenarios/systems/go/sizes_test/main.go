// Prints the size and alignment of each exported type of the standard library, as it is with an overlay.
//
// Usage: sizes OVERLAY.json
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"log"
	"os"
	"os/exec"
	"path/filepath"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

type imports map[string]*types.Package

func (i imports) Import(path string) (*types.Package, error) {
	if path == "unsafe" {
		return types.Unsafe, nil
	} else if i[path] == nil {
		path = "vendor/" + path
	}
	return i[path], nil
}

var sizes = types.SizesFor("gc", "amd64")

func printSizes(p *types.Package) {
	for _, name := range p.Scope().Names() {
		object, ok := p.Scope().Lookup(name).(*types.TypeName)
		if !ok || !object.Exported() {
			continue
		}
		t := object.Type()
		if named, ok := t.(*types.Named); ok && named.TypeParams().Len() > named.TypeArgs().Len() {
			arguments := make([]types.Type, named.TypeParams().Len())
			for i := range arguments {
				arguments[i] = types.Typ[types.Int]
			}
			t = must(types.Instantiate(nil, t, arguments, false))
		}
		fmt.Printf("%s.%s %d %d\n", p.Path(), name, sizes.Sizeof(t), sizes.Alignof(t))
	}
}

func main() {
	var overlay struct{ Replace map[string]string }
	must(0, json.Unmarshal(must(os.ReadFile(os.Args[1])), &overlay))
	list := exec.Command("go", "list", "-deps", "-json=Dir,ImportPath,GoFiles", "-tags=faketime", "-overlay", os.Args[1], "std")
	list.Stderr = os.Stderr
	positions, known := token.NewFileSet(), imports{}
	config := types.Config{Importer: known, Sizes: sizes, IgnoreFuncBodies: true}
	for in := json.NewDecoder(bytes.NewReader(must(list.Output()))); in.More(); {
		var p struct {
			Dir, ImportPath string
			GoFiles         []string
		}
		must(0, in.Decode(&p))
		var files []*ast.File
		for _, name := range p.GoFiles {
			path := filepath.Join(p.Dir, name)
			if changed := overlay.Replace[path]; changed != "" {
				path = changed
			}
			files = append(files, must(parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)))
		}
		known[p.ImportPath] = must(config.Check(p.ImportPath, positions, files, nil))
		printSizes(known[p.ImportPath])
	}
}
