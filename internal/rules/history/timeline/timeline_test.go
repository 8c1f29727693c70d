package timeline

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func at(seconds int) time.Time { return time.Date(2026, 3, 10, 20, 0, seconds, 0, time.UTC) }

func wantLines(t *testing.T, lines []Line, want ...string) {
	t.Helper()
	var got []string
	for _, l := range lines {
		got = append(got, fmt.Sprintf("%s %s [%d+%d]", l.Time.Format("04:05"), l.Text, len(l.Details), l.More))
	}
	if got, want := strings.Join(got, "\n"), strings.Join(want, "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestTotalCountsOverlapsOnce(t *testing.T) {
	down := func(from, until int) Outage { return Outage{Opened: at(from), Ended: at(until)} }
	for name, c := range map[string]struct {
		outages []Outage
		seconds float64
	}{
		"none":               {nil, 0},
		"apart":              {[]Outage{down(50, 60), down(0, 10)}, 20},
		"overlapping":        {[]Outage{down(5, 20), down(0, 10)}, 20},
		"within a long one":  {[]Outage{down(30, 40), down(10, 20), down(0, 50)}, 50},
		"one is open":        {[]Outage{{Opened: at(80)}, down(70, 90)}, 30},
		"from a wrong clock": {[]Outage{{Opened: at(500)}, down(20, 10)}, 0},
	} {
		if got := Total(c.outages, at(100)); got.Seconds() != c.seconds {
			t.Errorf("%s: %v, want %v s", name, got, c.seconds)
		}
	}
}

// Thirty outages are a few lines. The cause, the failed notification and the comment have their own.
func TestBadNight(t *testing.T) {
	outages := []Outage{{ID: "db", Host: "db1", Name: "Too many connections", Opened: at(0)}}
	remarks := []events.Remark{
		{ID: "c", Outage: "db", Kind: events.Commented, By: "bob", Reason: "ticket 4711", Time: at(2000)},
		{ID: "d", Outage: "db", Kind: events.Commented, By: "bob", Reason: "solved", Time: at(2001)},
		{ID: "e", Outage: "not listed", Kind: events.Commented, Time: at(5)},
	}
	deliveries := []events.Delivery{{Outage: "db", Event: events.Opened, Outcome: events.Failed, Recipient: "eve", Answer: "550", Time: at(20)}}
	for i := range 30 {
		id := fmt.Sprint("api", i)
		outages = append(outages, Outage{ID: id, Host: id, Name: "web", Output: fmt.Sprint(503 + i/29), Opened: at(1 + i), Ended: at(900 + i)})
		remarks = append(remarks, events.Remark{ID: id, Outage: id, Kind: events.Acknowledged, By: "ann", Time: at(120)})
		for _, to := range []string{"ann", "bob"} {
			deliveries = append(deliveries, events.Delivery{Outage: id, Event: events.Opened, Outcome: events.Sent, Recipient: to, Time: at(3 + i)})
		}
	}
	const all = "api0/web, api1/web, api2/web and 27 more"
	wantLines(t, Of(outages, remarks, deliveries),
		"00:00 DOWN db1/Too many connections [0+0]",
		"00:01 DOWN "+all+": 503 (and 1 other reason) [30+0]",
		"00:03 Notified ann and bob of DOWN "+all+" [50+10]",
		"00:20 Could not notify eve of DOWN db1/Too many connections: 550 [0+0]",
		"02:00 ann acknowledged "+all+" [30+0]",
		"15:00 UP "+all+" [30+0]",
		"33:20 bob commented on db1/Too many connections: ticket 4711 [0+0]",
		"33:21 bob commented on db1/Too many connections: solved [0+0]",
	)
}

// Folding keeps the order of one check's events, and takes nothing that comes more than a minute later.
func TestWhatIsNotFolded(t *testing.T) {
	outages := []Outage{
		{ID: "1", Host: "a", Name: "web", Opened: at(0), Ended: at(10)},
		{ID: "2", Host: "a", Name: "web", Opened: at(20)},
		{ID: "3", Host: "b", Name: "web", Opened: at(81)},
	}
	wantLines(t, Of(outages, nil, nil), "00:00 DOWN a/web [0+0]", "00:10 UP a/web [0+0]", "00:20 DOWN a/web [0+0]", "01:21 DOWN b/web [0+0]")
}

func TestALineGivesTheReasonThatMostShare(t *testing.T) {
	outages := []Outage{
		{ID: "1", Host: "feed", Name: "web", Output: "FAIL too many requests", Opened: at(0)},
		{ID: "2", Host: "a", Name: "web", Output: "FAIL disk of a is full", Opened: at(1)},
		{ID: "3", Host: "b", Name: "web", Output: "FAIL disk of b is full", Opened: at(2)},
	}
	if got := Of(outages, nil, nil)[0].Text; got != "DOWN feed/web, a/web and b/web: disk of … is full (and 1 other reason)" {
		t.Error(got)
	}
}
