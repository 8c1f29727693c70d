package sim

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// gateSeeds is how many stories the gate plays, from seed 1 on. Only those count against a ceiling, so other seeds can't reach one by chance.
const gateSeeds = 300

// tally has the seed of a story for each time that the judge has accepted a limit.
type tally map[limit][]uint64

func (all tally) add(seed uint64, w *World) {
	for l, n := range w.excuses {
		all[l] = append(all[l], slices.Repeat([]uint64{seed}, n)...)
	}
}

func (all tally) limits() []limit {
	return slices.SortedFunc(maps.Keys(all), func(a, b limit) int { return strings.Compare(a.name, b.name) })
}

func (all tally) String() string {
	var text strings.Builder
	for _, l := range all.limits() {
		fmt.Fprintf(&text, "%7d %s\n", len(all[l]), l)
	}
	return text.String()
}

// check fails for each count that is above its ceiling.
func (all tally) check(t *testing.T, stories string, most func(limit) int) {
	t.Helper()
	for _, l := range all.limits() {
		if n, want := len(all[l]), most(l); n > want {
			t.Errorf("%s need the limit %q %d times, want at most %d; their seeds: %v", stories, l, n, want, slices.Compact(slices.Sorted(slices.Values(all[l]))))
		}
	}
}

// The comment of package outbox names the limits that the judge accepts, and no others.
func TestLimitsAreDocumented(t *testing.T) {
	names := func(file, pattern string) (all []string) {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range regexp.MustCompile(pattern).FindAllSubmatch(text, -1) {
			all = append(all, string(m[1]))
		}
		return all
	}
	accepted, listed := names("limits.go", `= limit\{"(.+)"`), names("../../services/mailer/outbox/doc.go", `(?m)^//   - ([^:\n]+):`)
	for _, l := range slices.Concat(accepted, listed) {
		if judge, list := slices.Contains(accepted, l), slices.Contains(listed, l); judge != list {
			t.Errorf("the limit %q is in limits.go: %v; in outbox/doc.go: %v", l, judge, list)
		}
	}
}
