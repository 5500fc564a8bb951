// Reads the folder of a solution, and removes the tester from it (reach.go).
package main

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/printer"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"strings"
)

var positions = token.NewFileSet()

type file struct {
	path string
	text []byte
	tree *ast.File

	declarations []*declaration // without the imports
}

func parse(path string, text string) (*file, error) {
	tree, err := parser.ParseFile(positions, path, text, 0)
	return &file{path: path, text: []byte(text), tree: tree}, err
}

// The files that Go would compile. A test that cannot be read is left out.
func filesIn(folder string, withTests bool) (files []*file) {
	entries, err := os.ReadDir(folder)
	check(err)
	for _, entry := range entries {
		name := entry.Name()
		isTest := strings.HasSuffix(name, "_test.go")
		if built, _ := build.Default.MatchFile(folder, name); !built || path.Ext(name) != ".go" || isTest && !withTests {
			continue
		}
		f, err := parse(filepath.Join(folder, name), read(filepath.Join(folder, name)))
		if !isTest || err == nil && !strings.HasSuffix(f.tree.Name.Name, "_test") {
			check(err)
			files = append(files, f)
		}
	}
	return files
}

func offset(position token.Pos) int { return positions.PositionFor(position, false).Offset }

// The lines keep their numbers.
func (f *file) erase(node ast.Node) {
	for i := offset(node.Pos()); i < offset(node.End()); i++ {
		if f.text[i] != '\n' {
			f.text[i] = ' '
		}
	}
}

// Without comments.
func codeOf(node interface{}) string {
	var out strings.Builder
	check(printer.Fprint(&out, positions, node))
	return out.String() + "\n"
}

// "T" for (*T[K]).
func nameOfType(expression ast.Expr) string {
	return strings.Trim(strings.Split(codeOf(expression), "[")[0], "*() \t\n")
}

// A method goes with its type.
func namesOf(declaration ast.Decl) (names []string) {
	if function, ok := declaration.(*ast.FuncDecl); ok {
		if function.Recv == nil {
			return []string{function.Name.Name}
		}
		return []string{nameOfType(function.Recv.List[0].Type)}
	}
	for _, spec := range declaration.(*ast.GenDecl).Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			names = append(names, spec.Name.Name)
		case *ast.ValueSpec:
			for _, name := range spec.Names {
				names = append(names, name.Name)
			}
		}
	}
	return names
}

type solution struct {
	name       string // of its package
	files      []*file
	code       string
	testerCode string
	hasAPI     bool // since 2025, ApplyMsg and the Persister have packages of their own
}

// What the course's persister.go declares besides the Persister.
const ofPersister = "\nfunc clone(data []byte) []byte { return append([]byte{}, data...) }\n"

func readSolution(folder string, shim string) *solution {
	s := &solution{}
	files := filesIn(folder, true)
	hasClone := false
	for _, f := range files {
		s.name = f.tree.Name.Name
		hasClone = hasClone || f.tree.Scope.Lookup("clone") != nil
		for _, spec := range f.tree.Imports {
			name, _ := importedBy(spec)
			hasClone = hasClone || name == "clone"
		}
	}
	if !hasClone {
		f, err := parse(filepath.Join(folder, "wavetank_clone.go"), "package "+s.name+ofPersister)
		check(err)
		files = append(files, f)
	}
	reached := reachedIn(files, shim)
	for _, f := range files {
		isNeeded := false
		for _, d := range f.declarations {
			if reached.kept[d] {
				isNeeded = true
			} else {
				s.testerCode += codeOf(d.node)
			}
		}
		if reached.whole[f] {
			s.files = append(s.files, f)
		} else if isNeeded {
			s.files = append(s.files, f.only(reached.kept))
		}
	}
	for _, f := range s.files {
		s.code += codeOf(f.tree)
	}
	for i, f := range s.files {
		s.files[i] = f.watched(s.code)
	}
	s.hasAPI = matches(`["/]raftapi"`, s.code)
	return s
}

// The file with these declarations, and with the imports that they need.
func (f *file) only(kept map[*declaration]bool) *file {
	used := map[string]bool{}
	for _, d := range f.declarations {
		if !kept[d] {
			f.erase(d.node)
			continue
		}
		for _, name := range d.uses {
			used[name] = true
		}
	}
	for _, node := range f.tree.Decls {
		if group, ok := node.(*ast.GenDecl); ok && group.Tok == token.IMPORT {
			for _, spec := range group.Specs {
				if name, _ := importedBy(spec.(*ast.ImportSpec)); used[name] {
					continue
				}
				if f.erase(spec); len(group.Specs) == 1 {
					f.erase(group)
				}
			}
		}
	}
	rest, err := parse(f.path, string(f.text))
	check(err)
	return rest
}
