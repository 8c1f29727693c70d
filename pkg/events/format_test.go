package events

import (
	"slices"
	"testing"
)

// expired returns the gates that are open for every node that may run.
func expired(table []formatLine, last int) (all []Gate) {
	for _, line := range table[:last+1] {
		all = append(all, line.gates...)
	}
	return all
}

func TestNoGateHasExpired(t *testing.T) {
	t.Parallel()
	for _, g := range expired(formats[:], LastFormat) {
		t.Errorf("every node has the feature %q: delete its gate, and the code for the time in which it was closed", g)
	}
}

func TestAGateOpensAndExpires(t *testing.T) {
	t.Parallel()
	const g Gate = "a feature"
	table := []formatLine{11: {gates: []Gate{g}}, 12: {}}
	for format, want := range map[int]bool{10: false, 11: true, 12: true} {
		if got := g.isOpenIn(table, format); got != want {
			t.Errorf("the oldest node has format %d, and the gate is open: %t", format, got)
		}
		if got := slices.Contains(expired(table, format), g); got != want {
			t.Errorf("the last release has format %d, and the gate has expired: %t", format, got)
		}
	}
	if g.IsOpen(Format) {
		t.Error("a gate is open that the table lacks")
	}
}

func TestTheLastFormatsHaveTheirLines(t *testing.T) {
	t.Parallel()
	if LastRelease() == "" || formats[Format].release == "" {
		t.Errorf("the table lacks format %d or %d", LastFormat, Format)
	}
}
