package setup

import (
	"maps"
	"slices"
	"strings"
	"testing"
)

// A copy is written as it stands on the other node, with its quotes and its further lines.
func TestWithCopies(t *testing.T) {
	t.Parallel()
	const copied = "A=\"it's \\\"x\\\"\"\n  B = one \\\n two\nC='first\nD=inside'\n"
	const other = "#E=0\n" + copied + "E=1"
	if got := slices.Sorted(maps.Keys(variables(other))); !slices.Equal(got, []string{"A", "B", "C", "E"}) {
		t.Errorf("it has %q", got)
	}
	if got := withCopies("X=1", other, []string{"A", "B", "C"}); got != "X=1\n"+copied {
		t.Errorf("got %q", got)
	}
}

// Only the line that setup has written, as it has written it, is setup's.
func TestMarkedAgree(t *testing.T) {
	t.Parallel()
	marked := "#DMONITOR_AGREE=2\n" + agreeMark + "\n" + agreeLine + "\n"
	for _, c := range []struct {
		rule, file, unit string
		marked           bool
		own              string
	}{
		{rule: "setup's line", file: marked, marked: true},
		{rule: "people's line", file: agreeLine, own: "1"},
		{rule: "both", file: agreeLine + "\n" + marked, marked: true, own: "1"},
		{rule: "people have changed it", file: strings.Replace(marked, "=1", "=3", 1), own: "3"},
		{rule: "or have moved it", file: agreeMark + "\n\n" + agreeLine, own: "1"},
		{rule: "the unit has it", unit: "TZ=UTC " + agreeLine + " A=b\n", own: "1"},
	} {
		var m machine
		m.readVariables(answer{"default": c.file, "unit": c.unit})
		if m.MarkedAgree != c.marked || m.OwnAgree != c.own {
			t.Errorf("%s: marked %v, own %q", c.rule, m.MarkedAgree, m.OwnAgree)
		}
	}
	if got := withoutAgree(agreeLine + "\n" + marked + "X=1\n"); got != agreeLine+"\n#DMONITOR_AGREE=2\nX=1\n" {
		t.Errorf("got %q", got)
	}
}

// A copy of one variable brings no other along.
func FuzzVariables(f *testing.F) {
	f.Add("# a\nA=1\nB=\"two\nlines\"\nA='x' \\\ny\n")
	f.Fuzz(func(t *testing.T, text string) {
		text += "\n\n" // A backslash at the very end has no next line.
		for name := range variables(text) {
			got := variables(withCopies("", text, []string{name}))
			if _, has := got[name]; !has || len(got) != 1 {
				t.Errorf("the copy of %s has %q", name, got)
			}
		}
	})
}
