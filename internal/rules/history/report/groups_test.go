package report_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/membership"
	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// agency is a November in which, on the 11th at noon, the site "moved" goes from acme to bolt, and acme's site "old" gets the name "new".
type agency struct {
	cat     events.Catalog
	groups  membership.History
	outages []events.Outage
}

var noon = at(11, 12, 0)

func newAgency(t *testing.T, recordedSince time.Time) (*agency, *report.Ledger) {
	t.Helper()
	a := &agency{cat: catalog(nil)}
	a.cat.Groups = events.Groups{"acme": {"new": true}, "bolt": {"moved": true}}
	a.groups, _ = a.groups.With(events.Groups{"acme": {"moved": true, "old": true}}, recordedSince)
	a.groups, _ = a.groups.With(a.cat.Groups, noon)
	l := a.ledger(t)
	a.run(l, "moved/http", november, december, at(3, 1, 0), at(3, 2, 0), at(11, 11, 30), at(11, 14, 0), at(20, 0, 0), at(20, 4, 0))
	a.run(l, "moved/cert", november, december, at(5, 0, 0), at(5, 9, 0))
	a.run(l, "moved/acme-login", november, noon.Add(time.Second))
	a.run(l, "moved/bolt-login", noon.Add(-time.Second), december)
	a.run(l, "old/http", november, noon, at(2, 0, 0), at(2, 0, 10))
	a.run(l, "new/http", noon, december)
	return a, l
}

func (a *agency) ledger(t *testing.T) *report.Ledger {
	t.Helper()
	l := open(t, december.AddDate(0, 0, 2))
	l.SetGroups(a.groups)
	for _, o := range a.outages {
		l.AddOutage(o)
	}
	return l
}

// run adds a check that existed for some time, and was down between each two of the other moments.
func (a *agency) run(l *report.Ledger, name string, from, until time.Time, down ...time.Time) {
	c, _ := events.ParseCheck(name)
	if until.Equal(december) {
		a.cat.Checks[c] = events.Definition{Check: c}
	}
	for day := from.Truncate(24 * time.Hour); day.Before(until); day = day.AddDate(0, 0, 1) {
		s := events.Summary{Period: events.Day, Check: c, From: day}
		if from.After(day) {
			s.First = from
		}
		s.Up = events.Millis(min(until.Sub(day), 24*time.Hour) - max(from.Sub(day), 0))
		for i := 0; i < len(down); i += 2 {
			if down[i].Day() == day.Day() {
				d := events.Downtime{From: down[i], Until: down[i+1], Down: events.Millis(down[i+1].Sub(down[i]))}
				s.Up, s.Down, s.Downtimes = s.Up-d.Down, s.Down+d.Down, append(s.Downtimes, d)
				o := opened(c, d.From)
				a.outages = append(a.outages, o, closed(o, d.Until))
				l.AddOutage(o)
				l.AddOutage(closed(o, d.Until))
			}
		}
		l.AddHour(s)
	}
}

// stored returns the ledger of the month's totals, as they come back from the log.
func (a *agency) stored(t *testing.T, totals []events.Month) *report.Ledger {
	t.Helper()
	for i := range totals {
		data, err := events.Encode(&totals[i])
		if err == nil {
			totals[i], err = events.Decode[events.Month](totals[i].Subject(), data)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	l := a.ledger(t)
	l.AddTotals(totals)
	return l
}

func gist(r report.Report) string {
	var lines []string
	for _, l := range r.Checks {
		lines = append(lines, fmt.Sprintf("%s up %v down %v in %d", l.Check, l.Up.Duration().Round(time.Minute), l.Down.Duration(), l.Outages))
	}
	for _, o := range r.Outages {
		lines = append(lines, fmt.Sprintf("%s %s %s, %d lines of proof", o.Check, o.Times(), r.Length(o), len(o.Proof())))
	}
	return strings.Join(append(lines, r.Notes...), "\n")
}

const (
	acmesNovember = `moved/acme-login up 252h0m0s down 0s in 0
moved/http up 250h30m0s down 1h30m0s in 2
new/http up 468h0m0s down 0s in 0
old/http up 251h50m0s down 10m0s in 1
moved/http 2026-11-03 01:00 to 02:00 down for 1 h, 2 lines of proof
moved/http 2026-11-11 11:30 to 12:00 down for 30 min, 1 lines of proof
old/http 2026-11-02 00:00 to 00:10 down for 10 min, 2 lines of proof
2026-11-11 12:00 to 2026-12-01 00:00 UTC, when the group didn't have moved/http`
	boltsNovember = `moved/bolt-login up 468h0m0s down 0s in 0
moved/http up 462h0m0s down 6h0m0s in 2
moved/http 2026-11-11 12:00 to 14:00 down for 2 h, 1 lines of proof
moved/http 2026-11-20 00:00 to 04:00 down for 4 h, 2 lines of proof
2026-11-01 00:00 to 2026-11-11 12:00 UTC, when the group didn't have moved/http`
)

// Each customer gets her hosts for her time, and nothing of the other's: no outage, no part of one, and no name of a check.
func TestAGroupHasItsHostsForTheTimeThatTheyWereInIt(t *testing.T) {
	a, l := newAgency(t, november.AddDate(0, -1, 0))
	for name, l := range map[string]*report.Ledger{"from the days": l, "from the totals": a.stored(t, l.Totals(a.cat, "fra"))} {
		for pattern, want := range map[string]string{
			"@acme": acmesNovember, "@bolt": boltsNovember,
			"@acme/cert": "moved/cert up 243h0m0s down 9h0m0s in 1\nmoved/cert 2026-11-05 00:00 to 09:00 down for 9 h, 2 lines of proof\n" +
				"2026-11-11 12:00 to 2026-12-01 00:00 UTC, when the group didn't have moved/cert",
		} {
			if got := gist(l.Report(a.cat, report.Matching(a.cat, pattern))); got != want {
				t.Errorf("%s, %s:\n%s\nwant\n%s", name, pattern, got, want)
			}
		}
		both := gist(l.Report(a.cat, report.Matching(a.cat, "@acme", "@bolt")))
		if !strings.Contains(both, "moved/http up 712h30m0s down 7h30m0s in 3") {
			t.Errorf("%s, both groups:\n%s", name, both)
		}
	}
}

func TestTheMonthlyMailFollowsTheGroups(t *testing.T) {
	a, l := newAgency(t, november.AddDate(0, -1, 0))
	acme := events.Recipient{Address: "owner@acme.example", Hosts: []string{"@acme"}}
	team := events.Recipient{Address: "team@example.com", Operator: true}
	a.cat.Recipients = []events.Recipient{acme, team}
	if got := gist(l.Report(a.cat, report.Notifying(a.cat, acme))); got != acmesNovember {
		t.Errorf("acme gets\n%s", got)
	}
	if got := l.Report(a.cat, report.Notifying(a.cat, team)); len(got.Checks) != 6 {
		t.Errorf("the team gets\n%s", gist(got))
	}

	bolt := events.Recipient{Address: "owner@bolt.example"}
	for _, test := range []string{"http", "bolt-login"} {
		c := events.Check{Host: "moved", Test: test}
		a.cat.Checks[c] = events.Definition{Check: c, Recipients: []string{bolt.Address}}
	}
	if got := gist(l.Report(a.cat, report.Notifying(a.cat, bolt))); got != boltsNovember {
		t.Errorf("bolt, whom its checks name, gets\n%s", got)
	}
	// The check names somebody else today, but acme's file covered it then.
	if got := gist(l.Report(a.cat, report.Notifying(a.cat, acme))); got != acmesNovember {
		t.Errorf("acme now gets\n%s", got)
	}
}

func TestAReportSaysWhatOlderDataCannotTell(t *testing.T) {
	a, l := newAgency(t, at(8, 9, 30))
	const note = "hosts that left the group before 2026-11-08 09:30 UTC, and when the others joined it"
	r := l.Report(a.cat, report.Matching(a.cat, "@acme"))
	if got := gist(r.ForCustomers()); !strings.HasSuffix(got, note) || !strings.Contains(got, "moved/http up 250h30m0s") {
		t.Errorf("the recording began in the month:\n%s", got)
	}
	if got := gist(l.Report(a.cat, report.Matching(a.cat, "moved"))); strings.Contains(got, note) {
		t.Errorf("a report without a group:\n%s", got)
	}

	totals := l.Totals(a.cat, "fra")
	for _, m := range totals {
		for i := range m.Checks {
			m.Checks[i].Pieces = nil
		}
	}
	r = a.stored(t, totals).Report(a.cat, report.Matching(a.cat, "@bolt"))
	if got := gist(r); len(r.Checks)+len(r.Outages) > 0 || !strings.Contains(got, "whose host joined or left a group") {
		t.Errorf("an older node has stored the month:\n%s", got)
	}
}

func TestANewInstallationLacksNothing(t *testing.T) {
	a := &agency{cat: catalog(nil)}
	a.cat.Groups = events.Groups{"acme": {"www": true}}
	a.groups, _ = a.groups.With(a.cat.Groups, noon)
	l := a.ledger(t)
	a.run(l, "www/http", noon, december)
	if got := gist(l.Report(a.cat, report.Matching(a.cat, "@acme"))); got != "www/http up 468h0m0s down 0s in 0" {
		t.Error(got)
	}
}

// A check began on the 5th, and was paused for two days after its host had gone to bolt.
func TestAPauseStaysWithItsCustomer(t *testing.T) {
	a, l := newAgency(t, november.AddDate(0, -1, 0))
	a.run(l, "moved/ssh", at(5, 0, 0), at(20, 0, 0))
	a.run(l, "moved/ssh", at(22, 0, 0), december)
	for pattern, want := range map[string]time.Duration{"@acme/ssh": 0, "@bolt/ssh": 48 * time.Hour} {
		if got := l.Report(a.cat, report.Matching(a.cat, pattern)).Checks[0].Unmonitored.Duration(); got != want {
			t.Errorf("%s: %v not monitored, want %v", pattern, got, want)
		}
	}
}

func TestCustomersGetATotalAndNoneOfOurColumns(t *testing.T) {
	a, l := newAgency(t, november.AddDate(0, -1, 0))
	own := l.Report(a.cat, report.Matching(a.cat, "@bolt"))
	own.Checks[0].Blind = events.Millis(3 * time.Hour)
	own.Outages[0].Silenced = events.Millis(time.Minute)
	r := own.ForCustomers()
	var all bytes.Buffer
	if err := errors.Join(r.HTML(&all), r.CSV(&all)); err != nil {
		t.Fatal(err)
	}
	shown := r.Text() + all.String()
	for _, want := range []string{
		"CHECK             AVAILABLE  DOWN  OUTAGES\n", "Total             99.35 %    6 h   2\n", `Total</td><td data-name="Available">99.35 %`,
		",,99.35,,21600,3348000,2,\n", "down for 2 h, maintenance for 1 min", "the measurements of 1 check for up to 3 h",
		"2026-11-01 00:00 to 2026-11-11 12:00 UTC, when the group didn't have moved/http",
	} {
		if !strings.Contains(shown, want) {
			t.Errorf("want %q in\n%s", want, shown)
		}
	}
	for _, word := range []string{"silenced", "blind", "monitored", "evidence"} {
		if strings.Contains(strings.ToLower(shown), word) {
			t.Errorf("customers read %q", word)
		}
	}
}

// A site that is paused in its first hour has no stored figures yet, so the arbiters are asked.
func TestPausedCheckHasACurrentHour(t *testing.T) {
	t.Parallel()
	paused := events.Check{Host: "new", Test: "web"}
	got := open(t, noon).Current(events.Catalog{Stopped: map[events.Check]events.OffCheck{paused: {}}})
	if len(got) != 1 || got[0] != paused {
		t.Errorf("they are asked about %v", got)
	}
}
