// Adds calls of the shim to the solution. Its lines keep their numbers.
package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"regexp"
)

// The variables of Figure 2 about which results speak, and the names that solutions give them.
var variables = []struct{ name, pattern string }{
	{"currentTerm", `(?i)\.cur(rent)?_?term\n`},
	{"votedFor", `(?i)\.voted?_?for\n`},
	{"commitIndex", `(?i)\.commit(t?ed)?_?i(nde|d)x\n`},
	{"matchIndex", `(?i)\.match(ed)?_?i(nde|d)x\w*\[`},
}

// The text that comes before each position.
type insertions map[token.Pos]string

func (f *file) watched(wholeCode string) *file {
	channels := `\b(applyCh`
	for _, channel := range regexp.MustCompile(`(\w+)\s+chan(<-)? +(raftapi\.)?ApplyMsg`).FindAllStringSubmatch(wholeCode, -1) {
		channels += "|" + channel[1]
	}
	channels += `)\n`
	added := insertions{}
	ast.Inspect(f.tree, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			if node.Body != nil {
				added.saves(node)
			}
		case *ast.BlockStmt:
			added.notes(node.List, channels)
		case *ast.CaseClause:
			added.notes(node.Body, channels)
		case *ast.CommClause:
			added.notes(node.Body, channels)
		}
		return true
	})
	var text []byte
	for i, each := range f.text {
		text = append(append(text, added[positions.File(f.tree.Pos()).Pos(i)]...), each)
	}
	changed, err := parse(f.path, string(text))
	check(err)
	return changed
}

// What a method of the student's Persister sets goes to the disk.
func (added insertions) saves(method *ast.FuncDecl) {
	if namesOf(method)[0] == "Persister" && matches(`\.(raftstate|snapshot) = `, codeOf(method)) && method.Name.Name != "Copy" {
		added[method.Body.Lbrace+1] += fmt.Sprintf("defer %s.beginChange()();", method.Recv.List[0].Names[0])
	}
}

func (added insertions) notes(statements []ast.Stmt, channels string) {
	for _, statement := range statements {
		target := ""
		switch statement := statement.(type) {
		case *ast.SendStmt:
			if matches(channels, codeOf(statement.Chan)) {
				added[statement.Pos()] += `wavetankNote("applyCh");`
			}
		case *ast.IncDecStmt:
			target = codeOf(statement.X)
		case *ast.AssignStmt:
			for _, left := range statement.Lhs {
				target += codeOf(left)
			}
		}
		for _, variable := range variables {
			if target != "" && matches(variable.pattern, target) {
				added[statement.Pos()] += fmt.Sprintf("wavetankNote(%q);", variable.name)
			}
		}
	}
}
