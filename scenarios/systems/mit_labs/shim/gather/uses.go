// What each declaration of the folder refers to, by syntax alone: the tester has no types without its packages.
package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"path/filepath"
	"regexp"
	"strings"
)

type declaration struct {
	node   ast.Decl
	names  []string // as in `uses`; a method has the name of its type
	method string
	uses   []string // "name", ".method", and "key:", which may be a field or a value
	starts bool     // it runs code when the package is initialized
	lacks  string   // a name that it uses, and that neither the folder nor the shim has
}

// The files of the shim for each package that it replaces.
var replacedPackages = map[string][]string{
	"labrpc": {"labrpc.go"}, "labgob": {"labgob.go"}, "tester1": {"annotations.go", "persister.go"},
}

// Such as "len", "Raft" and "labrpc.ClientEnd".
func knownNames(files []*file, shim string) map[string]bool {
	known := map[string]bool{"Persister": true, "min": true, "max": true, "clear": true}
	for _, name := range types.Universe.Names() {
		known[name] = true
	}
	add := func(prefix string, f *file) {
		for name := range f.tree.Scope.Objects {
			known[prefix+name] = true
		}
	}
	for _, f := range files {
		add("", f)
	}
	for folder, names := range replacedPackages {
		for _, name := range names {
			f, err := parse(name, read(filepath.Join(shim, name)))
			check(err)
			add(folder+".", f)
		}
	}
	return known
}

// The type that a name stands for. The compiler reports a cycle of aliases.
func withoutAlias(name string, files []*file) string {
	for seen := map[string]bool{}; !seen[name]; {
		seen[name] = true
		for _, f := range files {
			if object := f.tree.Scope.Lookup(name); object != nil {
				if spec, ok := object.Decl.(*ast.TypeSpec); ok && spec.Assign.IsValid() {
					name = nameOfType(spec.Type)
				}
			}
		}
	}
	return name
}

var notOfPackageName = regexp.MustCompile(`"|[./]v\d+"|\bgo-`)

// The name of a package in the importing file, and the last word of its path.
func importedBy(spec *ast.ImportSpec) (name string, folder string) {
	folder = path.Base(notOfPackageName.ReplaceAllString(spec.Path.Value, ""))
	if spec.Name != nil {
		return spec.Name.Name, folder
	}
	return strings.Replace(folder, "tester1", "tester", 1), folder
}

func (f *file) findDeclarations(known map[string]bool) {
	imports, elsewhere := map[string]string{}, map[ast.Expr]bool{}
	for _, spec := range f.tree.Imports {
		name, folder := importedBy(spec)
		imports[name] = folder
	}
	for _, name := range f.tree.Unresolved {
		elsewhere[name] = true
	}
	for _, node := range f.tree.Decls {
		d := newDeclaration(node)
		ast.Inspect(node, func(node ast.Node) bool {
			d.uses = append(d.uses, membersIn(node)...)
			switch node := node.(type) {
			case *ast.SelectorExpr:
				if name, ok := node.X.(*ast.Ident); ok && elsewhere[name] {
					d.uses = append(d.uses, name.Name)
					if folder := imports[name.Name]; replacedPackages[folder] != nil && !known[folder+"."+node.Sel.Name] {
						d.lacks = name.Name + "." + node.Sel.Name
					}
					return false
				}
			case *ast.Ident:
				if elsewhere[node] || node.Obj != nil && node.Obj == f.tree.Scope.Lookup(node.Name) {
					d.uses = append(d.uses, node.Name)
					if !known[node.Name] && imports["."] == "" {
						d.lacks = node.Name
					}
				}
			}
			return true
		})
		if len(d.names) > 0 {
			f.declarations = append(f.declarations, d)
		}
	}
}

func newDeclaration(node ast.Decl) *declaration {
	d := &declaration{node: node, names: namesOf(node)}
	switch node := node.(type) {
	case *ast.FuncDecl:
		if node.Recv != nil {
			d.method = node.Name.Name
		}
		d.starts = d.names[0] == "init"
	case *ast.GenDecl:
		d.starts = node.Tok == token.VAR && matches(`(?s)=.*[\w\]})]\(`, codeOf(node))
		for _, name := range d.names {
			if node.Tok != token.TYPE {
				d.names = append(d.names, name+":")
			}
		}
	}
	return d
}

// The methods and keys that the node itself may name.
func membersIn(node ast.Node) (uses []string) {
	switch node := node.(type) {
	case *ast.SelectorExpr:
		return []string{"." + node.Sel.Name}
	case *ast.BasicLit: // "Raft.RequestVote"
		return []string{path.Ext("." + strings.Trim(node.Value, "\"`"))}
	case *ast.KeyValueExpr:
		return []string{types.ExprString(node.Key) + ":"}
	case *ast.InterfaceType:
		for _, method := range node.Methods.List {
			for _, name := range method.Names {
				uses = append(uses, "."+name.Name)
			}
		}
	}
	return uses
}
