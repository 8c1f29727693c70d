package report

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/history/membership"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// If a host joins or leaves a group, the month of its checks is cut into pieces there. A report adds up the pieces that it selects.

// lag is by how much the arbiters' counting may miss the moment at which a change of the groups is recorded.
const lag = 5 * time.Second

// SetGroups says which hosts were in which groups. Call it before anything is added.
func (l *Ledger) SetGroups(h membership.History) { l.groups = h }

// emptyPieces returns the pieces of a host's month; none if its groups didn't change.
func (l *Ledger) emptyPieces(host string) (all []events.MonthPiece) {
	for _, p := range l.groups.Periods(host) {
		if in := l.whole().within(p.From, p.Until); in.length() > 0 {
			all = append(all, events.MonthPiece{From: in.from, Until: in.to})
		}
	}
	if len(all) == 1 || len(all) > events.MaxMonthPieces {
		return nil
	}
	return all
}

func (l *Ledger) whole() interval { return interval{from: l.from, to: l.until} }

// addToPieces shares a summary out among the pieces.
func (a *account) addToPieces(s *events.Summary) {
	for i := range a.pieces {
		p := &a.pieces[i]
		part := summary.Within(*s, p.From, p.Until)
		p.Up += part.Up
		p.Down += part.Down
		p.Silenced += part.Silenced
		p.Blind += part.Blind
	}
}

// spans are the times for which a report has a check, the oldest first. They may reach beyond the month.
type spans []interval

// selected returns the times in which a selection has a check.
func (l *Ledger) selected(s Selection, c events.Check) (all spans) {
	for _, p := range l.groups.Periods(c.Host) {
		switch last := len(all) - 1; {
		case !s.has(p.Groups, c):
		case last >= 0 && all[last].to.Equal(p.From):
			all[last].to = p.Until
		default:
			all = append(all, interval{from: p.From, to: p.Until})
		}
	}
	return all
}

// HasResults reports whether a selection has a check with results in the month.
func (l *Ledger) HasResults(s Selection) bool {
	return slices.ContainsFunc(l.Checks(), func(c events.Check) bool { return l.selected(s, c).of(l.whole()) > 0 })
}

// of returns how much of an interval lies in the spans.
func (all spans) of(in interval) (total time.Duration) {
	for _, s := range all {
		total += in.within(s.from, s.to).length()
	}
	return total
}

func (all spans) contain(t time.Time) bool {
	return slices.ContainsFunc(all, func(s interval) bool { return !t.Before(s.from) && t.Before(s.to) })
}

// cut returns the figures of a check in some of its pieces. It returns false if the check didn't run then.
func (l *Ledger) cut(t events.MonthTotal, in spans) (events.MonthTotal, bool) {
	var sum past.Times
	for _, p := range t.Pieces {
		if in.contain(p.From) {
			sum = sum.Plus(past.Times{Up: p.Up, Down: p.Down, Silenced: p.Silenced, Blind: p.Blind})
		}
	}
	part := events.MonthTotal{Check: t.Check, Up: sum.Up, Down: sum.Down, Silenced: sum.Silenced, Blind: sum.Blind}
	elsewhere := t.Up + t.Down + t.Silenced + t.Blind - sum.Monitored()
	life := l.whole()
	if elsewhere.Duration() >= lag { // The check has outlived a change, so it most likely still exists. But it may be younger than the month.
		life.from = life.to.Add(-(sum.Monitored() + elsewhere + t.Unmonitored).Duration())
	}
	part.Unmonitored = min(t.Unmonitored, max(events.Millis(in.of(life))-sum.Monitored(), 0))
	if in.contain(l.until) { // Otherwise the target is that of the host's next owner.
		part.Target = t.Target
	}
	isStray := sum.Monitored().Duration() < lag && sum.Monitored() <= elsewhere
	return part, !isStray
}

// omitted has the checks that ran in a piece of the month for which a report doesn't have them, by that time in words.
type omitted map[string][]string

func (o omitted) add(t events.MonthTotal, in spans) {
	for _, p := range t.Pieces {
		if ran := (p.Up + p.Down + p.Silenced + p.Blind).Duration() >= lag; ran && !in.contain(p.From) {
			when := p.From.UTC().Format(minute) + " to " + p.Until.UTC().Format(minute)
			o[when] = append(o[when], t.Check.String())
		}
	}
}

// notes keeps a part of a month from looking like the whole.
func (o omitted) notes() (all []string) {
	for _, when := range slices.Sorted(maps.Keys(o)) {
		all = append(all, when+" UTC, when the group didn't have "+phrase.Few(o[when], 3))
	}
	return all
}

// outagesIn returns the parts of a check's outages that lay in some spans, with their times.
func (l *Ledger) outagesIn(c events.Check, outages []Outage, in spans) (all []Outage) {
	if len(outages) == 0 {
		return nil
	}
	var downtimes []events.Downtime
	for _, s := range in {
		downtimes = append(downtimes, summary.DowntimesWithin(l.downtimes(c), s.from, s.to)...)
		for _, o := range outages {
			if during := l.during(&o); during.from.Before(s.to) && during.to.After(s.from) {
				all = append(all, o.within(s, l.until))
			}
		}
	}
	l.shareOut(downtimes, all)
	return all
}

// within returns an outage without what happened before or after an interval. now is the end of the report.
func (o Outage) within(in interval, now time.Time) Outage {
	if o.Opened.Before(in.from.Add(-lag)) {
		o.Evidence = ""
		o.joined = true
	}
	o.Opened = moment.Later(o.Opened, in.from)
	staysOpen := o.Ended.IsZero() && in.to.Before(now)
	if staysOpen || o.Ended.After(in.to) {
		o.Ended = in.to
		o.End = ""
	}
	return o
}

// groupsNote says that the month began before it was recorded who is in some groups; it is empty if no check is that old.
func (l *Ledger) groupsNote(groups []string, cat events.Catalog) string {
	var since time.Time
	for _, group := range groups {
		since = moment.Later(since, l.groups.KnownSince(group))
	}
	isOlder := func(c events.Check) bool {
		t := l.total(c, cat, 0)
		return (t.Up + t.Down + t.Silenced + t.Blind + t.Unmonitored).Duration() > l.until.Sub(since)+lag
	}
	if !since.After(l.from) || !slices.ContainsFunc(l.Checks(), isOlder) {
		return ""
	}
	return "hosts that left the group before " + since.UTC().Format(minute) + " UTC, and when the others joined it: the history doesn't say"
}
