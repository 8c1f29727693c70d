package alert

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestActs(t *testing.T) {
	t.Parallel()
	// A letter is a report: ann or a tool fires, bob closes, the tool resolves, its file is removed.
	for name, c := range map[string]struct{ reports, want string }{
		"raised and closed":        {"ac", "fire ann, close bob (a: b)"},
		"repetitions do nothing":   {"aacca", "fire ann, close bob (a: b), fire ann"},
		"a tool's alert is closed": {"tc", "close bob (a: b)"},
		"it was resolved already":  {"trc", ""},
		"no person has closed it":  {"tx", ""},
		"the beginning is lost":    {"aac" + strings.Repeat("ac", 15), "close bob (a: b)" + strings.Repeat(", fire ann, close bob (a: b)", 15)},
	} {
		var record Record
		fire := Report{Action: Fire, Sender: "ann", Key: "k", Host: "www", Alert: events.Alert{Title: "Smoke", Manual: c.reports[0] == 'a'}}
		for i, letter := range c.reports {
			r := fire
			switch letter {
			case 'c', 'x':
				r = Report{Action: Close, Check: CheckOf(fire), By: "bob", Reason: "a: b"}
			case 'r':
				r.Action = Resolve
			}
			r.Node = "a"
			r.Received = time.Unix(1e9+int64(i), 0)
			next := r.record()
			if letter == 'x' {
				next.Marks[0].Closer = Closer{}
				next.Marks[0].Reason = "its file inbound.d/tool was removed"
			}
			record = record.merged(next)
		}
		var got []string
		for _, a := range record.Acts() {
			text := string(a.Action) + " " + a.By
			if a.Because != "" {
				text += " (" + a.Because + ")"
			}
			got = append(got, text)
			if a.Check != CheckOf(fire) || a.Node != "a" {
				t.Errorf("%s: %+v", name, a)
			}
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// The overflow of people's alerts looks like an alert that somebody called "people" has raised.
func TestNobodyRaisesAnOverflow(t *testing.T) {
	t.Parallel()
	namesake := Report{Action: Fire, Sender: "people", Key: "k", Host: "people", Name: "too many", Alert: events.Alert{Manual: true}}
	for name, c := range map[string]struct {
		fire Report
		want []string
	}{
		"of alerts":               {lane{people, false}.overflow(), []string{"close bob"}},
		"of warnings":             {lane{people, true}.overflow(), []string{"close bob"}},
		"a person with that name": {namesake, []string{"fire people", "close bob"}},
	} {
		c.fire.Received = time.Unix(1e9, 0)
		closing := Report{Action: Close, Check: CheckOf(c.fire), By: "bob", Received: c.fire.Received.Add(time.Minute)}
		record := c.fire.record().merged(closing.record())
		var got []string
		for _, a := range record.Acts() {
			got = append(got, string(a.Action)+" "+a.By)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// Each node asks for the acts of every record that is stored, and nearly all are those of tools.
func TestActsOfAToolCostNothing(t *testing.T) {
	fire := Report{Action: Fire, Sender: "tool", Key: "k", Host: "www", Received: time.Unix(1e9, 0)}
	record := fire.record()
	if n := testing.AllocsPerRun(100, func() { record.Acts() }); n > 0 {
		t.Errorf("%v allocations", n)
	}
}
