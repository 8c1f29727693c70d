package monthly_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/history/membership"
	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/internal/view/monthly"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	november = time.Date(2026, 11, 1, 0, 0, 0, 0, time.UTC)
	december = november.AddDate(0, 1, 0)
)

// logs are the logs of a bus in memory.
type logs struct {
	monthly.Logs
	days    []events.Summaries
	outages []bus.Committed
	months  []events.Month
	hour    []events.Summary // that only the arbiters have
}

func (l *logs) Month(_ context.Context, month string, handle func(events.Month) error) error {
	for _, m := range l.months {
		if m.Month == month {
			_ = handle(m) // It never fails.
		}
	}
	return nil
}

func (l *logs) PutMonth(_ context.Context, m events.Month) error {
	l.months = append(l.months, m)
	return nil
}

func (l *logs) Summaries(_ context.Context, p events.Period, since time.Time, handle func(events.Summaries) error) error {
	for _, s := range l.days {
		if s.Period == p && !s.From.Add(p.Length()).Before(since) {
			if err := handle(s); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *logs) Outages(_ context.Context, since time.Time, handle func(bus.Committed) error) error {
	for _, o := range l.outages {
		if !o.Stored.Before(since) {
			if err := handle(o); err != nil {
				return err
			}
		}
	}
	return nil
}

func (l *logs) OpenOutages(context.Context) (map[events.Check]bus.Committed, error) {
	last := map[events.Check]bus.Committed{}
	for _, o := range l.outages {
		last[o.Check] = o
	}
	maps.DeleteFunc(last, func(_ events.Check, o bus.Committed) bool { return o.Event != events.Opened })
	return last, nil
}

func (l *logs) Memberships(context.Context) (membership.History, error) {
	return membership.History{}, nil
}

func (l *logs) HoursNow(_ context.Context, checks []events.Check, handle func(events.Summary)) error {
	for _, s := range l.hour {
		if slices.Contains(checks, s.Check) {
			handle(s)
		}
	}
	return nil
}

func (l *logs) Silences(context.Context) ([]events.Silence, error) { return nil, nil }

func (l *logs) Remarks(context.Context, time.Time, func(events.Remark) error) error { return nil }

// fill adds a day for each day from a moment on, on which the hosts were up.
func (l *logs) fill(from, to time.Time, hosts ...string) {
	for ; from.Before(to); from = from.AddDate(0, 0, 1) {
		for _, h := range hosts {
			c := events.Check{Host: h, Test: "ssh"}
			l.days = append(l.days, events.Summaries{Period: events.Day, Part: events.SummaryPart(c), From: from, Checks: []events.Summary{
				{Period: events.Day, Check: c, From: from, Up: events.Millis(24 * time.Hour)},
			}})
		}
	}
}

// add adds an outage from a day of November until another; without an end it is still open.
func (l *logs) add(host string, from, to int) {
	c := events.Check{Host: host, Test: "ssh"}
	o := events.Outage{
		Event: events.Opened, Outage: host, Check: c, Time: november.AddDate(0, 0, from-1), Opened: november.AddDate(0, 0, from-1),
		Votes: []events.NodeVote{{Node: "fra", Site: "fra", Vote: events.Down, Output: "no answer"}},
	}
	l.outages = append(l.outages, bus.Committed{Outage: o, Stored: o.Time})
	for _, day := range l.days {
		if s := &day.Checks[0]; s.Check == c && !s.From.Before(o.Opened) && (to == 0 || s.From.Day() < to) {
			s.Up, s.Down = 0, s.Up
		}
	}
	if to != 0 {
		o.Event, o.Time, o.Votes = events.Closed, november.AddDate(0, 0, to-1), nil
		l.outages = append(l.outages, bus.Committed{Outage: o, Stored: o.Time})
	}
	slices.SortStableFunc(l.outages, func(a, b bus.Committed) int { return a.Stored.Compare(b.Stored) })
}

// A month has each outage of which a part lay in it, with its evidence, whenever it began and ended.
func TestOutagesOfAMonth(t *testing.T) {
	l := &logs{}
	l.fill(november, december, "a", "b", "c", "d", "e", "f", "g")
	l.add("a", 3, 4)
	l.add("b", -5, 2)
	l.add("c", 30, 33)
	l.add("d", -9, 40)
	l.add("e", -9, 0)
	l.add("f", -9, -8)
	l.add("g", 35, 36)
	ledger, err := monthly.Read(t.Context(), l, events.Catalog{}, "2026-11", december.AddDate(0, 0, 20))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, o := range ledger.Report(events.Catalog{}, report.Selection{}).Outages {
		got = append(got, fmt.Sprintf("%s %v %s", o.Host, o.Down.Duration().Hours()/24, o.Evidence))
	}
	want := []string{"a 1 DOWN fra: no answer", "b 1 DOWN fra: no answer", "c 1 DOWN fra: no answer", "d 30 DOWN fra: no answer", "e 30 DOWN fra: no answer"}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

// Two checks were removed a moment ago. One ran yesterday, and the other one is known only by its outage.
func TestTheLastHourOfRemovedChecks(t *testing.T) {
	l, today := &logs{}, november.AddDate(0, 0, 1)
	l.fill(november, today, "a")
	l.add("b", 2, 0)
	for _, host := range []string{"a", "b"} {
		c := events.Check{Host: host, Test: "ssh"}
		l.hour = append(l.hour, events.Summary{Period: events.Hour, Check: c, From: today, Down: events.Millis(time.Minute)})
	}
	ledger, err := monthly.Read(t.Context(), l, events.Catalog{}, "2026-11", today.Add(time.Minute))
	if err != nil {
		t.Fatal(err)
	}
	r := ledger.Report(events.Catalog{}, report.Selection{})
	if len(r.Checks) != 2 || r.Checks[0].Down == 0 || len(r.Outages) != 1 {
		t.Errorf("%+v", r)
	}
}

// Totals are stored only if all of the month is known: not while its last day is missing, and not of a month that is half forgotten.
func TestStoreOnlyWholeMonths(t *testing.T) {
	for name, c := range map[string]struct {
		until, now time.Time
		want       bool
	}{
		"the month isn't over":             {december.AddDate(0, 0, -1), december.Add(-time.Hour), false},
		"the last day isn't there yet":     {december.AddDate(0, 0, -1), december.Add(2 * time.Hour), false},
		"the last day will never be there": {december.AddDate(0, 0, -1), december.Add(25 * time.Hour), true},
		"it is all there":                  {december, december.Add(2 * time.Hour), true},
		"its beginning is forgotten":       {december, november.AddDate(0, 0, 95), false},
		"nothing is known":                 {november, december.Add(48 * time.Hour), false},
	} {
		t.Run(name, func(t *testing.T) {
			l := &logs{}
			l.fill(november, c.until, "a")
			for range 2 {
				stored, err := monthly.Store(t.Context(), l, events.Catalog{}, "2026-11", "fra", c.now, true)
				if err != nil || stored != c.want || (len(l.months) == events.MonthParts) != c.want {
					t.Errorf("stored: %v, %v, %d parts; want %v", stored, err, len(l.months), c.want)
				}
			}
		})
	}
}

func TestADayFromAFastClockHidesNoLaterDay(t *testing.T) {
	l, middle, nextYear := &logs{}, november.AddDate(0, 0, 15), november.AddDate(1, 0, 0)
	l.fill(november, middle, "a")
	l.fill(nextYear, nextYear.AddDate(0, 0, 1), "a")
	l.fill(middle, december, "a")
	if stored, err := monthly.Store(t.Context(), l, events.Catalog{}, "2026-11", "fra", december.Add(2*time.Hour), true); err != nil || !stored {
		t.Errorf("stored: %v, %v; want that the whole month is known", stored, err)
	}
}
