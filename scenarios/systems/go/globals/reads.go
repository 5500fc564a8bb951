// Finds the global variables whose values a program uses. A counter that is only raised and printed is not among them.
package main

import (
	"go/ast"
	"go/token"
	"regexp"
)

type reads struct {
	plain    map[string]bool // names of this package
	selected map[string]bool // names behind a dot, which may be those of another package
	scope    *ast.Scope      // of the present file
}

var (
	// Functions and methods whose statements read no value, or only for a log.
	counts = regexp.MustCompile(`^((Add|Store)(U?[Ii]nt\d*)?|Inc|Observe|R?Lock|R?Unlock)$`)
	prints = regexp.MustCompile(`^(D?Print(f|ln)?|(Debug|Info|Warn|Warning|Trace|Log)f?)$`)
	// What they set up is the same for all servers.
	setsUp = regexp.MustCompile(`^(gob|log|rand|prometheus|expvar)$`)
)

func (r *reads) addFile(file *ast.File) {
	r.scope = file.Scope
	for _, declaration := range file.Decls {
		r.add(declaration)
	}
}

func (r *reads) add(root ast.Node) {
	ast.Inspect(root, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.Ident:
			if node.Obj == nil || node.Obj == r.scope.Lookup(node.Name) {
				r.plain[node.Name] = true
			}
		case *ast.SelectorExpr:
			r.selected[node.Sel.Name] = true
			r.add(node.X)
		case *ast.ValueSpec:
			r.addAll(node.Values)
		case *ast.Field:
		case *ast.IncDecStmt:
			r.addTarget(node.X)
		case *ast.AssignStmt:
			for _, left := range node.Lhs {
				if field, ok := left.(*ast.SelectorExpr); ok && node.Tok == token.ASSIGN {
					r.add(field.X) // it may point to a server
				} else {
					r.addTarget(left)
				}
			}
			r.addAll(node.Rhs)
		case *ast.ExprStmt:
			return !r.addIfHarmless(node.X)
		case *ast.DeferStmt:
			return !r.addIfHarmless(node.Call)
		default:
			return true
		}
		return false
	})
}

func (r *reads) addAll(expressions []ast.Expr) {
	for _, each := range expressions {
		r.add(each)
	}
}

// Of `table[key].count`, only the key is read.
func (r *reads) addTarget(target ast.Expr) {
	switch target := target.(type) {
	case *ast.Ident:
	case *ast.SelectorExpr:
		r.addTarget(target.X)
	case *ast.UnaryExpr:
		if target.Op == token.AND {
			r.addTarget(target.X)
		} else {
			r.add(target)
		}
	case *ast.IndexExpr:
		r.addTarget(target.X)
		r.add(target.Index)
	default:
		r.add(target)
	}
}

// For a call whose result is not used. Returns false for an ordinary one.
func (r *reads) addIfHarmless(statement ast.Expr) bool {
	call, receiver, name := partsOf(statement)
	switch {
	case prints.MatchString(name):
	case counts.MatchString(name) && receiver != nil:
		arguments := call.Args
		if of, ok := receiver.(*ast.Ident); ok && of.Name == "atomic" && len(arguments) > 0 {
			receiver, arguments = arguments[0], arguments[1:]
		}
		r.addTarget(receiver)
		r.addAll(arguments)
	default:
		return name == "Do" && len(call.Args) == 1 && onlySetsUp(call.Args[0])
	}
	return true
}

// The name is empty unless the expression calls a function or a method by its name.
func partsOf(expression ast.Expr) (call *ast.CallExpr, receiver ast.Expr, name string) {
	if call, _ = expression.(*ast.CallExpr); call == nil {
		return nil, nil, ""
	}
	switch function := call.Fun.(type) {
	case *ast.Ident:
		name = function.Name
	case *ast.SelectorExpr:
		receiver, name = function.X, function.Sel.Name
	}
	return call, receiver, name
}

// As the function in `once.Do(func() { gob.Register(Command{}) })`.
func onlySetsUp(argument ast.Expr) bool {
	function, ok := argument.(*ast.FuncLit)
	for i := 0; ok && i < len(function.Body.List); i++ {
		statement, isCall := function.Body.List[i].(*ast.ExprStmt)
		if !isCall {
			return false
		}
		_, receiver, _ := partsOf(statement.X)
		of, isName := receiver.(*ast.Ident)
		ok = isName && setsUp.MatchString(of.Name)
	}
	return ok
}
