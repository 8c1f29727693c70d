package summary

import (
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// MaxPause is the longest time between two calls of Pass or Wait that still counts as seen. The arbiter calls one every second.
	MaxPause = 10 * time.Second
	// maxWait is how long Wait may replace Pass.
	maxWait = time.Minute
)

// Standing is the state of a check at a moment.
type Standing uint8

// The standings, as in events.Summary.
const (
	Unseen Standing = iota // no node has run it yet
	Up
	Down
	Silenced // down, in a silence or a maintenance window
	Blind
	standings
)

// Book has the statistics of all checks in one hour or day so far.
type Book struct {
	period events.Period
	from   time.Time
	at     time.Time     // the time is counted up to here
	waited time.Duration // and so much after it is still to be counted: whole milliseconds
	passes uint32        // calls of count
	seen   time.Duration // how much of an hour was counted
	checks map[events.Check]*page
}

// page has the statistics of one check.
type page struct {
	times  [standings]uint32 // milliseconds
	hours  uint32            // one bit for each hour that was added
	nodes  []tally           // in the order of their first results
	values []value           // of the performance data

	phases phases

	downtimes *[]events.Downtime // nil for most checks, to save memory
	first     uint32             // one more than the milliseconds before the first moment that counted; 0: there is none

	standing Standing // as what the time counts since the last call of count
	pass     uint32   // that call; another one if the check isn't configured any more
	waited   uint32   // milliseconds of Book.waited that are counted already
}

// NewHour begins the book of the hour that contains a moment. The time before that moment counts as not seen.
func NewHour(at time.Time) *Book {
	at = at.UTC().Truncate(time.Millisecond) // The hour by the wall clock counts.
	return &Book{period: events.Hour, from: at.Truncate(time.Hour), at: at, checks: map[events.Check]*page{}}
}

// NewDay begins an empty book for the day that contains a moment. Its hours are added later.
func NewDay(at time.Time) *Book {
	return &Book{period: events.Day, from: at.UTC().Truncate(events.Day.Length()), checks: map[events.Check]*page{}}
}

// Period returns whether the book is about an hour or a day.
func (b *Book) Period() events.Period { return b.period }

// From returns when the hour or day began.
func (b *Book) From() time.Time { return b.from }

// Until returns when it ends.
func (b *Book) Until() time.Time { return b.from.Add(b.period.Length()) }

// Seen returns how much of an hour was counted.
func (b *Book) Seen() time.Duration { return b.seen + b.waited }

// Checks returns the checks of which the book knows, in any order.
func (b *Book) Checks() iter.Seq[events.Check] { return maps.Keys(b.checks) }

// Wait may be called instead of Pass while no standing has changed, because it needs no look at the checks. If it returns false, Pass must be
// called.
func (b *Book) Wait(now time.Time) bool {
	waited := now.Round(0).UTC().Sub(b.at).Truncate(time.Millisecond)
	if waited < b.waited || waited-b.waited > MaxPause || waited >= maxWait || b.at.Add(waited).Compare(b.Until()) >= 0 {
		return false
	}
	b.waited = waited
	return true
}

// Begin records, after Wait, that a check is up of which nothing was seen before. It returns false if the check had another standing: then
// Pass must be called.
func (b *Book) Begin(c events.Check) bool {
	p := b.checks[c]
	if p == nil || p.pass != b.passes || p.standing > Up {
		return false
	}
	b.settle(p)
	p.standing = Up
	b.counts(p, b.at.Add(b.waited))
	return true
}

// settle counts the time of Wait for a check.
func (b *Book) settle(p *page) {
	if p.pass == b.passes {
		d := uint32(b.waited / time.Millisecond)
		p.times[p.standing] += d - p.waited
		p.addDowntime(b.unsettled(p))
		p.waited = d
	}
}

// settleAll counts the time of Wait.
func (b *Book) settleAll() {
	if b.waited == 0 {
		return
	}
	for _, p := range b.checks {
		b.settle(p)
		p.waited = 0
	}
	b.at, b.seen, b.waited = b.at.Add(b.waited), b.seen+b.waited, 0
}

// Pass adds the time since the last call to the present standing of each check. It may iterate over checks twice. It returns
// the book to continue with: b, or the next one if the hour is over.
func (b *Book) Pass(now time.Time, checks iter.Seq2[events.Check, Standing]) *Book {
	now = now.Round(0).UTC()
	b.settleAll()
	next := b
	switch {
	case b.from.Sub(now) > time.Hour: // The clock was set back, by more than is worth waiting for.
		next = NewHour(now)
	case now.Sub(b.at) > MaxPause && now.Before(b.Until()):
		b.at = now.Truncate(time.Millisecond)
	case now.Sub(b.at) > MaxPause:
		next = NewHour(now)
	case !now.Before(b.Until()):
		b.count(b.Until(), checks)
		next = NewHour(b.Until())
	}
	next.count(now, checks)
	return next
}

func (b *Book) count(now time.Time, checks iter.Seq2[events.Check, Standing]) {
	d := max(now.Sub(b.at), 0).Truncate(time.Millisecond)
	from := b.at
	b.at = b.at.Add(d)
	b.passes++
	for c, s := range checks {
		p := b.page(c)
		p.times[s] += uint32(d / time.Millisecond)
		p.standing, p.pass = s, b.passes
		p.addDowntime(downtime(s, from, d))
		if p.first == 0 && s != Unseen && d > 0 {
			b.counts(p, from)
		}
	}
	b.seen += d
}

func (b *Book) page(c events.Check) *page {
	p := b.checks[c]
	if p == nil {
		p = &page{}
		b.checks[c] = p
	}
	return p
}

// AddResult counts a result that has arrived.
func (b *Book) AddResult(r *events.Result) {
	p := b.checks[r.Check]
	if p == nil {
		return
	}
	if t := p.node(r.Node); t != nil {
		t.addResult(r.Status.Vote(), r.ResponseTime().Duration())
	}
	if r.Status.Vote() == events.Up {
		p.phases.add(r.Probe.Phases())
	}
	b.addPerf(p, r.Perf)
}

// Add adds a summary of one of the book's hours: to a day, or to the hour itself what was seen of it earlier. It ignores a
// summary that was already added, or that is about another time.
func (b *Book) Add(s events.Summary) {
	if s.Period != events.Hour || s.From.Before(b.from) || !s.From.Before(b.Until()) {
		return
	}
	p, hour := b.page(s.Check), uint32(1)<<(s.From.Sub(b.from)/time.Hour)
	if p.hours&hour != 0 {
		return
	}
	p.hours |= hour
	total := time.Duration(0)
	for i, d := range []events.Millis{Unseen: s.Unseen, Up: s.Up, Down: s.Down, Silenced: s.Silenced, Blind: s.Blind} {
		p.times[i] += uint32(d.Duration() / time.Millisecond)
		total += d.Duration()
	}
	if b.period == events.Hour {
		b.seen = max(b.seen, min(total, time.Hour))
	}
	b.addMoments(p, &s)
	b.addValues(p, s.Values)
	p.phases.add(s.Phases)
	for i := range s.Nodes {
		if t := p.node(s.Nodes[i].Node); t != nil {
			t.add(&s.Nodes[i])
		}
	}
}

// Clone returns a copy that others may read while this book changes.
func (b *Book) Clone() *Book {
	c := *b
	c.checks = make(map[events.Check]*page, len(b.checks))
	for name, p := range b.checks {
		q := *p
		q.nodes, q.values = slices.Clone(p.nodes), slices.Clone(p.values)
		if p.downtimes != nil {
			q.downtimes = new(slices.Clone(*p.downtimes))
		}
		for i := range q.nodes {
			q.nodes[i].slots = slices.Clone(q.nodes[i].slots)
		}
		c.checks[name] = &q
	}
	return &c
}

// Summaries returns the summary of each check, by host, then test, signed with the name by.
func (b *Book) Summaries(by string) iter.Seq[events.Summary] {
	return func(yield func(events.Summary) bool) {
		names := slices.SortedFunc(maps.Keys(b.checks), events.Check.Compare)
		for _, c := range names {
			if !yield(b.summary(c, b.checks[c], by)) {
				return
			}
		}
	}
}

// Parts returns the summaries in the parts in which they are published.
func (b *Book) Parts(by string) iter.Seq[events.Summaries] {
	return func(yield func(events.Summaries) bool) {
		names := map[int][]events.Check{}
		for c := range b.checks {
			part := events.SummaryPart(c)
			names[part] = append(names[part], c)
		}
		for part, checks := range names {
			all := events.Summaries{Period: b.period, Part: part, From: b.from}
			for _, c := range checks {
				all.Checks = append(all.Checks, b.summary(c, b.checks[c], by))
			}
			if !yield(all) {
				return
			}
		}
	}
}

// Summary returns the summary of one check; false if nothing is known of it.
func (b *Book) Summary(c events.Check, by string) (events.Summary, bool) {
	if p := b.checks[c]; p != nil {
		return b.summary(c, p, by), true
	}
	return events.Summary{}, false
}

func (b *Book) summary(c events.Check, p *page, by string) events.Summary {
	millis := func(s Standing) events.Millis {
		d := time.Duration(p.times[s]) * time.Millisecond
		if s == p.standing && p.pass == b.passes {
			d += b.waited - time.Duration(p.waited)*time.Millisecond
		}
		return events.Millis(d)
	}
	s := events.Summary{
		Period: b.period, Check: c, From: b.from, By: by,
		Up: millis(Up), Down: millis(Down), Silenced: millis(Silenced), Blind: millis(Blind), Unseen: millis(Unseen),
	}
	// While the check was not configured, its time was not counted.
	s.Unseen += max(events.Millis(b.Seen())-s.Up-s.Down-s.Silenced-s.Blind-s.Unseen, 0)
	s.First, s.Downtimes = b.moments(p)
	s.Values, s.Phases = b.values(p), p.phases.summary()
	for i := range p.nodes {
		n := p.nodes[i].summary()
		if b.period == events.Day { // Nobody adds up days.
			n.Slots, n.Counts = nil, nil
		}
		s.Nodes = append(s.Nodes, n)
	}
	slices.SortFunc(s.Nodes, func(a, b events.NodeSummary) int { return strings.Compare(a.Node, b.Node) })
	return s
}
