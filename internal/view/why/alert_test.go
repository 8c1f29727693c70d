package why_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const db, ops = "db@example.com", "ops@example.com"

// routed turns evidence into that of an alert which a rule gives to db. The sender's file has been edited at a time.
func routed(e why.Evidence, edited time.Time, files ...events.Recipient) why.Evidence {
	alert := events.Alert{Title: "Disk is full", Labels: []events.AlertLabel{{Name: "team", Value: "db"}}}
	rule := events.AlertRule{Labels: []events.LabelMatch{{Name: "team", Patterns: []string{"db"}}}, Recipients: []string{db}, Line: 2}
	e.Report = board.Report{ReportedBy: "am", Alert: &alert}
	e.Catalog = events.Catalog{
		Recipients: files,
		Inbound:    map[string]events.Inbound{"am": {Name: "am", Rules: []events.AlertRule{rule}, Edited: edited}},
		Alerts:     map[events.Check]events.Reported{www: {Alert: alert, By: "am"}},
	}
	d, _ := e.Catalog.Definition(www)
	e.Definition, e.Recipients = &d, d.Recipients
	return e
}

func allOf(a why.Answer) string {
	text := a.Answer
	for _, g := range a.Gates {
		text += "\n" + g.Why
	}
	return text
}

// A warning began at 03:00, and the question comes at 03:30.
func TestWhyOfAWarning(t *testing.T) {
	t.Parallel()
	takes := func(mode events.WarningMode) events.Recipient {
		return events.Recipient{Address: db, Hosts: []string{"off"}, Warnings: mode}
	}
	operator := func(mode events.WarningMode) events.Recipient {
		return events.Recipient{Address: ops, Operator: true, Warnings: mode}
	}
	byDay := takes(events.WarningsNow)
	byDay.WarningHours = []events.Window{{From: three.Add(5 * time.Hour), Until: three.Add(9 * time.Hour)}}
	mail := func(to string, until float64) func(*why.Evidence) {
		return func(e *why.Evidence) {
			key := fmt.Sprint("warnings-", at(until).UnixMilli())
			e.Deliveries = append(e.Deliveries, events.Delivery{Outcome: events.Sent, Bulletin: key, Recipient: to, Time: at(until + 5)})
		}
	}
	silence := func(e *why.Evidence) { e.Silences = []events.Silence{byAnn} }
	end := func(e *why.Evidence) { e.Warning.Ended = at(60) }
	edit := func(e *why.Evidence) { *e = routed(*e, at(900), e.Catalog.Recipients...) }
	type then = []func(*why.Evidence)
	for name, tc := range map[string]struct {
		file events.Recipient
		then then
		want string
	}{
		"mailed":                       {takes(events.WarningsNow), then{mail(db, 0), mail(db, 900)}, "notified db@example.com at 03:00:05: am reported"},
		"mailed, and over":             {takes(events.WarningsNow), then{mail(db, 0), end}, "notified db@example.com at 03:00:05"},
		"mailed to the operator":       {operator(events.WarningsNow), then{mail(ops, 0)}, "notified ops@example.com at 03:00:05"},
		"mails about other warnings":   {takes(events.WarningsNow), then{mail(db, -1), mail(ops, 0)}, "not notified yet"},
		"waits for the digest":         {takes(events.WarningsDaily), then{mail(db, 0)}, "not notified yet: it is a warning, and goes to db@example.com in the digest"},
		"waits for hours":              {byDay, then{mail(db, 0)}, "not notified yet: it is a warning, and goes to db@example.com at 08:00, when"},
		"silenced":                     {takes(events.WarningsNow), then{mail(db, 0), silence}, "not notified so far: a silence"},
		"over before the next mail":    {takes(events.WarningsNow), then{end, mail(db, 900)}, "not notified: this warning ended at 03:01:00"},
		"nobody takes it":              {operator(events.WarningsOff), nil, "not notified: this warning reaches nobody: no file in alert.d takes"},
		"the rule may be a later one":  {takes(events.WarningsNow), then{mail(db, 0), edit}, "unclear: the files were edited"},
		"edited, and nothing was sent": {takes(events.WarningsDaily), then{edit}, "not notified yet"},
	} {
		e := routed(why.Evidence{Check: www, At: at(1800), Now: at(1800)}, at(-3600), tc.file)
		e.Warning = &events.Finding{Kind: events.FindingWarning, Check: www, Since: three, Noted: three}
		for _, change := range tc.then {
			change(&e)
		}
		got := explain(e)
		if !strings.HasPrefix(got.Answer, tc.want) || got.Notified != strings.HasPrefix(tc.want, "notified") {
			t.Errorf("%s: %s", name, allOf(got))
		}
	}
}

// ops got an alert. A rule that names db was written later, so it hasn't counted.
func TestWhyAfterTheRulesWereEdited(t *testing.T) {
	t.Parallel()
	e := routed(notified(), at(900))
	if got := allOf(explain(e)); !strings.Contains(got, "since the edit, the rule team=db") || !strings.Contains(got, "at first to "+ops) {
		t.Errorf("while it is open: %s", got)
	}
	closed := e.Outages[0]
	closed.ID, closed.Event, closed.Time = "o1-closed", events.Closed, at(60)
	e.Outages = append(e.Outages, closed)
	if got := allOf(explain(e)); strings.Contains(got, "team=db") || strings.Contains(got, db) || !strings.Contains(got, "\nto "+ops) {
		t.Errorf("after its end: %s", got)
	}
}
