package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// Compiling takes a hundred times as long as most tests. So one program has all breaks of a package: each is a copy of its function, and
// the original calls the copy that the variable MUTANT names.

// chooser is the file that a package gets beside its own ones. %s is the package's name.
const chooser = `package %s

import (
	"os"
	"sync/atomic"
)

var chosenMutant = os.Getenv("MUTANT")

type mutantPlace struct{ isReached atomic.Bool }

func (p *mutantPlace) reach(id string) {
	if p.isReached.Load() || p.isReached.Swap(true) {
		return
	}
	if f, err := os.OpenFile(os.Getenv("MUTANTS_REACHED"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600); err == nil {
		f.WriteString(id + " ")
		f.Close()
	}
}
`

// withCopies returns the text of a file that has all the given breaks.
func withCopies(source string, breaks []mutant) string {
	var copies strings.Builder
	inserted := map[int]string{} // by offset
	for _, m := range breaks {
		// The original calls the copy in the line of its opening brace. It also notes when it comes to the statement of the break.
		inserted[offset(m.function.Body.Lbrace)+1] += fmt.Sprintf("if chosenMutant == %q { %s };", m.id, m.callOfCopy())
		inserted[m.statement()] += fmt.Sprintf("place_%s.reach(%q);", m.id, m.id)
		fmt.Fprintf(&copies, "\nvar place_%s mutantPlace\n", m.id)

		// After this directive, the compiler names the mutant in its errors.
		fmt.Fprintf(&copies, "\n//line %s:1\n", m.copyName())
		name := m.function.Name
		copies.WriteString(source[offset(m.function.Pos()):offset(name.Pos())] + m.copyName())
		copies.WriteString(source[offset(name.End()):m.from] + m.is + source[m.to:offset(m.function.End())] + "\n")
	}
	for _, at := range slices.Backward(slices.Sorted(maps.Keys(inserted))) {
		source = source[:at] + inserted[at] + source[at:]
	}
	return source + copies.String()
}

// statement returns the offset of the innermost statement around a break before which another one can stand.
func (m mutant) statement() (at int) {
	for node := range ast.Preorder(m.function.Body) {
		for _, s := range statementsOf(node) {
			if offset(s.Pos()) <= m.from && m.to <= offset(s.End()) && !isClause(s) {
				at = offset(s.Pos())
			}
		}
	}
	return at
}

func statementsOf(node ast.Node) []ast.Stmt {
	switch n := node.(type) {
	case *ast.BlockStmt:
		return n.List
	case *ast.CaseClause:
		return n.Body
	case *ast.CommClause:
		return n.Body
	}
	return nil
}

func isClause(s ast.Stmt) bool {
	switch s.(type) {
	case *ast.CaseClause, *ast.CommClause:
		return true
	}
	return false
}

func (m mutant) copyName() string { return "mutant_" + m.id }

// callOfCopy returns statements that pass the function's arguments to the copy, and return its results.
func (m mutant) callOfCopy() string {
	f := m.function
	call := m.copyName()
	if f.Recv != nil {
		call = arguments(f.Recv) + "." + call
	}
	if f.Type.TypeParams != nil {
		call += "[" + arguments(f.Type.TypeParams) + "]"
	}
	call += "(" + arguments(f.Type.Params) + ")"
	if f.Type.Results == nil {
		return call + "; return"
	}
	return "return " + call
}

// arguments returns the names of parameters as they are passed on. For one without a name, that is the zero value of its type.
func arguments(parameters *ast.FieldList) string {
	var all []string
	for _, p := range parameters.List {
		zero := "(*new(" + types.ExprString(p.Type) + "))"
		if len(p.Names) == 0 {
			all = append(all, zero)
		}
		for _, name := range p.Names {
			_, variadic := p.Type.(*ast.Ellipsis)
			switch {
			case name.Name == "_":
				all = append(all, zero)
			case variadic:
				all = append(all, name.Name+"...")
			default:
				all = append(all, name.Name)
			}
		}
	}
	return strings.Join(all, ", ")
}
