package helm

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/proc"
)

// The chart refuses a variable that isn't in its list, so a new one must be added there. This test needs no Helm.
func TestChartKnowsAllVariables(t *testing.T) {
	var help strings.Builder
	proc.Help(&help)
	var want []string
	for line := range strings.Lines(help.String()) {
		if strings.HasPrefix(line, "  DMONITOR_") {
			want = append(want, strings.Fields(line)[0])
		}
	}
	slices.Sort(want)
	list, err := os.ReadFile("../../packaging/helm/variables.txt")
	if err != nil {
		t.Fatal(err)
	}
	if got := slices.Sorted(strings.FieldsSeq(string(list))); !slices.Equal(got, want) {
		t.Errorf("packaging/helm/variables.txt must have these lines:\n%s", strings.Join(want, "\n"))
	}
}
