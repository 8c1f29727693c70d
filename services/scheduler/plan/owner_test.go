package plan

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestJobsNameTheirOwnersUnlessOneFolderHasAll(t *testing.T) {
	of := func(test, from, editor string) events.Definition {
		return events.Definition{Host: "www", Test: test, Interval: events.Millis(time.Minute), From: from, Editor: editor}
	}
	for _, c := range []struct {
		checks []events.Definition
		want   []string
	}{
		{[]events.Definition{of("a", "fra", ""), of("b", "fra", "")}, []string{"", ""}},
		{[]events.Definition{of("a", "fra", ""), of("b", "git", "")}, []string{"fra", "git"}},
		{[]events.Definition{of("a", events.StoreName, "ann"), of("b", events.StoreName, "bob")}, []string{"editor:ann", "editor:bob"}},
	} {
		var got []string
		for _, j := range New(c.checks, []events.Presence{{Node: "fra", Site: "fra"}}).Of("fra").Take(time.Unix(60, 0), time.Unix(120, 0)) {
			got = append(got, j.Owner)
		}
		if slices.Sort(got); !slices.Equal(got, c.want) {
			t.Errorf("owners %q, want %q", got, c.want)
		}
	}
}
