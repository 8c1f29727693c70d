package backtest

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	until = time.Date(2026, 12, 20, 12, 0, 0, 0, time.UTC)
	night = time.Date(2026, 12, 12, 3, 10, 0, 0, time.UTC)
)

// files are the contents of a folder, by path.
type files map[string]string

const removed = "(removed)"

var team = files{
	"hosts.d/db1/postgres": "", "hosts.d/shop/https": "interval: 1m\n", "hosts.d/router/ping": "",
	"groups.d/web/hosts": "www1\nwww2\n", "groups.d/web/ssh": "",
	"alert.d/rota/db": "hosts: [db1]\n", "alert.d/ops@example.com": "",
	"oncall.d/db":    "weekly from 2026-11-02 09:00 Asia/Tokyo ann, bob\n",
	"people.d/ann":   "role: operator\nnotify: ann@example.com\nzone: Europe/Berlin\n",
	"people.d/bob":   "role: operator\nnotify: bob@example.com\n",
	"inbound.d/prom": "recipients: [rota/db]\n",
}

// catalog returns the team's configuration with some edits.
func catalog(t *testing.T, edits files) *events.Catalog {
	t.Helper()
	folder := fstest.MapFS{}
	for _, layer := range []files{team, edits} {
		for path, text := range layer {
			folder[path] = &fstest.MapFile{Data: []byte(text), Mode: 0o600, ModTime: night}
			if text == removed {
				delete(folder, path)
			}
		}
	}
	snapshot, problems := confdir.Read(folder, confdir.Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	return new(snapshot.Catalog("fra"))
}

// outage returns a story that began at night, of which nobody is notified.
func outage(check string, lasted time.Duration) Story {
	host, test, _ := strings.Cut(check, "/")
	return Story{Outage: fmt.Sprint(check, lasted), Check: events.Check{Host: host, Test: test}, Opened: night, Closed: night.Add(lasted)}
}

func (s Story) sent(messages ...Message) Story {
	s.Messages = messages
	return s
}

func (s Story) held(reasons ...Hold) Story {
	s.Held = reasons
	return s
}

func (s Story) from(sender, title string) Story {
	s.Sender, s.Title = sender, title
	return s
}

var (
	toOps      = Message{Time: night, Kind: Down, To: "ops@example.com", Recipient: "ops@example.com"}
	toOperator = Message{Time: night, Kind: Down, To: "ops@example.com", Recipient: "ops@example.com", LastResort: true}
	toAnn      = Message{Time: night, Kind: Down, To: "ann@example.com", Person: "ann", Recipient: "rota/db"}
	toAnnsCall = Message{Time: night, Kind: Down, To: "call/ann", Person: "ann", Recipient: "rota/db"}
	toBob      = Message{Time: night, Kind: Down, To: "bob@example.com", Person: "bob", Recipient: "rota/db"}
)

func (m Message) after(d time.Duration) Message {
	m.Time = m.Time.Add(d)
	return m
}

func (m Message) as(kind Kind) Message {
	m.Kind = kind
	return m
}

func (m Message) in(parcel int) Message {
	m.Parcel = parcel
	return m
}

// compared returns the report about two runs of 30 days.
func compared(t *testing.T, edits files, was, would []Story, alerts ...events.Outage) Report {
	t.Helper()
	h := &History{From: until.AddDate(0, 0, -30), Until: until, Outages: alerts}
	return Compare(h, catalog(t, nil), catalog(t, edits), Run{Stories: was}, Run{Stories: would})
}

func textsOf[T fmt.Stringer](all []T) string {
	var lines []string
	for _, line := range all {
		lines = append(lines, line.String())
	}
	return strings.Join(lines, "\n")
}

func want(t *testing.T, got string, lines ...string) {
	t.Helper()
	if expected := strings.Join(lines, "\n"); got != expected {
		t.Errorf("got:\n%s\nwant:\n%s", got, expected)
	}
}
