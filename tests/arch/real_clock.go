package arch

import (
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"slices"
)

// onRealClock says how often each package starts a bus of one member on the real clock. The numbers may only fall.
var onRealClock = map[string]int{
	"cmd/dmonitor/follow":     1,
	"internal/acme":           1,
	"internal/view/monthly":   1,
	"services/arbiter/alerts": 1,
	"services/dashboard":      2,
	"services/mailer":         5,
	"services/prober":         12,
	"services/prober/trace":   1,
	"services/scheduler":      3,
	"tests/browser":           1,
	"tests/examples":          1,
	"tests/sim":               1,
}

// loneBuses finds packages that start a bus of one member on the real clock more often than onRealClock says, or less often. The tests of the
// bus itself are about ports and disks, and may.
func loneBuses(t *Tree) []Finding {
	counts := map[string]int{}
	for _, f := range t.Files {
		if below(f.Dir, "pkg/bus") || below(f.Dir, "internal/faketime") {
			continue
		}
		calls := 0
		for n := range ast.Preorder(f.AST) {
			if startsLoneBus(n) {
				calls++
			}
		}
		counts[f.Dir] += calls
	}
	var found []Finding
	for _, dir := range slices.Sorted(maps.Keys(counts)) {
		switch has, may := counts[dir], t.onRealClock[dir]; {
		case has > may:
			found = append(found, Finding{dir, "a new test starts a lone bus on the real clock: use faketime.Test and faketime.Member"})
		case has < may:
			found = append(found, Finding{dir, fmt.Sprintf("lower its number in tests/arch/real_clock.go to %d", has)})
		}
	}
	return found
}

// startsLoneBus reports whether a node is the call bustest.New(t, 1).
func startsLoneBus(n ast.Node) bool {
	call, ok := n.(*ast.CallExpr)
	if !ok || len(call.Args) != 2 {
		return false
	}
	return types.ExprString(call.Fun) == "bustest.New" && types.ExprString(call.Args[1]) == "1"
}
