package quiet

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A silence of a group covers the hosts that are in it, whatever their spelling, and no others.
func TestSilencedGroup(t *testing.T) {
	t.Parallel()
	now := time.Unix(1_000_000, 0).UTC()
	b := New("fra", 0)
	b.Catalog(events.Merge([]events.Contribution{{Node: "fra", Hosts: []events.HostFile{{Host: "Www1", Groups: []string{"web"}}, {Host: "db1", Groups: []string{"db"}}}}}), now)
	b.Silence(events.Silence{ID: "a", Pattern: "@web/ssh", From: now.Add(-time.Minute), Until: now.Add(time.Minute), By: "ann"}, now)
	for check, want := range map[events.Check]bool{
		{Host: "www1", Test: "ssh"}: true, {Host: "Www1", Test: "http"}: false, {Host: "db1", Test: "ssh"}: false, {Host: "www2", Test: "ssh"}: false,
	} {
		if cover, got := b.Planned(check, now); got != want {
			t.Errorf("%s: %v %+v", check, got, cover)
		}
	}
}
