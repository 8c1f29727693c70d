package oncall

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestHours(t *testing.T) {
	t.Parallel()
	for want, w := range map[string]events.Window{
		"2026-12-24 17:00 to 2026-12-26 08:00 UTC": once(t, "2026-12-24 18:00", "2026-12-26 09:00")[0],
		"daily 08:00 to 09:00":                     {Days: events.Weekdays(), At: "08:00", For: minutes(60)},
		"noon":                                     {Days: []string{"mon"}, At: "noon"},
	} {
		if got := Hours([]events.Window{w}); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

func TestAnUnknownZoneIsUTC(t *testing.T) {
	t.Parallel()
	now := at(t, "2026-11-10 03:00")
	if got := Clock(now, "Mars/Olympus", now); got != "Tue 02:00 UTC" {
		t.Error(got)
	}
}

// A reason names only what has delayed the notification, or has sent it to this person. A problem of dmonitor itself can't be acknowledged.
func TestReasons(t *testing.T) {
	t.Parallel()
	began := at(t, "2026-11-10 10:00")
	c := crew(nil, []events.Absence{{Person: "bob", From: began, Until: began.Add(24 * time.Hour)}}, onlyOperator("person/dan"))
	c.Rotas["gaps"] = events.Rota{Turns: []events.Turn{
		{Window: once(t, "2026-11-10 09:00", "2026-11-10 10:30")[0], People: []string{"a@x"}},
		{Window: once(t, "2026-11-11 09:00", "2026-11-11 10:30")[0], People: []string{"b@x"}},
	}}
	for name, x := range map[string]struct {
		recipient events.Recipient
		to, want  string
	}{
		"somebody is away": {events.Recipient{Address: "person/bob"}, "ntfy/dan", "bob is away, so this goes to you. This is step 1 of dan."},
		"a later step":     {events.Recipient{Address: "person/cy"}, "call/cy", "It still lasts 5 min after your first step. This is step 2 of cy."},
		"a delay":          {events.Recipient{Address: "boss@x", After: minutes(15)}, "boss@x", "It has lasted for at least 15 min."},
		"within the hours": {events.Recipient{Address: "desk@x", When: []events.Window{office()}}, "desk@x", ""},
		"a gap is no turn": {events.Recipient{Address: "rota/gaps"}, "b@x", "Nobody is on call (gaps), so everybody in that rota is notified."},
	} {
		if got := Because(c, []events.Recipient{x.recipient}, x.to, false, began, began.Add(time.Hour)); got != x.want {
			t.Errorf("%s: %q, want %q", name, got, x.want)
		}
	}
}

func TestHoursOfSeveralDays(t *testing.T) {
	t.Parallel()
	for want, w := range map[string]events.Window{
		"fri 18:00 to mon 08:00":     {Days: []string{"fri"}, At: "18:00", For: events.Millis(62 * time.Hour)},
		"fri 18:00 to 18:00":         {Days: []string{"fri"}, At: "18:00", For: events.Millis(24 * time.Hour)},
		"mon,thu 18:00 for 1 d 12 h": {Days: []string{"mon", "thu"}, At: "18:00", For: events.Millis(36 * time.Hour)},
	} {
		if got := Hours([]events.Window{w}); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
