package oncall_test

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWords(t *testing.T) {
	t.Parallel()
	ann, both := []string{"person/ann"}, []string{"person/ann", "ntfy/bob"}
	changes := func(s events.Shift) string { return strings.Join(oncall.ShiftChanges(&s), "; ") }
	for name, c := range map[string]struct{ got, want string }{
		"a person has her name, an address stays": {oncall.Names(both), "ann, ntfy/bob"},
		"one is away":           {oncall.Absent(ann), "ann is away"},
		"two are away":          {oncall.Absent(both), "ann, ntfy/bob are away"},
		"a shift as planned":    {changes(events.Shift{People: ann}), ""},
		"a swap and an absence": {changes(events.Shift{Swap: &events.Swap{By: "cy"}, Away: ann}), "swapped by cy; ann is away"},
		"the step of a person":  {oncall.StepName("ntfy/ann", "ann", 2), "ntfy/ann (ann, step 2)"},
		"the step of nobody":    {oncall.StepName("ntfy/ops", "", 0), "ntfy/ops"},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %q, want %q", name, c.got, c.want)
		}
	}
}

// The operators stand in for a missing rota, unless they are missing rotas themselves.
func TestWithoutRota(t *testing.T) {
	t.Parallel()
	const operators, everybody = "the operators are notified", "everybody is notified, because there is no operator"
	for operator, want := range map[string]string{"ann@example.com": operators, "rota/Ops": operators, "rota/gone": everybody} {
		c := events.Catalog{Rotas: map[string]events.Rota{"ops": {}}, Recipients: []events.Recipient{{Address: operator, Operator: true}}}
		if got := oncall.WithoutRota(c); got != want {
			t.Errorf("the operator is %s: got %q, want %q", operator, got, want)
		}
	}
}
