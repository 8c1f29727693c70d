package copies

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus"
)

// answering returns reports from a cluster of a, b and c. "ab" stands for a, which reaches b.
func answering(reports ...string) (all []bus.Member) {
	for _, reached := range reports {
		m := cluster("abc", reached, "abc", 3)[0]
		m.Reaches = strings.Split(reached, "")
		all = append(all, m)
	}
	return all
}

func TestLinks(t *testing.T) {
	const cut = "b and c can't reach each other"
	for _, c := range []struct {
		name, reports string
		hidden        []string
		sentence      string
	}{
		{"all is well", "abc bac cab", nil, "redundancy: 1 node may fail (replicas: 3 of 3)"},
		{"c is down", "ab ba", nil, "no redundancy (replicas: 2 of 3)"},
		{"c is late", "abc bac", nil, "2 of 3); no answer came in time from c"},
		{"a cut, seen from the third node", "abc ba ca", nil, "3 of 3); " + cut + ": open port 2929 between them"},
		{"a cut, seen from one end", "abc ba", []string{"c"}, "3 of 3); " + cut + ": open port 2929 between them"},
	} {
		members := answering(strings.Fields(c.reports)...)
		hidden := LinksOf(members).Hidden
		if got := Of(members).Sentence(); !strings.HasSuffix(got, c.sentence) || !slices.Equal(hidden, c.hidden) {
			t.Errorf("%s: %q, hidden: %v", c.name, got, hidden)
		}
	}
}
