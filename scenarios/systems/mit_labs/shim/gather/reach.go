// Tells the solution from the tester, which is in the same package: the solution is the files that Make and init reach.
// Students add to the tester's files, too. Such a file needs more than the shim has, so only its reached part is kept.
package main

import (
	"go/ast"
	"log"
	"strings"
)

type reach struct {
	all   []*declaration
	used  map[string]bool
	kept  map[*declaration]bool
	whole map[*file]bool
}

// What ../main.go refers to.
var usedByShim = []string{"Make", "ApplyMsg", ".Start", ".GetState", ".Snapshot", ".CondInstallSnapshot"}

// The shim has the fields of the course's Persister, so it can take the student's methods for them.
const usualPersister = `type Persister struct \{(\s+(mu\s+sync\.\w+|(raftstate|snapshot)\s+\[\]byte))+\s+\}`

func reachedIn(files []*file, shim string) *reach {
	r := &reach{whole: map[*file]bool{}}
	known := knownNames(files, shim)
	var roots []*declaration
	for _, f := range files {
		f.findDeclarations(known)
		code := codeOf(f.tree)
		hasPersister := strings.Contains(code, "\ntype Persister struct")
		for _, d := range f.declarations {
			if d.method != "" {
				d.names[0] = withoutAlias(d.names[0], files)
			}
			if hasPersister && d.names[0] == "Persister" && (d.method == "" || !matches(usualPersister, code)) {
				d.lacks = "the course's Persister"
				continue
			}
			r.all = append(r.all, d)
			if d.starts && f.tree.Scope.Lookup("Make") != nil {
				roots = append(roots, d)
			}
		}
	}
	r.used, r.kept = r.with(roots)
	for before := -1; before != len(r.kept); {
		before = len(r.kept)
		for _, f := range files {
			r.addFrom(f)
		}
	}
	for _, f := range files {
		for _, d := range f.declarations {
			if d.names[0] == "init" && !r.kept[d] && !f.isTest() {
				why := "belongs to the course's tester"
				if !f.isOfTester() {
					why = "needs " + r.try(f.declarations...) + ", which the kit does not have"
				}
				log.Printf("note: %s: this init does not run, because its file %s", positions.Position(d.node.Pos()), why)
			}
		}
	}
	return r
}

func (f *file) isTest() bool { return strings.HasSuffix(f.path, "_test.go") }

// Such a file gives only what the solution uses, even if its init could be compiled.
func (f *file) isOfTester() bool {
	return f.isTest() || matches(
		`(?m)^type (Persister|rfsrv) struct|^func (make_config|makeTest)\(|^func \(\w+ \*config\) start1\(`, codeOf(f.tree))
}

// Adds what may run although no kept code names it. Other packages call exported methods, such as String.
func (r *reach) addFrom(f *file) {
	isReached, starts := false, false
	for _, d := range f.declarations {
		if ast.IsExported(d.method) && r.used[d.names[0]] && !r.kept[d] {
			r.try(d)
		}
		isReached, starts = isReached || r.kept[d], starts || d.starts
	}
	for _, spec := range f.tree.Imports {
		starts = starts || spec.Name.String() == "_"
	}
	// A tester has types or imports. Unused helpers of the student are compiled, and must not decide the year.
	hasOnlyHelpers := !matches(`(?m)^(type|import) `, codeOf(f.tree))
	if f.isOfTester() || !isReached && !starts && !hasOnlyHelpers {
		return
	}
	r.whole[f] = r.try(f.declarations...) == ""
	for _, d := range f.declarations {
		if isReached && d.starts && !r.kept[d] {
			r.try(d)
		}
	}
}

// Keeps these declarations and all that they reach. If one of them lacks a name, keeps none and returns that name.
func (r *reach) try(more ...*declaration) string {
	used, kept := r.with(more)
	for _, list := range [][]*declaration{more, r.all} {
		for _, d := range list {
			if kept[d] && !r.kept[d] && d.lacks != "" {
				return d.lacks
			}
		}
	}
	r.used, r.kept = used, kept
	return ""
}

// What would be used and kept with these declarations.
func (r *reach) with(more []*declaration) (map[string]bool, map[*declaration]bool) {
	used, kept := map[string]bool{}, map[*declaration]bool{}
	for _, name := range usedByShim {
		used[name] = true
	}
	keep := func(d *declaration) {
		kept[d] = true
		for _, name := range d.uses {
			used[name] = true
		}
	}
	for _, d := range more {
		keep(d)
	}
	for before := -1; before != len(kept); {
		before = len(kept)
		for _, d := range r.all {
			for _, name := range d.names {
				if !kept[d] && (r.kept[d] || used[name] && (d.method == "" || used["."+d.method])) {
					keep(d)
				}
			}
		}
	}
	return used, kept
}
