package report_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func minutes(n int) events.Millis { return events.Millis(time.Duration(n) * time.Minute) }

func lengths(r report.Report) (all []string) {
	for _, o := range r.Outages {
		all = append(all, r.Length(o))
	}
	return all
}

// An outage in a maintenance window and one outside it are listed as they counted when they happened, whatever the configuration says
// later: from the day, from the totals of the month, and from what older versions stored, which has no intervals.
func TestThePastDoesNotChange(t *testing.T) {
	planned, unplanned := opened(www, at(5, 2, 0)), opened(www, at(5, 14, 0))
	fill := func(l *report.Ledger) *report.Ledger {
		for _, o := range []events.Outage{planned, closed(planned, at(5, 2, 40)), unplanned, closed(unplanned, at(5, 14, 20))} {
			l.AddOutage(o)
		}
		return l
	}
	then, tidied, edited := catalog(map[events.Check]float64{www: 99}), catalog(map[events.Check]float64{www: 99}), catalog(map[events.Check]float64{www: 90})
	then.Hosts[www.Host] = events.HostFile{Host: www.Host, Windows: []events.Window{{From: at(5, 1, 0), Until: at(5, 2, 30)}}}
	edited.Hosts[www.Host] = events.HostFile{Host: www.Host, Windows: []events.Window{{From: at(5, 13, 0), Until: at(5, 15, 0)}}}
	want := []string{"down for 10 min, silenced for 30 min", "down for 20 min"}
	for _, old := range []bool{false, true} {
		day := events.Summary{Period: events.Day, Check: www, From: at(5, 0, 0), Up: minutes(23 * 60), Down: minutes(30), Silenced: minutes(30)}
		if !old {
			day.Downtimes = []events.Downtime{
				{From: at(5, 2, 0), Until: at(5, 2, 30), Silenced: minutes(30)},
				{From: at(5, 2, 30), Until: at(5, 2, 40), Down: minutes(10)},
				{From: at(5, 14, 0), Until: at(5, 14, 20), Down: minutes(20)},
			}
		}
		days, month := fill(open(t, december)), fill(open(t, december))
		days.AddHour(day)
		month.AddTotals(days.Totals(then, "fra"))
		for from, l := range map[string]*report.Ledger{"days": days, "totals": month} {
			if old {
				l.AddRemark(events.Remark{Outage: planned.Outage, Check: www, Event: events.Opened, Cause: events.ByMaintenance, Until: at(5, 2, 30)})
			}
			for name, cat := range map[string]events.Catalog{"as then": then, "tidied": tidied, "edited": edited} {
				if got := lengths(l.Report(cat, every)); !slices.Equal(got, want) {
					t.Errorf("old: %v, from the %s, %s: %q, want %q", old, from, name, got, want)
				}
			}
		}
		if got := month.Report(edited, every).Checks[0].Target; got != 99 {
			t.Errorf("the stored month has the target %v, want 99", got)
		}
	}
}

// Time in which dmonitor didn't run is no part of an outage's time down, and is unmonitored even in a check's first hour.
func TestGapInAnOutage(t *testing.T) {
	l, o := open(t, at(5, 2, 50)), opened(www, at(5, 2, 15))
	l.AddOutage(o)
	l.AddHour(events.Summary{
		Period: events.Hour, Check: www, From: at(5, 2, 0), First: at(5, 2, 10), Up: minutes(5), Down: minutes(15),
		Downtimes: []events.Downtime{{From: at(5, 2, 15), Until: at(5, 2, 20), Down: minutes(5)}, {From: at(5, 2, 40), Until: at(5, 2, 50), Down: minutes(10)}},
	})
	r := l.Report(catalog(map[events.Check]float64{www: 0}), every)
	if got := fmt.Sprint(lengths(r)); got != "[down for 15 min, blind or not monitored for 20 min]" || r.Checks[0].Unmonitored != minutes(20) {
		t.Errorf("%s; the table has %v unmonitored", got, r.Checks[0].Unmonitored)
	}
}

// An older version's day has no intervals, so the remarks say which of two outages was planned.
func TestOnlySilencesAndMaintenanceMakeAnOutagePlanned(t *testing.T) {
	l := open(t, december)
	for hour, cause := range map[int]events.Cause{2: events.BySilence, 14: events.ByParent} {
		o := opened(www, at(5, hour, 0))
		l.AddOutage(o)
		l.AddOutage(closed(o, at(5, hour, 40)))
		l.AddRemark(events.Remark{Outage: o.Outage, Check: www, Event: events.Opened, Cause: cause, Until: at(5, hour, 30)})
	}
	l.AddHour(events.Summary{Period: events.Day, Check: www, From: at(5, 0, 0), Up: minutes(24*60 - 80), Down: minutes(50), Silenced: minutes(30)})
	got := lengths(l.Report(catalog(map[events.Check]float64{www: 99}), every))
	if want := []string{"down for 10 min, silenced for 30 min", "down for 40 min"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
