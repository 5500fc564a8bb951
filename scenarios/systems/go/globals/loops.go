// Gives each loop that may wait for another goroutine a counter (../src/wavetank/loops.go). Lines keep their numbers.
package main

import (
	"fmt"
	"go/ast"
	"go/token"
	"regexp"
)

// The text that comes before each position.
type insertions map[token.Pos]string

// Returns nil if the file has no such loop.
func withCountedLoops(file *ast.File, text []byte) (changed []byte) {
	added := insertions{}
	ast.Inspect(file, func(node ast.Node) bool {
		if function, ok := node.(*ast.FuncDecl); ok && function.Body != nil {
			added.countLoops(function.Body)
		} else if function, ok := node.(*ast.FuncLit); ok {
			added.countLoops(function.Body)
		}
		return true
	})
	first := positions.File(file.Pos()).Pos(0)
	for i := 0; i < len(text) && len(added) > 0; i++ {
		changed = append(append(changed, added[first+token.Pos(i)]...), text[i])
	}
	return changed
}

// A goto may not pass a declaration, so these come first in the function.
func (added insertions) countLoops(function *ast.BlockStmt) {
	labelled := map[ast.Stmt]bool{}
	count := func(loop ast.Stmt, at token.Pos, kind string) (counter string) {
		counter = fmt.Sprint("wavetankLoop", positions.Position(loop.Pos()).Offset)
		added[function.Lbrace+1] = "var " + counter + " wavetankLoop;" + added[function.Lbrace+1]
		added[at] += counter + ".Iterate(wavetank" + kind + ");"
		return counter
	}
	ast.Inspect(function, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.LabeledStmt:
			labelled[node.Stmt] = true
		case *ast.BranchStmt:
			if node.Tok == token.GOTO && node.Label.Obj != nil && node.Label.Obj.Pos() < node.Pos() {
				count(node, node.Pos(), "LoopMayWait")
			}
		case *ast.ForStmt:
			if !advances(node) {
				if counter := count(node, node.Body.Lbrace+1, kindOf(node)); !labelled[node] {
					added[node.For] += counter + " = wavetankLoop{};"
				}
			}
		}
		_, isFunction := node.(*ast.FuncLit)
		return !isFunction
	})
}

// Whether each iteration ends with a step of a variable that the condition compares by size, as in `i < n; i++`.
func advances(loop *ast.ForStmt) bool {
	step := loop.Post
	var target ast.Expr
	if change, ok := step.(*ast.IncDecStmt); ok {
		target = change.X
	} else if change, ok := step.(*ast.AssignStmt); ok {
		target = change.Lhs[0]
	}
	variable, isName := target.(*ast.Ident)
	return isName && loop.Cond != nil && contains(loop.Cond, func(node ast.Node) bool {
		comparison, ok := node.(*ast.BinaryExpr)
		return ok && comparesSizes[comparison.Op] && contains(comparison, func(node ast.Node) bool {
			name, ok := node.(*ast.Ident)
			return ok && name.Name == variable.Name
		})
	})
}

var comparesSizes = map[token.Token]bool{token.LSS: true, token.LEQ: true, token.GTR: true, token.GEQ: true}

// The length of a channel may change, so `len` is not among them.
var plainFunctions = regexp.MustCompile(`^(cap|min|max|u?int\d*|byte)$`)

func kindOf(loop *ast.ForStmt) string {
	parts := &ast.ForStmt{Cond: loop.Cond, Post: loop.Post, Body: loop.Body}
	decides := loop.Cond != nil
	mayWait := contains(parts, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.IfStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt:
			decides = true
		case *ast.CallExpr:
			name, isName := node.Fun.(*ast.Ident)
			return !isName || !plainFunctions.MatchString(name.Name)
		}
		_, selects := node.(*ast.SelectStmt)
		return selects
	})
	if mayWait {
		return "LoopMayWait"
	} else if decides {
		return "LoopCallsNone"
	}
	return "LoopDecidesNone"
}

func contains(root ast.Node, isWanted func(ast.Node) bool) (found bool) {
	ast.Inspect(root, func(node ast.Node) bool {
		found = found || node != nil && isWanted(node)
		return !found
	})
	return found
}
