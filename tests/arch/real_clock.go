package arch

import (
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"slices"
)

// onRealClock says how many functions in each package start a bus of one member on the real clock, themselves or through a helper.
// The numbers may only fall.
var onRealClock = map[string]int{
	"cmd/dmonitor/follow":     1,
	"internal/acme":           1,
	"internal/view/monthly":   1,
	"services/arbiter/alerts": 1,
	"services/dashboard":      3,
	"services/mailer":         5,
	"services/prober":         27,
	"services/prober/trace":   1,
	"services/scheduler":      5,
	"tests/browser":           14,
	"tests/examples":          1,
	"tests/sim":               1,
}

// loneBuses finds packages with more such functions than onRealClock says, or fewer. The tests of the
// bus itself are about ports and disks, and may.
func loneBuses(t *Tree) []Finding {
	funcs := map[string][]*ast.FuncDecl{}
	for _, f := range t.Files {
		if below(f.Dir, "internal/bus") || below(f.Dir, "internal/faketime") {
			continue
		}
		for _, d := range f.AST.Decls {
			if one, ok := d.(*ast.FuncDecl); ok {
				funcs[f.Dir] = append(funcs[f.Dir], one)
			}
		}
	}
	var found []Finding
	for _, dir := range slices.Sorted(maps.Keys(funcs)) {
		switch has, may := countStarters(funcs[dir]), t.onRealClock[dir]; {
		case has > may:
			found = append(found, Finding{dir, "a new test starts a lone bus on the real clock: use faketime.Test and faketime.Member"})
		case has < may:
			found = append(found, Finding{dir, fmt.Sprintf("lower its number in tests/arch/real_clock.go to %d", has)})
		}
	}
	return found
}

// countStarters returns how many functions call bustest.New(t, 1), or another one of them that does.
func countStarters(funcs []*ast.FuncDecl) int {
	starters := map[string]bool{}
	for before := -1; before < len(starters); {
		before = len(starters)
		for _, f := range funcs {
			for n := range ast.Preorder(f) {
				if call, ok := n.(*ast.CallExpr); ok && (startsLoneBus(call) || starters[types.ExprString(call.Fun)]) {
					starters[f.Name.Name] = true
				}
			}
		}
	}
	return len(starters)
}

// startsLoneBus reports whether a call is bustest.New(t, 1).
func startsLoneBus(call *ast.CallExpr) bool {
	return types.ExprString(call.Fun) == "bustest.New" && len(call.Args) == 2 && types.ExprString(call.Args[1]) == "1"
}
