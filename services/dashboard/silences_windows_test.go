package dashboard

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A window is listed once, under the host or the group whose file has it.
func TestWindowsAreListedByTheirFiles(t *testing.T) {
	now := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC) // a Monday
	plan := func(group, day string) events.Plan {
		return events.Plan{Group: group, Edited: now, Windows: []events.Window{{Days: []string{day}, At: "02:00", For: events.Millis(time.Hour)}}}
	}
	var a, b events.HostFile
	a.SetPlans([]events.Plan{plan("", "tue"), plan("prod", "wed"), plan("web", "thu")})
	b.SetPlans([]events.Plan{plan("web", "thu")})
	var got []string
	for _, m := range maintenanceOf(events.Catalog{Hosts: map[string]events.HostFile{"a": a, "b": b}}, now) {
		got = append(got, m.Of+" "+m.Days[0])
	}
	if want := []string{"a tue", "@prod wed", "@web thu"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
