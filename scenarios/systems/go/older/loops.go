package main

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"log"
	"sort"
	"strings"
)

// A replacement of the bytes from `begin` up to `end`.
type replacement struct {
	begin, end int
	text       string
}

// A file and what is known of its package.
type source struct {
	files        *token.FileSet
	info         types.Info
	ownTurns     bool // each turn of a loop has its own variables
	file         *ast.File
	old          []byte
	labels       map[ast.Stmt]*ast.LabeledStmt
	replacements []replacement
}

// The file with loops that have the same meaning in Go 1.19.
func (s *source) rewritten(file *ast.File, old []byte) []byte {
	s.file, s.old, s.replacements, s.labels = file, old, nil, map[ast.Stmt]*ast.LabeledStmt{}
	if s.ownTurns {
		ast.Inspect(file, s.visit)
	}
	all := s.replacements
	sort.SliceStable(all, func(i, j int) bool { return all[i].begin < all[j].begin })
	var out []byte
	done := 0
	for _, each := range all {
		out = append(append(out, old[done:each.begin]...), each.text...)
		done = each.end
	}
	return append(out, old[done:]...)
}

func (s *source) visit(node ast.Node) bool {
	switch n := node.(type) {
	case *ast.LabeledStmt:
		s.labels[n.Stmt] = n
	case *ast.RangeStmt:
		s.rewriteRange(n)
	case *ast.ForStmt:
		if first, ok := n.Init.(*ast.AssignStmt); ok && first.Tok == token.DEFINE && s.mayOutlive(n, first.Lhs) {
			s.rewriteFor(n, namesOf(first.Lhs...))
		}
	}
	return true
}

func (s *source) offset(at token.Pos) int { return s.files.Position(at).Offset }

func (s *source) textOf(node ast.Node) string {
	return string(s.old[s.offset(node.Pos()):s.offset(node.End())])
}

// Later lines keep their numbers.
func (s *source) replace(begin, end token.Pos, text string) {
	from, to := s.offset(begin), s.offset(end)
	if lost := bytes.Count(s.old[from:to], []byte("\n")) - strings.Count(text, "\n"); lost > 0 {
		text += strings.Repeat("\n", lost)
	}
	s.replacements = append(s.replacements, replacement{from, to, text})
}

func namesOf(variables ...ast.Expr) (names []string) {
	for _, variable := range variables {
		if name, ok := variable.(*ast.Ident); ok && name.Name != "_" {
			names = append(names, name.Name)
		}
	}
	return names
}

func contains(root ast.Node, wanted func(ast.Node) bool) (found bool) {
	ast.Inspect(root, func(node ast.Node) bool {
		found = found || node != nil && wanted(node)
		return !found
	})
	return found
}

// The body gets a block of its own, because it may declare the names again.
func (s *source) rewriteRange(loop *ast.RangeStmt) {
	first := ""
	if s.isInteger(loop.X) {
		s.replace(loop.For, loop.X.Pos(), "for turnOfLoop, endOfLoop := turnsOfLoop(")
		s.replace(loop.X.End(), loop.X.End(), "); turnOfLoop < endOfLoop; turnOfLoop++")
		if loop.Key != nil && s.textOf(loop.Key) != "_" {
			first = fmt.Sprintf("%s %s turnOfLoop; ", s.textOf(loop.Key), loop.Tok)
		}
	} else if loop.Tok == token.DEFINE {
		for _, name := range namesOf(loop.Key, loop.Value) {
			first += fmt.Sprintf("%s := %[1]s; ", name)
		}
	}
	s.replace(loop.Body.Lbrace, loop.Body.Lbrace+1, "{ "+first+"{")
	s.replace(loop.Body.Rbrace, loop.Body.Rbrace+1, "}}")
}

func (s *source) isInteger(value ast.Expr) bool {
	kind := s.info.TypeOf(value)
	if kind == nil {
		return false
	}
	basic, ok := kind.Underlying().(*types.Basic)
	return ok && basic.Info()&types.IsInteger != 0
}

// False if no function and no pointer can refer to the variables. Then nobody can tell whether turns share them.
func (s *source) mayOutlive(loop *ast.ForStmt, variables []ast.Expr) bool {
	isVariable := func(node ast.Node) bool {
		name, ok := node.(*ast.Ident)
		for _, each := range namesOf(variables...) {
			if ok && name.Name == each {
				return true
			}
		}
		return false
	}
	return contains(loop, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.FuncLit:
			return contains(n, isVariable)
		case *ast.UnaryExpr:
			return n.Op == token.AND && isVariable(rootOf(n.X))
		case *ast.SelectorExpr: // a method may take the address
			return isVariable(rootOf(n.X))
		case *ast.SliceExpr:
			return isVariable(rootOf(n.X))
		}
		return false
	})
}

// The `a` of (a.b[i]).c.
func rootOf(value ast.Expr) ast.Expr {
	switch n := value.(type) {
	case *ast.ParenExpr:
		return rootOf(n.X)
	case *ast.SelectorExpr:
		return rootOf(n.X)
	case *ast.IndexExpr:
		return rootOf(n.X)
	}
	return value
}

// As Go's specification says: each turn begins with copies of the last turn's variables, and the post statement
// changes the copies.
func (s *source) rewriteFor(loop *ast.ForStmt, names []string) {
	begin, label := loop.For, ""
	if labeled := s.labels[loop]; labeled != nil {
		begin, label = labeled.Pos(), labeled.Label.Name+": "
	}
	s.refuseIfImpossible(loop)
	text := "{ " + s.textOf(loop.Init) + "; loopGoesOn := false; "
	copies := ""
	for _, name := range names {
		text += fmt.Sprintf("%sOfLastTurn := &%[1]s; ", name)
		copies += fmt.Sprintf("%s := *%[1]sOfLastTurn; %[1]sOfLastTurn = &%[1]s; ", name)
	}
	text += label + "for { " + copies + "if loopGoesOn { "
	if loop.Post != nil {
		text += s.textOf(loop.Post)
	}
	text += " }; loopGoesOn = true; "
	if loop.Cond != nil {
		text += "if !(" + s.textOf(loop.Cond) + ") { break }; "
	}
	s.replace(begin, loop.Body.Lbrace+1, text+"{")
	s.replace(loop.Body.Rbrace, loop.Body.Rbrace+1, "}}}")
}

// A goto cannot enter the new block, and a loop within the three clauses would not be rewritten.
func (s *source) refuseIfImpossible(loop *ast.ForStmt) {
	labeled := s.labels[loop]
	impossible := contains(s.file, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.BranchStmt:
			return labeled != nil && n.Tok == token.GOTO && n.Label.Obj == labeled.Label.Obj
		case *ast.ForStmt, *ast.RangeStmt:
			return n.Pos() > loop.For && n.Pos() < loop.Body.Lbrace
		}
		return false
	})
	if impossible {
		log.Fatalf("%s: Go 1.19 cannot give each turn of this loop its own variables; take a newer Go",
			s.files.Position(loop.For))
	}
}
