package why

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Only the last change in the hour before an outage is mentioned, and none without an outage.
func TestChangedBefore(t *testing.T) {
	began := time.Date(2026, 3, 14, 12, 0, 0, 0, time.UTC)
	outage := []events.Outage{{Outage: "0123456789abcdef", Event: events.Opened, Opened: began, Time: began}}
	edit := func(before time.Duration, by string) Change {
		return Change{Time: began.Add(-before), By: by, Node: "fra", Action: "changed", Detail: "arguments"}
	}
	for name, tc := range map[string]struct {
		outages []events.Outage
		changes []Change
		want    string
	}{
		"a file":     {outage, []Change{edit(5*time.Minute, "")}, "the check was changed in a file on fra, 5 min before the outage: arguments"},
		"the last":   {outage, []Change{edit(9*time.Minute, "bob"), edit(5*time.Minute, "ann"), edit(-time.Minute, "kim")}, "the check was changed by ann, 5 min before the outage: arguments"},
		"long ago":   {outage, []Change{edit(2*time.Hour, "ann")}, ""},
		"nothing is": {nil, []Change{edit(5*time.Minute, "ann")}, ""},
	} {
		at := began.Add(10 * time.Minute)
		if got := Explain(Evidence{At: at, Now: at, Outages: tc.outages, Changes: tc.changes}).Changed; got != tc.want {
			t.Errorf("%s: %q, want %q", name, got, tc.want)
		}
	}
}
