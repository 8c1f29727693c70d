package pastweeks

import (
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// logs writes to a real bus. All times count from the beginning of the history, which is an hour ago, and lasts for 50 minutes.
type logs struct {
	t    *testing.T
	bus  *bus.Bus
	from time.Time
	last map[string]uint64
}

func newLogs(t *testing.T) *logs {
	return &logs{t, faketime.Member(t).Bus(0), time.Now().Add(-time.Hour).Truncate(time.Second), map[string]uint64{}}
}

func (l *logs) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

func (l *logs) at(minute int) time.Time { return l.from.Add(time.Duration(minute) * time.Minute) }

func (l *logs) read() *backtest.History {
	l.t.Helper()
	h, err := ReadHistory(l.t.Context(), l.bus, l.from, l.at(50))
	l.must(err)
	return h
}

func (l *logs) commit(host string, e events.Event, opened, at int) events.Outage {
	l.t.Helper()
	c, status := events.Check{Host: host, Test: "ssh"}, events.OK
	if e == events.Opened {
		status = events.Fail
	}
	id := events.OutageID(c, fmt.Sprint(opened))
	o := events.Outage{
		ID: events.EventID(id, e), Outage: id, Event: e, Check: c, Opened: l.at(opened), Time: l.at(at), Agree: 1, By: "a",
		Votes: []events.NodeVote{{Node: "a", Site: "a", Vote: status.Vote(), Status: status, Time: l.at(at)}},
	}
	seq, err := l.bus.Propose(l.t.Context(), o, l.last[host])
	l.must(err)
	l.last[host] = seq
	return o
}

func (l *logs) want(what string, got []events.Outage, want ...string) {
	l.t.Helper()
	var lines []string
	for _, o := range got {
		lines = append(lines, fmt.Sprint(o.Host, " ", o.Event, " ", o.Time.Sub(l.from).Minutes()))
	}
	if !slices.Equal(lines, want) {
		l.t.Errorf("%s: got %q, want %q", what, lines, want)
	}
}

func TestOutages(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLogs(t)
		l.commit("before", events.Opened, -5, -5)
		l.commit("before", events.Closed, -5, 5)
		l.commit("lost", events.Closed, 1, 6) // Its beginning is no longer stored.
		l.commit("within", events.Opened, 0, 0)
		l.commit("within", events.Closed, 0, 50)
		l.commit("lasts", events.Opened, 50, 50)
		l.commit("lasts", events.Closed, 50, 51)
		l.commit("after", events.Opened, 51, 51)
		h := l.read()
		l.want("earlier", h.Earlier, "before opened -5", "before closed 5")
		l.want("outages", h.Outages, "lost opened 1", "lost closed 6", "within opened 0", "within closed 50", "lasts opened 50")

		if _, err := readAtMost(t.Context(), l.bus, l.from, l.at(50), 4); err != nil {
			t.Errorf("four outages of four: %v", err)
		}
		if _, err := readAtMost(t.Context(), l.bus, l.from, l.at(50), 3); !errors.Is(err, ErrTooMany) {
			t.Errorf("four outages of three: got %v, want %v", err, ErrTooMany)
		}
	})
}

// A parent may have been down for weeks.
func TestAnOutageFromBeforeTheLeadIn(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLogs(t)
		l.commit("lasts", events.Opened, 0, 0)
		l.commit("over", events.Opened, 0, 0)
		l.commit("over", events.Closed, 0, 1)
		from := time.Now().Add(backtest.LeadIn + time.Hour)
		h, err := ReadHistory(t.Context(), l.bus, from, from.Add(time.Hour))
		l.must(err)
		l.want("earlier", h.Earlier, "lasts opened 0")
		l.want("outages", h.Outages)
	})
}

func TestTheFirstNotificationOfAPerson(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLogs(t)
		acknowledged, other := l.commit("a", events.Opened, 0, 0), l.commit("b", events.Opened, 0, 0)
		deliver := func(o events.Outage, to string, how events.Outcome, at int) {
			l.must(l.bus.PutDelivery(t.Context(), events.Delivery{
				Notice: events.NoticeID(o.Outage, o.Event, to), Outcome: how, Outage: o.Outage, Event: o.Event, Check: o.Check, Recipient: to, Time: l.at(at),
			}))
		}
		remark := func(o events.Outage, kind events.RemarkKind, at int) {
			l.must(l.bus.PutRemark(t.Context(), events.Remark{
				ID: events.RemarkID(o.Outage, kind, 1), Outage: o.Outage, Check: o.Check, Kind: kind, Step: 1, Time: l.at(at), By: "ann",
			}))
		}
		deliver(acknowledged, "webhook/log", events.Sent, 0)
		deliver(acknowledged, "gone@example.com", events.Failed, 1)
		deliver(acknowledged, "ann@example.com", events.Sent, 2)
		deliver(acknowledged, "bob@example.com", events.Sent, 3)
		deliver(other, "ann@example.com", events.Sent, 1)
		remark(acknowledged, events.Acknowledged, 4)
		remark(acknowledged, events.Unacknowledged, 50)
		remark(other, events.Reminded, 5)
		remark(other, events.Acknowledged, 51)
		h := l.read()
		if len(h.Remarks) != 2 || len(h.Notified) != 1 || !h.Notified[acknowledged.Outage].Equal(l.at(2)) {
			t.Errorf("got %v and %v; want two remarks, and the mail to ann", h.Remarks, h.Notified)
		}
	})
}

func TestSilencesAndWarnings(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLogs(t)
		silence := func(id string, from, until int) {
			l.must(l.bus.PutSilence(t.Context(), events.Silence{ID: id, Pattern: "*", From: l.at(from), Until: l.at(until), By: "ann"}))
		}
		silence("old", -300, -200)
		silence("planned", 51, 60)
		silence("never", 10, 10)
		silence("removed", 10, 90)
		silence("removed", 10, 20)
		warn := func(host string, since int, a *events.Alert) {
			f := events.Finding{Kind: events.FindingWarning, Host: host, Test: "disk", Since: l.at(since), Noted: l.at(since), Alert: a}
			if a != nil {
				f.ReportedBy = "prometheus"
			}
			_, err := l.bus.PutFinding(t.Context(), f, 0)
			l.must(err)
		}
		warn("old", -1, &events.Alert{Title: "full"})
		warn("check", 1, nil)
		warn("alert", 1, &events.Alert{Title: "full", Description: "a long text"})
		h := l.read()
		if len(h.Silences) != 1 || !h.Silences[0].Until.Equal(l.at(20)) {
			t.Errorf("got %v, want the silence that was removed", h.Silences)
		}
		if len(h.Warnings) != 1 || h.Warnings[0].Host != "alert" || h.Warnings[0].Alert.Description != "" || h.Pruned {
			t.Errorf("got %v and %v, want the new alert without its description", h.Warnings, h.Pruned)
		}
	})
}
