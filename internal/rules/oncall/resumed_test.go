package oncall

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestTheLastUndoingOfAnOutageCounts(t *testing.T) {
	t.Parallel()
	remarks := []events.Remark{
		{Outage: "a", Kind: events.Unacknowledged, Step: 1},
		{Outage: "a", Kind: events.Unacknowledged, Step: 3},
		{Outage: "a", Kind: events.Unacknowledged, Step: 3}, // Another mailer has stored it, too.
		{Outage: "a", Kind: events.Unacknowledged, Step: 2},
		{Outage: "a", Kind: events.Acknowledged, Step: 4},
		{Outage: "b", Kind: events.Unacknowledged, Step: 5},
	}
	if got := Undoing("a", remarks); got != &remarks[1] {
		t.Errorf("got %+v", got)
	}
	if got := Undoing("c", remarks); got != nil {
		t.Errorf("an outage without remarks has %+v", got)
	}
}

// An outage resumes when "Remind me" has run out and nothing covers it. An acknowledgement that a person undoes resumes nothing.
func TestResumed(t *testing.T) {
	t.Parallel()
	late := night.Add(time.Minute)
	for name, c := range map[string]struct {
		undoing     *events.Remark
		maintenance []events.Window
		want        time.Time
	}{
		"nothing was undone":  {nil, nil, time.Time{}},
		"a person undid it":   {&events.Remark{Time: night}, nil, time.Time{}},
		"the mailer was late": {&events.Remark{Ends: night, Time: late}, nil, late},
		"maintenance went on": {&events.Remark{Ends: night, Time: night}, window(-1, 2), night.Add(2 * time.Hour)},
	} {
		if got := Resumed(events.Catalog{}, nil, c.maintenance, disk, c.undoing); !got.Equal(c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

// Ann was notified before somebody pressed "Remind me". Her step stays, and the delay of the boss begins anew.
func TestDelaysCountFromWhenAnOutageResumes(t *testing.T) {
	t.Parallel()
	recipients := []events.Recipient{{Address: "ann@x"}, {Address: "boss@x", After: events.Millis(15 * time.Minute)}}
	for want, resumed := range map[string]time.Time{
		"03:00 [ann@x], 03:15 [boss@x]": {},
		"03:00 [ann@x], 04:15 [boss@x]": night.Add(time.Hour),
	} {
		var got []string
		for _, s := range ResumedEscalation(events.Catalog{}, recipients, night, resumed, night, []string{"Ann@x"}) {
			got = append(got, fmt.Sprint(s.Due.Format("15:04 "), s.To))
		}
		if strings.Join(got, ", ") != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	if got := strings.Join(AtOnce(events.Catalog{}, recipients, night), " "); got != "ann@x" {
		t.Errorf("%q are notified at once", got)
	}
}
