package oncall

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Everybody who wants it is reminded once of each turn, and not of the hours that continue one.
func TestReminders(t *testing.T) {
	t.Parallel()
	person := func(address string, before time.Duration, when ...events.Window) events.Recipient {
		return events.Recipient{Address: address, Hosts: []string{"off"}, TurnReminder: events.Millis(before), When: when, After: events.Millis(time.Hour)}
	}
	ann, bob := person("Ann@x.example", 24*time.Hour), person("ntfy/bob", 2*time.Hour)
	window := func(from, to string) events.Window { return events.Window{From: at(t, from), Until: at(t, to)} }
	swap := events.Turn{Window: window("2026-11-11 18:00", "2026-11-12 09:00"), People: []string{"ann@x.example"}, Because: "swapped with bob"}
	nights := events.Turn{Window: events.Window{Days: events.Weekdays(), At: "08:00", For: events.Millis(10 * time.Hour), Zone: "Europe/Berlin"}, People: []string{"desk@x.example"}}
	for name, c := range map[string]struct {
		turns      []events.Turn
		people     []events.Recipient
		now        string
		want, next string
	}{
		"too early":          {[]events.Turn{weekly("ann@x.example", "ntfy/bob")}, []events.Recipient{ann, bob}, "2026-11-15 08:59", "", "11-15 09:00"},
		"a day before":       {[]events.Turn{weekly("ann@x.example", "ntfy/bob")}, []events.Recipient{ann, bob}, "2026-11-15 09:00", "11-15 09:00 ann@x.example 11-16 09:00 to 11-23 09:00, ntfy/bob, ntfy/bob", "11-16 09:00"},
		"no mailer ran then": {[]events.Turn{weekly("ann@x.example", "ntfy/bob")}, []events.Recipient{ann}, "2026-11-16 08:59", "11-15 09:00 ann@x.example 11-16 09:00 to 11-23 09:00, ntfy/bob, ntfy/bob", "11-17 08:59"},
		"it has begun":       {[]events.Turn{weekly("ann@x.example", "ntfy/bob")}, []events.Recipient{ann}, "2026-11-16 09:00", "", "11-17 09:00"},
		"nobody asked":       {[]events.Turn{weekly("ann@x.example", "ntfy/bob")}, nil, "2026-11-16 08:00", "", "11-17 08:00"},
		"another one's lead": {[]events.Turn{weekly("ann@x.example", "ntfy/bob")}, []events.Recipient{ann, bob}, "2026-11-09 06:00", "", "11-09 07:00"},
		"alone for ever":     {[]events.Turn{weekly("ann@x.example")}, []events.Recipient{ann}, "2026-11-08 10:00", "", "11-09 10:00"},
		"a swap": {
			[]events.Turn{swap, weekly("ann@x.example", "ntfy/bob")},
			[]events.Recipient{ann, bob},
			"2026-11-11 12:00",
			"11-10 18:00 ann@x.example 11-11 18:00 to 11-12 09:00, ntfy/bob, ntfy/bob (swapped with bob)", "11-12 12:00",
		},
		"every night of a week": {
			[]events.Turn{nights, weekly("ntfy/bob", "ann@x.example")},
			[]events.Recipient{ann, bob},
			"2026-11-09 12:00",
			"11-08 18:00 ann@x.example 11-09 18:00 to 11-16 08:00, desk@x.example, desk@x.example (6 times)", "11-10 12:00",
		},
		"one break": {
			[]events.Turn{{Window: window("2026-11-18 09:00", "2026-11-19 08:00"), People: []string{"ntfy/bob"}}, weekly("ann@x.example", "ntfy/bob")},
			[]events.Recipient{ann},
			"2026-11-15 09:00",
			"11-15 09:00 ann@x.example 11-16 09:00 to 11-23 09:00, ntfy/bob, ntfy/bob (once)", "11-16 09:00",
		},
		"a break of a day ends the turn": {
			[]events.Turn{{Window: window("2026-11-18 09:00", "2026-11-19 09:00"), People: []string{"ntfy/bob"}}, weekly("ann@x.example", "ntfy/bob")},
			[]events.Recipient{ann},
			"2026-11-15 09:00",
			"11-15 09:00 ann@x.example 11-16 09:00 to 11-18 09:00, ntfy/bob, ntfy/bob", "11-16 09:00",
		},
		"between two gaps": {
			[]events.Turn{swap},
			[]events.Recipient{ann},
			"2026-11-11 12:00",
			"11-10 18:00 ann@x.example 11-11 18:00 to 11-12 09:00, nobody, nobody (swapped with bob)", "11-12 12:00",
		},
		"which continues": {[]events.Turn{nights, weekly("ntfy/bob", "ann@x.example")}, []events.Recipient{ann, bob}, "2026-11-10 12:00", "", "11-11 12:00"},
		"in office hours": {
			[]events.Turn{weekly("ann@x.example", "ntfy/bob")},
			[]events.Recipient{person("ann@x.example", 48*time.Hour, office())},
			"2026-11-14 09:00",
			"11-16 08:00 ann@x.example 11-16 09:00 to 11-23 09:00, ntfy/bob, ntfy/bob", "11-15 09:00",
		},
		"which begin too late": {
			[]events.Turn{swap, weekly("ntfy/bob")},
			[]events.Recipient{person("ann@x.example", time.Hour, window("2026-11-12 08:00", "2026-11-12 09:00"))},
			"2026-11-11 17:00",
			"11-11 17:00 ann@x.example 11-11 18:00 to 11-12 09:00, ntfy/bob, ntfy/bob (swapped with bob)", "11-12 17:00",
		},
	} {
		all := catalog(map[string]events.Rota{"Ops": {Zone: "Europe/Berlin", Turns: c.turns}}, c.people...)
		due, next := Reminders(all, at(t, c.now))
		loc, _ := events.Location("Europe/Berlin")
		var got []string
		for _, r := range due {
			got = append(got, r.Due.In(loc).Format("01-02 15:04")+" "+r.Recipient+" "+short(t, r.Text))
		}
		if s := strings.Join(got, "; "); s != c.want || next.In(loc).Format("01-02 15:04") != c.next {
			t.Errorf("%s: next %s\n got %s\nwant %s", name, next.In(loc).Format("01-02 15:04"), s, c.want)
		}
	}
	due, _ := Reminders(catalog(map[string]events.Rota{"Ops": {Zone: "Europe/Berlin", Turns: []events.Turn{weekly("ann@x.example", "ntfy/bob")}}}, ann), at(t, "2026-11-15 09:00"))
	want := Reminder{
		Recipient: "ann@x.example", Key: "turn-ops-1794816000", Due: at(t, "2026-11-15 09:00"), Title: "On call (Ops) from Mon 16 Nov 09:00 (Europe/Berlin)",
		Text: "You are on call (Ops) from Mon 16 Nov 09:00 to Mon 23 Nov 09:00 (Europe/Berlin).\n\nBefore you: ntfy/bob\nAfter you: ntfy/bob\n",
	}
	if len(due) != 1 || due[0] != want {
		t.Errorf("got %+v\nwant %+v", due, want)
	}
}

// short returns what matters of a reminder: from, to, before, after, and what is special about it.
func short(t *testing.T, text string) string {
	t.Helper()
	text = strings.ReplaceAll(text, "Others are on call in between, ", "(")
	head, tail, _ := strings.Cut(text, "\n\nBefore you: ")
	before, after, _ := strings.Cut(strings.TrimSpace(tail), "\nAfter you: ")
	_, span, _ := strings.Cut(head, " from ")
	span, special, _ := strings.Cut(span, " (Europe/Berlin)")
	var moments []string
	for m := range strings.SplitSeq(span, " to ") {
		at, err := time.Parse("Mon 2 Jan 15:04", m)
		if err != nil {
			t.Fatal(text)
		}
		moments = append(moments, at.Format("01-02 15:04"))
	}
	if special = strings.Trim(special, ":.\n ("); special != "" {
		special = fmt.Sprintf(" (%s)", special)
	}
	return strings.Join(moments, " to ") + ", " + before + ", " + after + special
}
