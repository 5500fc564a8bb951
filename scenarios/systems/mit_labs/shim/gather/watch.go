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
				added.turns(node.Body)
				added.saves(node)
			}
		case *ast.FuncLit:
			added.turns(node.Body)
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

// Each loop of a function that may poll counts its turns. A goto may not pass a declaration, so these come first.
func (added insertions) turns(function *ast.BlockStmt) {
	labelled := map[ast.Stmt]bool{}
	ast.Inspect(function, func(node ast.Node) bool {
		if loop, ok := node.(*ast.ForStmt); ok && (loop.Cond == nil || loop.Post == nil) {
			added[function.Lbrace+1] += fmt.Sprintf("var loop_%d wavetankLoop;", loop.For)
			added[loop.Body.Lbrace+1] += fmt.Sprintf("loop_%d.Turn();", loop.For)
			if !labelled[loop] {
				added[loop.For] += fmt.Sprintf("loop_%d = wavetankLoop{};", loop.For)
			}
		} else if label, ok := node.(*ast.LabeledStmt); ok {
			labelled[label.Stmt] = true
		}
		_, isFunction := node.(*ast.FuncLit)
		return !isFunction
	})
}

// What a method of the student's Persister sets goes to the disk.
func (added insertions) saves(method *ast.FuncDecl) {
	if namesOf(method)[0] == "Persister" && matches(`\.(raftstate|snapshot) = `, codeOf(method)) && method.Name.Name != "Copy" {
		added[method.Body.Lbrace+1] += fmt.Sprintf("defer %s.onChange();", method.Recv.List[0].Names[0])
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
