package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"strings"
)

// Compiling takes a hundred times as long as most tests. So one program has all breaks of a package: each is a copy of its function, and
// the original calls the copy that the variable MUTANT names.

// chooser is the file that a package gets beside its own ones. %s is the package's name.
const chooser = "package %s\n\nimport \"os\"\n\nvar chosenMutant = os.Getenv(\"MUTANT\")\n"

// withCopies returns the text of a file that has all the given breaks, which must be in the order of the file.
func withCopies(source string, breaks []mutant) string {
	var originals, copies strings.Builder
	done := 0
	for _, m := range breaks {
		// The original calls the copy in the line of its opening brace.
		body := offset(m.function.Body.Lbrace) + 1
		originals.WriteString(source[done:body])
		done = body
		fmt.Fprintf(&originals, "if chosenMutant == %q { %s };", m.id, m.callOfCopy())

		// After this directive, the compiler names the mutant in its errors.
		fmt.Fprintf(&copies, "\n//line %s:1\n", m.copyName())
		name := m.function.Name
		copies.WriteString(source[offset(m.function.Pos()):offset(name.Pos())] + m.copyName())
		copies.WriteString(source[offset(name.End()):m.from] + m.is + source[m.to:offset(m.function.End())] + "\n")
	}
	return originals.String() + source[done:] + copies.String()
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
