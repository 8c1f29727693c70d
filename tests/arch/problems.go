package arch

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
)

// problemsFromTable finds a problem of dmonitor itself that doesn't get its code and kind from the table.
func problemsFromTable(t *Tree) []Finding {
	var found []Finding
	for _, f := range t.Files {
		if f.Test || below(f.Dir, "tests") {
			continue
		}
		ast.PreorderStack(f.AST, nil, func(n ast.Node, parents []ast.Node) bool {
			if bypassesTable(n, parents) {
				found = append(found, Finding{f.at(f.line(n.Pos())), "write problem.New(problem.CODE, events.Problem{…}), with a row in internal/rules/problem"})
			}
			return true
		})
	}
	return found
}

func bypassesTable(n ast.Node, parents []ast.Node) bool {
	switch n := n.(type) {
	case *ast.ValueSpec:
		return isProblem(n.Type) && len(n.Values) == 0
	case *ast.CallExpr:
		switch types.ExprString(n.Fun) {
		case "new":
			return slices.ContainsFunc(n.Args, isProblem)
		case "problem.New": // A code that is written in place has no row.
			return slices.ContainsFunc(n.Args, isLiteral)
		}
	case *ast.CompositeLit:
		if isProblem(n.Type) {
			return !mayHoldProblem(parents[len(parents)-1], n)
		}
		return isListOfProblems(n.Type) && slices.ContainsFunc(n.Elts, omitsType)
	}
	return false
}

// mayHoldProblem reports whether a literal is passed to the table, or is the empty one that a function returns for "no problem".
func mayHoldProblem(parent ast.Node, literal *ast.CompositeLit) bool {
	switch parent := parent.(type) {
	case *ast.CallExpr:
		return types.ExprString(parent.Fun) == "problem.New"
	case *ast.ReturnStmt:
		return len(literal.Elts) == 0
	}
	return false
}

func isProblem(e ast.Expr) bool { return e != nil && types.ExprString(e) == "events.Problem" }

func isListOfProblems(e ast.Expr) bool {
	return e != nil && strings.HasSuffix(types.ExprString(e), "events.Problem")
}

func isLiteral(e ast.Expr) bool {
	_, ok := e.(*ast.BasicLit)
	return ok
}

// omitsType reports whether an element of a slice or map is a literal without its type.
func omitsType(e ast.Expr) bool {
	if pair, ok := e.(*ast.KeyValueExpr); ok {
		e = pair.Value
	}
	literal, ok := e.(*ast.CompositeLit)
	return ok && literal.Type == nil
}
