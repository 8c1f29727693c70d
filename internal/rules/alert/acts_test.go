package alert

import (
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
