package shifts

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// nights is a month in which outages reach ann, who is on call in Berlin.
type nights struct {
	*Tally
	count int
}

func newNights(t *testing.T) *nights {
	t.Helper()
	return &nights{Tally: newTeam("09-01 00:00").tally(t, "2026-10", "11-05 00:00")}
}

// outage adds the events of an outage, the end first, and its notifications. It returns the outage's id.
func (n *nights) outage(host string, from time.Time, length time.Duration, end events.Event, to ...string) string {
	n.count++
	e := events.Outage{Outage: fmt.Sprint("o", n.count), Host: host, Test: "ssh", Event: end, Opened: from, Time: from.Add(length)}
	n.AddOutage(&e)
	e.Event, e.Time = events.Opened, from
	n.AddOutage(&e)
	for _, address := range to {
		n.AddDelivery(&events.Delivery{
			Notice: e.Outage + address, Outcome: events.Sent, Outage: e.Outage, Event: events.Opened, Check: e.Check, Recipient: address, Time: from,
		})
	}
	return e.Outage
}

// daily adds an outage of each length, one a day at noon.
func (n *nights) daily(host string, lengths ...time.Duration) {
	for i, length := range lengths {
		n.outage(host, at("10-01 12:00").AddDate(0, 0, i), length, events.Closed, "ntfy/ann")
	}
}

func (n *nights) want(t *testing.T, want string) {
	t.Helper()
	var got []string
	for _, l := range n.Report().Checks {
		got = append(got, fmt.Sprintf("%s: %d, %d by night, %d short, %v spares %d", l.Host, l.Outages, l.ByNight, l.Short, l.For.Duration(), l.Spared))
	}
	if s := strings.Join(got, "; "); s != want {
		t.Errorf("got  %s\nwant %s", s, want)
	}
}

func TestWhichForIsSuggested(t *testing.T) {
	t.Parallel()
	const s, m = time.Second, time.Minute
	for want, lengths := range map[string][]time.Duration{
		"1, 0 by night, 1 short, 30s spares 1":   {29 * s},
		"1, 0 by night, 1 short, 1m0s spares 1":  {30 * s},
		"1, 0 by night, 1 short, 2m0s spares 1":  {m},
		"1, 0 by night, 1 short, 3m0s spares 1":  {2 * m},
		"1, 0 by night, 1 short, 5m0s spares 1":  {3 * m},
		"1, 0 by night, 1 short, 10m0s spares 1": {10*m - s},
		"1, 0 by night, 0 short, 0s spares 0":    {10 * m},
		"5, 0 by night, 4 short, 1m0s spares 3":  {40 * s, 40 * s, 40 * s, 9 * m, time.Hour},
		"3, 0 by night, 3 short, 10m0s spares 3": {40 * s, 40 * s, 9 * m},
	} {
		n := newNights(t)
		n.daily("www", lengths...)
		n.want(t, "www: "+want)
	}
}

// A check is down for 50 s of every minute. Time adds up, so only the first outages could have been spared, also if they notified nobody.
func TestTimeAddsUp(t *testing.T) {
	t.Parallel()
	for silent, want := range map[int]string{0: "www: 30, 0 by night, 30 short, 10m0s spares 11", 11: "www: 19, 0 by night, 19 short, 0s spares 0"} {
		n := newNights(t)
		for i := 29; i >= 0; i-- {
			to := "ntfy/ann"
			if i < silent {
				to = "somebody@else"
			}
			n.outage("www", at("10-01 12:00").Add(time.Duration(i)*time.Minute), 50*time.Second, events.Closed, to)
		}
		n.want(t, want)
	}
}

func TestWhatDidNotEndByItself(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	id := n.outage("acknowledged", at("10-01 12:00"), time.Minute, events.Closed, "ntfy/ann")
	n.AddRemark(&events.Remark{Kind: events.Acknowledged, Outage: id, By: "ann", Time: at("10-01 12:00")})
	id = n.outage("afterwards", at("10-01 12:00"), time.Minute, events.Closed, "ntfy/ann")
	n.AddRemark(&events.Remark{Kind: events.Acknowledged, Outage: id, By: "ann", Time: at("10-01 12:02")})
	n.outage("open", at("10-01 12:00"), 0, events.Opened, "ntfy/ann")
	n.outage("removed", at("10-01 12:00"), time.Minute, events.Removed, "ntfy/ann")
	n.AddDelivery(&events.Delivery{
		Outcome: events.Sent, Outage: "gone", Event: events.Opened, Host: "pruned", Recipient: "ntfy/ann", Time: at("10-01 12:00"),
	})
	const long = ": 1, 0 by night, 0 short, 0s spares 0"
	n.want(t, "acknowledged"+long+"; afterwards: 1, 0 by night, 1 short, 2m0s spares 1; open"+long+"; pruned"+long+"; removed"+long)
}

func TestWhichChecksAreNamed(t *testing.T) {
	t.Parallel()
	n := newNights(t)
	n.outage("september", at("09-30 23:59"), time.Hour, events.Closed, "ntfy/ann")
	n.outage("unheard", at("10-01 12:00"), time.Hour, events.Closed)
	n.outage("first", at("10-01 00:00"), time.Hour, events.Closed, "Bob@example.com")             // 09:00 in Tokyo
	n.outage("night", at("10-01 14:00"), time.Hour, events.Closed, "ntfy/ann", "Bob@example.com") // 16:00 in Berlin, 23:00 in Tokyo
	n.daily("twice", time.Hour, time.Hour)
	const long = " by night, 0 short, 0s spares 0"
	n.want(t, "twice: 2, 0"+long+"; night: 1, 1"+long+"; first: 1, 0"+long)
	for i := range 8 {
		n.daily(fmt.Sprint("www", i), time.Hour)
	}
	if all := n.Report().Checks; len(all) != 10 || all[9].Host != "www6" {
		t.Errorf("of 11 checks: %+v", all)
	}
}

func TestOnlyAToolIsASender(t *testing.T) {
	t.Parallel()
	for manual, want := range map[bool]string{false: "prom", true: ""} {
		n := newNights(t)
		from := at("10-01 12:00")
		id := n.outage("db", from, time.Minute, events.Closed, "ntfy/ann")
		n.AddOutage(&events.Outage{
			Outage: id, Host: "db", Test: "ssh", Event: events.Opened, Opened: from, ReportedBy: "prom", Alert: &events.Alert{Manual: manual},
		})
		if got := n.Report().Checks[0].Sender; got != want {
			t.Errorf("manual %t: the sender is %q", manual, got)
		}
	}
}

func TestTheChecksInText(t *testing.T) {
	t.Parallel()
	two := events.Millis(2 * time.Minute)
	r := Report{Checks: []Loud{
		{Host: "shop", Test: "https", Outages: 14, ByNight: 6, Short: 12, For: two, Spared: 11, File: "groups.d/web/https", ForNow: two - 1},
		{Host: "db", Test: "ssh", Outages: 3, Short: 2, For: two, Spared: 2, File: "hosts.d/db/ssh", ForNow: two},
		{Host: "db", Test: "backup", Outages: 1},
	}}
	const want = `
Checks that notified them most

CHECK       OUTAGES  BY NIGHT  SHORT  WHAT WOULD HELP
shop/https  14       6         12     "for: 2m" in groups.d/web/https would have spared 11
db/ssh      3        0         2      hosts.d/db/ssh has "for: 2m" by now
db/backup   1        0         0      -

Short outages ended by themselves within 10 min.
Edit a copy of your files, and see what would have changed: dmonitor validate DIR --since 30d
`
	if got := r.Text(); !strings.HasSuffix(got, want) {
		t.Errorf("got\n%s", got)
	}
	r.Checks = r.Checks[1:]
	if got := r.Text(); !strings.HasSuffix(got, "within 10 min.\n") {
		t.Errorf("without advice to take:\n%s", got)
	}
	r.Checks = nil
	if got := r.Text(); strings.Contains(got, "Checks") {
		t.Errorf("as an older node has stored it:\n%s", got)
	}
}
