package setting

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// written is a value in a file. It collects the mistakes that are reported.
type written struct {
	words    []string
	mistakes []string
}

func (w *written) One() (string, bool) {
	if len(w.words) != 1 {
		w.Report("not one value", "write one")
		return "", false
	}
	return w.words[0], true
}

func (w *written) IsNot(what, remedy string) { w.Report("not "+what, remedy) }

func (w *written) Report(message, remedy string) {
	w.mistakes = append(w.mistakes, message+"; "+remedy)
}

func (w *written) Text() string { return strings.Join(w.words, " ") }

func (w *written) Duration(example string, _, _ time.Duration, old events.Millis) events.Millis {
	d, err := time.ParseDuration(w.Text())
	if err != nil {
		w.IsNot("a duration", "write "+example)
		return old
	}
	return events.Millis(d)
}

func (w *written) Names(_ int, _ string, valid func(string) error) []string {
	return slices.DeleteFunc(slices.Clone(w.words), func(name string) bool {
		err := valid(name)
		if err != nil {
			w.mistakes = append(w.mistakes, err.Error())
		}
		return err != nil
	})
}

// A value is shown as a file has it. A wrong one is reported once, and leaves the default in force.
func TestReadingASetting(t *testing.T) {
	t.Parallel()
	const noCount, noTarget = "not a number of sites; write 1 to 64", "not an availability; write for example 99.9%"
	const noRetries = `not a number from 0 to 5; write for example 2, or 0 to try only once; to wait for minutes, write "for: 2m"`
	for _, c := range []struct{ key, value, shown, mistake string }{
		{"interval", "90s", "1m30s", ""},
		{"interval", "60s", "1m", ""},
		{"interval", "120m", "2h", ""},
		{"interval", "0s", "", ""},
		{"remind", "30m", "30m", ""},
		{"remind", "OFF", "off", ""},
		{"remind", "never", "1h", "not a duration; write 4h or off"},
		{"agree", "1", "1", ""},
		{"agree", "64", "64", ""},
		{"agree", "0", "2", noCount},
		{"agree", "65", "2", noCount},
		{"agree", "all", "2", noCount},
		{"agree", "1 3", "2", "not one value; write one"},
		{"retries", "0", "0", ""},
		{"retries", "5", "5", ""},
		{"retries", "-1", "", noRetries},
		{"retries", "6", "", noRetries},
		{"retries", "2m", "", noRetries},
		{"retries", "1 3", "", "not one value; write one"},
		{"target", "99.9%", "99.9%", ""},
		{"target", "100", "100%", ""},
		{"target", "1", "99%", noTarget},
		{"target", "100.1%", "99%", noTarget},
		{"target", "high", "99%", noTarget},
		{"target", "98 99", "99%", "not one value; write one"},
		{"note", "ask Ann", "ask Ann", ""},
		{"nodes", "nyc fra", "nyc fra", ""},
		{"recipients", "ann@example.com slack/ops", "ann@example.com slack/ops", ""},
		{"recipients", "none", "none", ""},
		{"recipients", "None", "", "None is no recipient; if nobody is wanted, write none in lower case"},
		{"recipients", "Nobody", "", "Nobody is no recipient; if nobody is wanted, write none"},
		{
			"recipients", "slack/a slack/b none", "",
			"none means that nobody is wanted, but the list also names slack/a; remove none, or write only none",
		},
	} {
		d := events.Definition{Agree: 2, Remind: events.Millis(time.Hour), Target: 99}
		v := written{words: strings.Fields(c.value)}
		s, _ := Named(c.key)
		s.Read(&v, &d)
		if shown, mistake := strings.Join(s.Words(&d), " "), strings.Join(v.mistakes, "\n"); shown != c.shown || mistake != c.mistake {
			t.Errorf("%s: %s is %q with the mistake %q; want %q and %q", c.key, c.value, shown, mistake, c.shown, c.mistake)
		}
	}
}

func TestTheOrderOfAListDoesntCount(t *testing.T) {
	t.Parallel()
	for list, want := range map[string]string{"": "", "fra": "fra", "nyc fra": "fra nyc"} {
		if got := Unordered(strings.Fields(list)); got != want {
			t.Errorf("%q: got %q, want %q", list, got, want)
		}
	}
}

// A node of 1.2 uses the published number, and would be blind with more sites than may run the check.
func TestMostForAuto(t *testing.T) {
	for _, c := range []struct {
		sites int
		nodes []string
		want  int
	}{{0, nil, 2}, {1, nil, 1}, {2, nil, 2}, {0, []string{"fra"}, 1}, {0, []string{"fra", "nyc"}, 2}} {
		var d events.Definition
		d.Sites, d.Nodes = c.sites, c.nodes
		if got := MostForAuto(&d); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
