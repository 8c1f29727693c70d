package backtester

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// noon is when each history begins. It is a Sunday.
var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

const (
	second = time.Second
	minute = time.Minute
	hour   = time.Hour
	open   = time.Duration(-1) // as the end of an outage

	ann, bob, cat = "ann@example.com", "bob@example.com", "cat@example.com"
	www, db, gw   = "www/ssh", "db/ssh", "gw/ping"
	prometheus    = "prometheus"
)

var usual = Mailer{Flapping: quiet.FlapsAfter}

func always() error { return nil }

// past is a history of ten days, and files. All times count from noon.
type past struct {
	backtest.History
	files events.Contribution
}

// newPast has three checks without reminders, and a sender.
func newPast(recipients ...events.Recipient) *past {
	p := &past{From: noon, Until: noon.Add(10 * day), Notified: map[string]time.Time{}}
	p.files = events.Contribution{Node: "a", Time: p.Until, Recipients: recipients, Inbound: []events.Inbound{{Name: prometheus}}}
	p.addChecks(www, db, gw)
	return p
}

func to(address string) events.Recipient { return events.Recipient{Address: address} }

func after(d time.Duration, address string) events.Recipient {
	return events.Recipient{Address: address, After: events.Millis(d)}
}

func check(name string) events.Check {
	host, test, _ := strings.Cut(name, "/")
	return events.Check{Host: host, Test: test}
}

func (p *past) addChecks(names ...string) {
	for _, name := range names {
		run := events.Run{Check: check(name), Plugin: "ssh", Timeout: events.Millis(10 * second)}
		p.files.Checks = append(p.files.Checks, events.Definition{Run: run, Interval: events.Millis(minute), Agree: 2, Nodes: []string{"a", "b"}})
	}
}

func (p *past) def(name string) *events.Definition {
	for i := range p.files.Checks {
		if p.files.Checks[i].Check == check(name) {
			return &p.files.Checks[i]
		}
	}
	panic(name)
}

func (p *past) catalog() events.Catalog { return events.Merge([]events.Contribution{p.files}) }

// down adds an outage from before the safety net, and returns its id.
func (p *past) down(name string, from, until time.Duration) string {
	return p.add(events.Outage{Check: check(name)}, from, until)
}

// fires adds an alert, whose labels are NAME=VALUE.
func (p *past) fires(name, severity string, from, until time.Duration, labels ...string) string {
	return p.add(events.Outage{Check: check(name), ReportedBy: prometheus, Alert: alertOf(severity, labels...)}, from, until)
}

func alertOf(severity string, labels ...string) *events.Alert {
	a := &events.Alert{Title: "it is broken", Severity: severity}
	for _, l := range labels {
		name, value, _ := strings.Cut(l, "=")
		a.Labels = append(a.Labels, events.AlertLabel{Name: name, Value: value})
	}
	return a
}

func (p *past) warns(name, severity string, from, until time.Duration, labels ...string) {
	f := events.Finding{Kind: events.FindingWarning, Check: check(name), Since: noon.Add(from), ReportedBy: prometheus, Alert: alertOf(severity, labels...)}
	if until != open {
		f.Ended = noon.Add(until)
	}
	p.Warnings = append(p.Warnings, f)
}

func (p *past) add(o events.Outage, from, until time.Duration) string {
	log := &p.Outages
	if from < 0 {
		log = &p.Earlier
	}
	o.Outage, o.Event = events.OutageID(o.Check, from.String()), events.Opened
	o.Opened, o.Time = noon.Add(from), noon.Add(from)
	*log = append(*log, o)
	if until != open {
		o.Event, o.Time = events.Closed, noon.Add(until)
		*log = append(*log, o)
	}
	return o.Outage
}

// remark adds the first remark of a kind about an outage of www.
func (p *past) remark(outage string, kind events.RemarkKind, at time.Duration) *events.Remark {
	p.Remarks = append(p.Remarks, events.Remark{
		ID: events.RemarkID(outage, kind, 1), Outage: outage, Check: check(www), Kind: kind, Step: 1, Time: noon.Add(at), By: "ann",
	})
	return &p.Remarks[len(p.Remarks)-1]
}

func (p *past) run(t testing.TB) []backtest.Story {
	t.Helper()
	r, err := usual.Run(&p.History, p.catalog(), always)
	if err != nil {
		t.Fatal(err)
	}
	return r.Stories
}

// want compares the stories of a run, a line for each, such as "www/ssh [silence] 5m0s down ann, 9m0s end ann".
func (p *past) want(t *testing.T, lines ...string) {
	t.Helper()
	var got []string
	for _, s := range p.run(t) {
		var messages []string
		for _, m := range s.Messages {
			messages = append(messages, fmt.Sprint(m.Time.Sub(noon).Round(second), " ", m.Kind, " ", strings.TrimSuffix(m.To, "@example.com")))
		}
		line := s.Check.String()
		if len(s.Held) > 0 {
			line += fmt.Sprint(" ", s.Held)
		}
		got = append(got, strings.TrimSpace(line+" "+strings.Join(messages, ", ")))
	}
	if g, w := strings.Join(got, "\n\t"), strings.Join(lines, "\n\t"); g != w {
		t.Errorf("got\n\t%s\nwant\n\t%s", g, w)
	}
}
