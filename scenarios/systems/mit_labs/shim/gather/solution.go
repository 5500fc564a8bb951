// Tells the solution from the tester, which is in the same package. Students add to the tester's files, too, so the
// declarations decide.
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
}

func parse(path string, text string) (*file, error) {
	tree, err := parser.ParseFile(positions, path, text, 0)
	return &file{path, []byte(text), tree}, err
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

func (f *file) isOfTester() bool {
	return strings.HasSuffix(f.path, "_test.go") || matches(
		`(?m)^type (Persister|rfsrv) struct|^func (make_config|makeTest)\(|^func \(\w+ \*config\) start1\(`, codeOf(f.tree))
}

// A method goes with its type.
func namesOf(declaration ast.Decl) (names []string) {
	if function, ok := declaration.(*ast.FuncDecl); ok {
		if function.Recv == nil {
			return []string{function.Name.Name}
		}
		return []string{strings.Trim(strings.Split(codeOf(function.Recv.List[0].Type), "[")[0], "*\n")}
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

// Adds the names of packages and of top-level declarations that the node refers to.
func (f *file) addUses(node ast.Node, used map[string]bool) {
	elsewhere := map[*ast.Ident]bool{}
	for _, name := range f.tree.Unresolved {
		elsewhere[name] = true
	}
	ast.Inspect(node, func(node ast.Node) bool {
		if name, ok := node.(*ast.Ident); ok && (elsewhere[name] || name.Obj != nil && name.Obj == f.tree.Scope.Lookup(name.Name)) {
			used[name.Name] = true
		}
		return true
	})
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

func readSolution(folder string) *solution {
	s := &solution{}
	var tester []*file
	used := map[string]bool{"Make": true}
	hasClone := false
	for _, f := range filesIn(folder, true) {
		s.name = f.tree.Name.Name
		hasClone = hasClone || f.tree.Scope.Lookup("clone") != nil
		if f.isOfTester() {
			tester = append(tester, f)
			s.testerCode += codeOf(f.tree)
		} else {
			s.files = append(s.files, f)
			f.addUses(f.tree, used)
		}
	}
	if !hasClone {
		f, err := parse(filepath.Join(folder, "wavetank_clone.go"), "package "+s.name+ofPersister)
		check(err)
		tester = append(tester, f)
	}
	// The shim has the fields of the course's Persister, so it can take the student's methods for them.
	used["Persister"] = matches(`type Persister struct \{(\s+(mu\s+sync\.\w+|(raftstate|snapshot)\s+\[\]byte))+\s+\}`, s.testerCode)
	kept := neededOf(tester, used)
	for _, f := range tester {
		s.files = append(s.files, f.only(kept))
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

func neededOf(tester []*file, used map[string]bool) map[ast.Decl]bool {
	kept, ownPersister := map[ast.Decl]bool{}, used["Persister"]
	for before := -1; before != len(kept); {
		before = len(kept)
		for _, f := range tester {
			for _, declaration := range f.tree.Decls {
				_, isMethod := declaration.(*ast.FuncDecl)
				for _, name := range namesOf(declaration) {
					if used[name] && (name != "Persister" || isMethod && ownPersister) && !kept[declaration] {
						kept[declaration] = true
						f.addUses(declaration, used)
					}
				}
			}
		}
	}
	return kept
}

// The file with these declarations, and with the imports that they need.
func (f *file) only(kept map[ast.Decl]bool) *file {
	used := map[string]bool{}
	for _, declaration := range f.tree.Decls {
		if kept[declaration] {
			f.addUses(declaration, used)
		}
	}
	isUsed := func(spec *ast.ImportSpec) bool {
		name := path.Base(strings.Trim(spec.Path.Value, `"`))
		if spec.Name != nil {
			name = spec.Name.Name
		}
		return used[name] || name == "tester1" && used["tester"]
	}
	for _, declaration := range f.tree.Decls {
		imports, ok := declaration.(*ast.GenDecl)
		if ok && imports.Tok == token.IMPORT {
			for _, spec := range imports.Specs {
				if isUsed(spec.(*ast.ImportSpec)) {
					kept[declaration] = true
				} else {
					f.erase(spec)
				}
			}
		}
		if !kept[declaration] {
			f.erase(declaration)
		}
	}
	rest, err := parse(f.path, string(f.text))
	check(err)
	return rest
}

// "&a, &b, "
func (s *solution) globals() (list string) {
	for _, f := range s.files {
		for _, declaration := range f.tree.Decls {
			group, ok := declaration.(*ast.GenDecl)
			for _, name := range namesOf(declaration) {
				if ok && group.Tok == token.VAR && name != "_" {
					list += "&" + name + ", "
				}
			}
		}
	}
	return list
}
