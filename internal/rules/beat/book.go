package beat

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// keptRemoved is how long the record of a check outlives its file. A folder that is replaced moves no deadline, and a check that
	// returns after a month isn't overdue at once.
	keptRemoved = time.Hour
	// retired is how long before a check was added a node must have vanished, so that it can't be the job's address.
	retired = time.Hour
	// keptPauses is how many pauses of a check are kept apart. It must stay below keptSpans.
	keptPauses = 8
	// keptNodes is how long a vanished node is remembered.
	keptNodes = MaxPeriod
)

// Book is what one node knows about all heartbeat checks, and about itself. All times are those of the wall clock. It is not safe for
// concurrent use.
type Book struct {
	node      string
	entries   map[events.Check]*entry
	down      map[events.Check]time.Time
	paused    map[events.Check]time.Time // since when
	resumed   map[events.Check][]Span    // the pauses that have ended, oldest first
	listening Listening
	nodes     map[string]time.Time // the other nodes that take beats, and when each was last heard
	forgotten map[string]time.Time // when nodes were removed for good
	excuses   Excuses
}

// Excuses returns the excuse that a job has for a part of some time, together with those that follow it without a break. heard is the job's
// last beat until the end of that time.
type Excuses func(c events.Check, during Span, heard, now time.Time) (Excuse, bool)

// SetExcuses sets what the book asks when a beat is missing.
func (b *Book) SetExcuses(e Excuses) { b.excuses = e }

type entry struct {
	Record
	spec     Spec      // without Expect: the check isn't configured
	edited   time.Time // when its file was changed, or since when it isn't configured
	away     *Span     // the last time in which it wasn't configured, so that its beats were refused
	reported events.Status
	unshared bool      // this node has become a usual receiver, and no other one has confirmed that it knows
	running  []Beat    // the starts with a rid that this node has received, and that have no end yet
	late     time.Time // what this node last wrote to Late.From
	ended    time.Time // when the check recovered from its last outage
	closed   time.Time // the same by the arbiter's clock, which may be fast
}

// NewBook returns an empty book for a node. off says that the node has no address for beats.
func NewBook(node string, off bool) *Book {
	return &Book{
		node: node, entries: map[events.Check]*entry{}, down: map[events.Check]time.Time{}, listening: Listening{Off: off}, nodes: map[string]time.Time{},
		forgotten: map[string]time.Time{}, paused: map[events.Check]time.Time{}, resumed: map[events.Check][]Span{},
		excuses: func(events.Check, Span, time.Time, time.Time) (Excuse, bool) { return Excuse{}, false },
	}
}

// Configured is a heartbeat check. Without Spec.Expect, it is paused since Edited.
type Configured struct {
	events.Check
	Spec   Spec
	Edited time.Time
}

// Configure replaces the checks. It returns notes about those that are new here or have a new schedule, for the disk and the other nodes.
func (b *Book) Configure(checks []Configured, now time.Time) (news []Note) {
	for _, e := range b.entries {
		if e.spec.Expect != nil {
			e.spec, e.edited = Spec{}, now
		}
	}
	wasPaused := b.paused
	b.paused = map[events.Check]time.Time{}
	for _, c := range checks {
		if c.Spec.Expect == nil {
			b.paused[c.Check] = moment.Sooner(wasPaused[c.Check], c.Edited)
			continue
		}
		e := b.entry(c.Check, now)
		if since, resumes := wasPaused[c.Check]; resumes {
			since = moment.Sooner(e.edited, since) // This node may have started during the pause.
			b.addPause(c.Check, Span{since, now})
		} else if e.edited.Before(now) {
			e.away = &Span{e.edited, now}
		}
		if e.Schedule != c.Spec.Expect.String() || e.Since.After(now.Add(ahead)) {
			e.Since = now
			news = append(news, Note{Check: c.Check, Schedule: c.Spec.Expect.String(), Since: now})
		}
		e.spec, e.edited, e.Schedule = c.Spec, c.Edited, c.Spec.Expect.String()
	}
	return news
}

// addPause adds a pause that has ended. If there are too many, the two oldest become one, so that no run in them is ever missed.
func (b *Book) addPause(c events.Check, pause Span) {
	pauses := b.resumed[c]
	if slices.ContainsFunc(pauses, func(old Span) bool { return old.To.Equal(pause.To) }) {
		return
	}
	pauses = append(pauses, pause)
	slices.SortFunc(pauses, func(a, b Span) int { return a.To.Compare(b.To) }) // The disk may repeat old ones.
	if len(pauses) > keptPauses {
		pauses[1].From = moment.Earlier(pauses[0].From, pauses[1].From)
		pauses = pauses[1:]
	}
	b.resumed[c] = pauses
}

func (b *Book) entry(c events.Check, now time.Time) *entry {
	e := b.entries[c]
	if e == nil {
		e = &entry{edited: now}
		b.entries[c] = e
	}
	return e
}

// Expire drops the records of checks that were removed or paused long ago, and reports whether there were any. If a job has reported during
// its pause, its beats stay, and only its deadlines begin anew.
func (b *Book) Expire(now time.Time) (expired bool) {
	for c, e := range b.entries {
		since, paused := b.paused[c]
		switch ranInPause := paused && e.newest().After(since); {
		case e.spec.Expect != nil || now.Sub(e.edited) <= keptRemoved:
		case !ranInPause:
			delete(b.entries, c)
			expired = true
		case e.Schedule != "":
			e.Schedule = ""
			expired = true
		}
	}
	maps.DeleteFunc(b.resumed, func(c events.Check, _ []Span) bool { return b.entries[c] == nil })
	maps.DeleteFunc(b.nodes, func(_ string, heard time.Time) bool { return now.Sub(heard) > keptNodes })
	return expired
}

// Receive adds a beat that has arrived at this node. It returns the note for the disk and the other nodes.
func (b *Book) Receive(c events.Check, in Beat, now time.Time) Note {
	e := b.entry(c, now)
	if e.Since.After(now.Add(ahead)) { // The check was added while the clock was ahead.
		e.Since = now
	}
	// An end must follow its start, even if the node that received the start has a faster clock.
	in.Node, in.Time = b.node, now
	if !now.After(e.newest()) && e.newest().Sub(now) < ahead {
		in.Time = e.newest().Add(time.Microsecond)
	}
	for _, start := range slices.Backward(e.Beats) {
		if in.Kind.ends() && in.Elapsed == 0 && start.Kind == Start && start.endedBy(in) {
			in.Elapsed = events.Millis(min(max(in.Time.Sub(start.Time), 0), MaxPeriod).Round(time.Microsecond))
		}
	}
	if e.spec.Expect != nil && b.hasPeers() && !slices.Contains(e.usual(e.spec.Expect.period), b.node) {
		e.unshared = true
	}
	n := Note{Check: c, Schedule: e.Schedule, Since: e.Since, Beats: []Beat{in}}
	e.watch(in)
	e.unwatch(n.Beats)
	e.Merge(n.Record, now)
	return n
}

// Merge adds a note of another node. If that was news, it returns the note for the disk.
func (b *Book) Merge(n Note, now time.Time) (kept Note, news bool) {
	e := b.entry(n.Check, now)
	if e.spec.Expect == nil && e.Schedule != n.Schedule && n.Schedule != "" {
		e.Schedule, e.Since = n.Schedule, n.Since
	}
	e.unwatch(n.Beats)
	news = e.Merge(n.Record, now)
	n.Schedule, n.Since, n.Text = e.Schedule, e.Since, ""
	return n, news
}

// Recall adds a note from the disk. It trusts the times, because the clock may be wrong just after a start.
func (b *Book) Recall(n Note, now time.Time) {
	b.entry(n.Check, now)
	b.Merge(n, time.Date(lastYear, 1, 1, 0, 0, 0, 0, time.UTC))
}

// Notes returns all records.
func (b *Book) Notes() []Note {
	notes := make([]Note, 0, len(b.entries))
	for c, e := range b.entries {
		notes = append(notes, Note{Check: c, Record: e.Record})
	}
	return notes
}

// SetOff records whether the node has no address for beats, which can change while it runs.
func (b *Book) SetOff(off bool) { b.listening.Off = off }

// ForgetSpans makes the node count as not listening so far, because it has lost beats.
func (b *Book) ForgetSpans() { b.listening = Listening{Off: b.listening.Off} }

// Empty reports whether the book has no record.
func (b *Book) Empty() bool { return len(b.entries) == 0 }

// Tick records whether the node can receive beats now. Call it every TickEvery, and at once when a beat was lost.
func (b *Book) Tick(listens bool, now time.Time) { b.listening.tick(listens && !b.listening.Off, now) }

// SetDown records since when a check has an open outage; zero: it has none.
func (b *Book) SetDown(c events.Check, opened time.Time) {
	b.down[c] = opened
	if opened.IsZero() {
		delete(b.down, c)
	}
}

// Follow records a committed event of an outage. The same event may come again.
func (b *Book) Follow(o *events.Outage, now time.Time) {
	var opened time.Time
	if o.Event == events.Opened {
		opened = o.Opened
	}
	b.SetDown(o.Check, opened)
	e := b.entries[o.Check]
	if e == nil || o.Event != events.Closed || o.Time.Equal(e.closed) { // A check that was removed has not recovered.
		return
	}
	e.closed, e.ended = o.Time, o.Time
	if o.Time.After(now) {
		e.ended = now
	}
}

// Answer returns what this node knows about a check.
func (b *Book) Answer(c events.Check, now time.Time) Answer {
	a := Answer{Node: b.node, Check: c}
	if e := b.entries[c]; e != nil {
		a.Record, a.Listening = e.Record, b.listened(c, e, now)
	}
	a.Listening.Off = b.listening.Off
	return a
}

// listened returns when this node could receive the beats of one check.
func (b *Book) listened(c events.Check, e *entry, now time.Time) Listening {
	from := e.Since
	if len(e.Beats) > 0 {
		from = e.Beats[0].Time
	}
	l := b.listening.since(from, now)
	l.Now = l.Now && e.spec.Expect != nil
	if e.away != nil {
		l.cut(*e.away)
	}
	for _, pause := range b.resumed[c] {
		l.cut(pause)
	}
	return l
}

// Look returns the verdict by what this node knows. Unless it is final, send the other nodes this node's Answer, merge theirs, and call
// Judge.
func (b *Book) Look(c events.Check, now time.Time) (v Verdict, final bool) {
	t := b.trial(c, nil, now)
	if t == nil {
		return notConfigured, true
	}
	v = t.verdict()
	if final = v.Status == events.OK && t.down.IsZero() && len(t.overrun()) == 0 && !slices.ContainsFunc(t.running, t.isLate) && !b.entries[c].unshared; final {
		b.entries[c].reported = v.Status
	}
	return v, final
}

var notConfigured = Verdict{Status: events.Unknown, Output: "this node doesn't have the check's file yet"}

// Judge returns the verdict with the answers that the other nodes have given just now. If that changes Record.Hung or Record.Late, tell them.
func (b *Book) Judge(c events.Check, answers []Answer, now time.Time) Verdict {
	t := b.trial(c, answers, now)
	if t == nil {
		return notConfigured
	}
	e := b.entries[c]
	t.findHung(e)
	v, alone := t.verdict(), !slices.ContainsFunc(answers, func(a Answer) bool { return a.Node != b.node })
	e.reported, e.unshared = v.Status, e.unshared && alone && b.hasPeers()
	return v
}

// Turned reports whether a check should run at once: it seems to have another status than this node reported last, or the other nodes
// must learn that the job now reports to this one. It reports each change of the status once.
func (b *Book) Turned(c events.Check, now time.Time) bool {
	t := b.trial(c, nil, now)
	if t == nil {
		return false
	}
	e, status := b.entries[c], t.verdict().Status
	turned := status != e.reported || e.unshared
	e.reported = status
	return turned
}

func (b *Book) trial(c events.Check, answers []Answer, now time.Time) *trial {
	e := b.entries[c]
	if e == nil || e.spec.Expect == nil {
		return nil
	}
	t := &trial{
		Spec: e.spec, Record: &e.Record, usual: e.usual(e.spec.Expect.period), down: b.down[c], ended: e.ended, edited: e.edited, now: now,
		answers: map[string]Listening{b.node: b.listened(c, e, now)}, running: e.running,
		excuses: func(during Span) (Excuse, bool) { return b.excuses(c, during, e.heard(during.To), now) },
	}
	for _, a := range answers {
		if a.Node != b.node {
			t.answers[a.Node] = a.Listening
		}
	}
	t.usual = slices.DeleteFunc(t.usual, b.isForgotten)
	if len(t.usual) == 0 {
		t.usual = b.possible(e, t.answers)
	}
	// If the job hasn't found another node yet, its beats were lost through no fault of its own until the node was forgotten.
	if n := len(e.Receivers); n > 0 && b.isForgotten(e.Receivers[n-1].Node) {
		node := e.Receivers[n-1].Node
		t.usual, t.answers[node] = append(t.usual, node), Listening{Spans: []Span{{b.forgotten[node], now}}, Now: true}
	}
	for node, heard := range b.nodes {
		if _, answered := t.answers[node]; !answered && !b.isForgotten(node) && e.newest().Sub(heard) < events.PresenceTimeout && e.knows(node) {
			t.vanished = append(t.vanished, node)
		}
	}
	slices.Sort(t.vanished)
	return t
}

// possible returns the nodes whose address a job may have that has never reported.
func (b *Book) possible(e *entry, answers map[string]Listening) (nodes []string) {
	for node, l := range answers {
		if !l.Off {
			nodes = append(nodes, node)
		}
	}
	for node, heard := range b.nodes {
		if _, answered := answers[node]; !answered && !b.isForgotten(node) && e.Since.Sub(heard) < retired {
			nodes = append(nodes, node)
		}
	}
	slices.Sort(nodes)
	return nodes
}
