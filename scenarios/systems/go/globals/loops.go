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
	countAnew := func(loop ast.Stmt, body *ast.BlockStmt, kind string) {
		if counter := count(loop, body.Lbrace+1, kind); !labelled[loop] {
			added[loop.Pos()] += counter + " = wavetankLoop{};"
		}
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
			if !advances(node) || asksWhetherToEnd(node.Cond, node.Body) {
				countAnew(node, node.Body, kindOf(node))
			}
		case *ast.RangeStmt:
			if node.Value == nil && asksWhetherToEnd(nil, node.Body) { // it may range over a number
				countAnew(node, node.Body, "LoopMayWait")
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

// Whether a loop with a counter may end before its count is reached, because of what another goroutine does.
func asksWhetherToEnd(condition ast.Expr, body *ast.BlockStmt) bool {
	both, hasTwo := condition.(*ast.BinaryExpr)
	if hasTwo && (both.Op == token.LAND || both.Op == token.LOR) {
		return contains(condition, maySeeOthers) || contains(body, maySeeOthers)
	}
	return contains(body, maySeeOthers) && contains(body, func(node ast.Node) bool {
		branch, isBranch := node.(*ast.BranchStmt)
		_, returns := node.(*ast.ReturnStmt)
		return returns || isBranch && (branch.Tok == token.BREAK || branch.Label != nil)
	})
}

// The length of a channel may change, so `len` is not among them.
var plainFunctions = regexp.MustCompile(`^(cap|min|max|u?int\d*|byte)$`)

// Whether this may see, without a data race, what another goroutine has done.
func maySeeOthers(node ast.Node) bool {
	if call, ok := node.(*ast.CallExpr); ok {
		name, isName := call.Fun.(*ast.Ident)
		return !isName || !plainFunctions.MatchString(name.Name)
	}
	_, selects := node.(*ast.SelectStmt)
	return selects
}

func isChoice(node ast.Node) bool {
	switch node.(type) {
	case *ast.IfStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt:
		return true
	}
	return false
}

func kindOf(loop *ast.ForStmt) string {
	parts := &ast.ForStmt{Cond: loop.Cond, Post: loop.Post, Body: loop.Body}
	if contains(parts, maySeeOthers) {
		return "LoopMayWait"
	} else if loop.Cond != nil || contains(parts, isChoice) {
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
