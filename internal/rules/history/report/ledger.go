package report

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/history/membership"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Ledger collects what the logs say about one month. The order matters in one case: days come before hours. What is added twice counts once.
type Ledger struct {
	month      string
	from, to   time.Time
	until      time.Time // to, or now if the month isn't over
	parts      past.Parts
	groups     membership.History
	accounts   map[events.Check]*account
	stored     map[events.Check]events.MonthTotal // from the totals of the month, if there are some
	outages    map[string]*outage                 // by id
	silences   []events.Silence
	suppressed map[events.Check][]interval // planned times in which outages began
	extra      []string                    // further notes
}

// account has the times of one check.
type account struct {
	past.Times
	before      bool                // it existed before the month
	first, last interval            // the first and the last period in which it was seen
	began       time.Time           // the first moment that counted; zero if only its period is known
	downtimes   []events.Downtime   // of all periods
	pieces      []events.MonthPiece // see groups.go
}

// interval is a period in which a check was seen, and how much of it counts.
type interval struct {
	from, to time.Time
	counted  events.Millis
}

// missing returns the time of the period that doesn't count.
func (i interval) missing(until time.Time) events.Millis {
	return max(events.Millis(moment.Earlier(i.to, until).Sub(i.from))-i.counted, 0)
}

// NewLedger returns an empty ledger of a month, such as 2026-11.
func NewLedger(month string, now time.Time) (*Ledger, error) {
	from, to, err := events.MonthBounds(month)
	if err != nil {
		return nil, err
	}
	return &Ledger{
		month: month, from: from, to: to, until: moment.Earlier(to, now.UTC()), parts: past.Parts{},
		accounts: map[events.Check]*account{}, stored: map[events.Check]events.MonthTotal{}, outages: map[string]*outage{},
		suppressed: map[events.Check][]interval{},
	}, nil
}

// AddSummaries adds the summaries of a day, or of an hour whose day has none.
func (l *Ledger) AddSummaries(s events.Summaries) {
	if !l.parts.Take(&s) {
		return
	}
	for i := range s.Checks {
		l.add(&s.Checks[i])
	}
}

// AddHour adds the summary of an hour that isn't stored yet. Call it after AddSummaries, once for each hour of a check.
func (l *Ledger) AddHour(s events.Summary) {
	if l.parts.Lacks(&s) {
		l.add(&s)
	}
}

func (l *Ledger) add(s *events.Summary) {
	from, counted := s.From.UTC(), past.Of(s).Monitored()
	if !from.Before(l.to) || counted == 0 {
		return
	}
	a := l.accounts[s.Check]
	if a == nil {
		a = &account{pieces: l.emptyPieces(s.Host)}
		l.accounts[s.Check] = a
	}
	if from.Before(l.from) {
		a.before = true
		return
	}
	a.Times = a.Plus(past.Of(s))
	a.addToPieces(s)
	for _, d := range s.AllDowntimes() {
		a.downtimes = events.AddDowntime(a.downtimes, d)
	}
	i := interval{from, from.Add(s.Period.Length()), counted}
	if a.first.from.IsZero() || from.Before(a.first.from) {
		a.first, a.began = i, s.First
	}
	if from.After(a.last.from) {
		a.last = i
	}
}

// AddTotals adds the totals that were stored after the month. They count instead of the summaries. If a part is missing, because its
// mailer died while it was writing them, AddTotals adds nothing and returns false.
func (l *Ledger) AddTotals(parts []events.Month) bool {
	if len(parts) < events.MonthParts {
		return false
	}
	for _, m := range parts {
		for _, t := range m.Checks {
			l.stored[t.Check] = t
		}
	}
	return true
}

// Gap returns the first day from a moment on of which the ledger has no daily summaries. After the last day it returns the end.
func (l *Ledger) Gap(after time.Time) time.Time {
	return moment.Earlier(l.parts.Gap(moment.Later(l.from, after.UTC().Truncate(events.Day.Length()))), l.until)
}

// Until returns the end of the time that the ledger is about.
func (l *Ledger) Until() time.Time { return l.until }

// From returns its beginning.
func (l *Ledger) From() time.Time { return l.from }

// Over reports whether the month is over.
func (l *Ledger) Over() bool { return l.until.Equal(l.to) }

// AddNote adds a sentence about what the report can't say.
func (l *Ledger) AddNote(note string) { l.extra = append(l.extra, note) }

// Checks returns the checks that the ledger knows, sorted.
func (l *Ledger) Checks() []events.Check {
	all := map[events.Check]bool{}
	for c, a := range l.accounts {
		all[c] = a.Monitored() > 0
	}
	for c := range l.stored {
		all[c] = true
	}
	maps.DeleteFunc(all, func(_ events.Check, in bool) bool { return !in })
	return slices.SortedFunc(maps.Keys(all), events.Check.Compare)
}

// Current returns the checks that may have hours which aren't stored yet: those that are configured, and those that were removed a short
// while ago, as far as their summaries or outages show.
func (l *Ledger) Current(cat events.Catalog) []events.Check {
	recently := l.until.Add(-3 * time.Hour)
	all := slices.AppendSeq(slices.Collect(maps.Keys(cat.Checks)), maps.Keys(cat.Stopped))
	for c, a := range l.accounts {
		if a.last.to.After(recently) {
			all = append(all, c)
		}
	}
	for _, o := range l.outages {
		if o.Ended.IsZero() || o.Ended.After(recently) {
			all = append(all, o.Check)
		}
	}
	slices.SortFunc(all, events.Check.Compare)
	return slices.Compact(all)
}

// Totals returns the totals of the month, to be stored: always all parts, so that a missing one can be noticed.
func (l *Ledger) Totals(cat events.Catalog, by string) []events.Month {
	parts := make([]events.Month, events.MonthParts)
	for i := range parts {
		parts[i] = events.Month{Month: l.month, Part: i, By: by}
	}
	listed := l.outagesByCheck()
	for _, c := range l.Checks() {
		part := &parts[events.MonthPart(c)]
		t := l.total(c, cat, len(listed[c]))
		t.Longest, t.Downtimes = l.longest(listed[c]), l.downtimes(c)
		part.Checks = append(part.Checks, t)
	}
	return parts
}

// total returns the figures of a check. A stored month keeps its target; if it had none, today's counts.
func (l *Ledger) total(c events.Check, cat events.Catalog, outages int) events.MonthTotal {
	definition, configured := cat.Checks[c]
	if t, ok := l.stored[c]; ok {
		if t.Target == 0 {
			t.Target = definition.Target
		}
		return t
	}
	a := l.accounts[c]
	return events.MonthTotal{
		Check: c, Target: definition.Target, Up: a.Up, Down: a.Down, Silenced: a.Silenced, Blind: a.Blind,
		Unmonitored: l.unmonitored(a, configured), Outages: outages, Pieces: a.pieces,
	}
}

// unmonitored returns the time in which the check existed, but nothing was known about it. A check that is new began in its first
// period, and one that was removed ended in its last.
func (l *Ledger) unmonitored(a *account, configured bool) events.Millis {
	from, to, known := a.first.from, moment.Earlier(a.last.to, l.until), events.Millis(0)
	switch {
	case a.before:
		from = l.from
	case !a.began.IsZero() && (configured || a.first.from != a.last.from):
		from = a.began
	default:
		known = a.first.missing(l.until)
	}
	switch {
	case configured:
		to = l.until
	case a.before || a.first.from != a.last.from: // else it is the same period
		known += a.last.missing(l.until)
	}
	return max(events.Millis(to.Sub(from))-a.Monitored()-known, 0)
}
