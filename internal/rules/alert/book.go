package alert

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Book is what one arbiter knows about alerts. It is not safe for concurrent use.
type Book struct {
	node    string
	limits  Limits
	entries map[string]*entry
	waiting map[string]*entry            // those that have a job
	members map[string]map[string]*entry // by group and id
	sources map[lane]*source
	peers   map[string]peer
	catalog events.Catalog // without Inbound, it isn't known yet
	full    []string       // the sources that hold too much of the history
	awake   time.Time      // since when this arbiter runs with a majority
	ticked  time.Time      // when it last did
	clock   time.Time      // at the last Tick
	moved   time.Time      // when the bus last answered a write of this arbiter, or committed an event that was waiting here
	log     failures       // of the events for the log of outages
	refused uint64
	stale   uint64
}

// peer is another node.
type peer struct {
	arbiter bool      // it is up, and has an arbiter
	changed time.Time // when it last came or went
}

// NewBook returns the empty book of a node's arbiter.
func NewBook(node string, limits Limits) *Book {
	return &Book{
		node: node, limits: limits, entries: map[string]*entry{}, waiting: map[string]*entry{}, sources: map[lane]*source{},
		peers: map[string]peer{}, members: map[string]map[string]*entry{},
	}
}

// Peer records that a node has an arbiter that is up, or that it no longer has.
func (b *Book) Peer(node string, arbiter bool, now time.Time) {
	if b.peers[node].arbiter != arbiter {
		b.peers[node] = peer{arbiter, now}
	}
}

// Configure sets the files in inbound.d and alert.d.
func (b *Book) Configure(c events.Catalog) {
	b.catalog = (events.Catalog{Inbound: c.Inbound, Recipients: c.Recipients})
	if c.Inbound == nil {
		b.catalog.Inbound = map[string]events.Inbound{}
	}
}

// Take adds valid reports. It returns the records that must be on the disk before the reports count as kept by this node. With hurry,
// repetitions are stored at once too.
func (b *Book) Take(reports []Report, hurry bool, now time.Time) (journal []Record) {
	changed := map[string]bool{}
	overflows := map[lane]surplus{}
	for _, report := range reports {
		r := &report
		if !r.Alert.Manual {
			r.format = exactFormat
		}
		isFromPerson := r.Alert.Manual || r.Action == Close
		s := b.source(r.Sender, isFromPerson, r.Warning)
		admitted := b.admits(s, r, now)
		if !admitted && r.Action == Fire {
			isNew := b.refuse(s, r)
			overflows[s.lane] = surplus{Report: r, news: isNew || overflows[s.lane].news}
			continue
		}
		if admitted {
			b.notePlace(*r, now)
			record := r.record()
			b.takeRecord(record, hurry, now)
			changed[record.ID] = true
		}
		b.forget(s.name, r, now)
	}
	// Each overflow fires once, after all reports, so that it counts a whole burst.
	for _, l := range slices.SortedFunc(maps.Keys(overflows), lane.compare) {
		record := b.overflow(b.sources[l], overflows[l])
		b.takeRecord(record, hurry, now)
		changed[record.ID] = true
	}
	for _, id := range slices.Sorted(maps.Keys(changed)) {
		if e := b.entries[id]; e.unsaved() {
			journal = append(journal, e.view)
		}
	}
	return journal
}

// takeRecord merges the record of one new report into its entry, and plans the entry's next job.
func (b *Book) takeRecord(record Record, hurry bool, now time.Time) {
	e := b.entry(record.ID)
	m := record.Marks[0]
	if e.state.late(m) {
		b.stale++
	}
	if m.Action == Fire { // Even if a wrong clock has dated it long ago, it puts off the expiry.
		e.heard.last = now
	}

	e.view = e.view.merged(record)
	b.touch(e, b.leads(m.Node), now)

	e.hurried = hurry
	if hurry && e.unsaved() {
		b.plan(e, now, now)
	}
	isWaitingFiring := e.state.waiting.Waited.Equal(m.At)
	if isWaitingFiring { // Its wait runs from now, by this arbiter's clock.
		e.heard.late = now
	}
	if m.Action == Close { // If a person closes an alert while its sender floods, the end doesn't wait for the sender's pace.
		e.paid = true
	}
}

// Recall adds a record from this node's journal.
func (b *Book) Recall(r Record, now time.Time) {
	e := b.entry(r.ID)
	e.view = e.view.merged(r)
	b.touch(e, true, now)
}

// Unsaved returns the records that the journal must keep.
func (b *Book) Unsaved() (all []Record) {
	for _, id := range slices.Sorted(maps.Keys(b.waiting)) {
		if e := b.waiting[id]; e.unsaved() {
			all = append(all, e.view)
		}
	}
	return all
}

// IsStored reports whether the bus has all that a report that was taken has changed.
func (b *Book) IsStored(r *Report) bool {
	e := b.entries[r.ID()]
	return e == nil || !e.unsaved() || slices.ContainsFunc(e.stored.Marks, func(m Mark) bool { return m.At.Equal(r.Received) && m.Node == r.Node })
}

// Stored adds a record that the bus has. One with an old sequence is ignored.
func (b *Book) Stored(r Record, seq uint64, now time.Time) {
	if e := b.entry(r.ID); seq > e.seq {
		e.store(r, seq)
		b.touch(e, false, now)
	}
}

func (e *entry) store(r Record, seq uint64) {
	if e.unsaved() || seq == 0 && !e.view.Over() {
		e.view = r.merged(e.view)
	} else {
		e.view = r
	}
	e.stored, e.seq, e.chore = r, seq, nil
}

// Logged adds an event that the log has, if it is about an alert.
func (b *Book) Logged(o *events.Outage, seq uint64, now time.Time) {
	b.learn(outageSlot(o, seq), o.ReportedBy, o.Alert, now)
}

// Found adds a finding that the bus has, if it is about an alert.
func (b *Book) Found(f *events.Finding, seq uint64, now time.Time) {
	b.learn(findingSlot(f, seq), f.ReportedBy, f.Alert, now)
}

func (b *Book) learn(s slot, sender string, a *events.Alert, now time.Time) {
	id := s.check.AlertID()
	if id == "" || b.entries[id] == nil && (a == nil || !s.open && now.Sub(s.at) > Memory) { // A configured check may have such a name.
		return
	}
	if e := b.entry(id); s.seq > e.slot(s.check, s.warning).seq {
		e.proven = false
		e.put(s)
		if a != nil && e.view.Sender == "" { // Its record is lost, or hasn't been read yet.
			e.view.Sender, e.view.Manual = sender, a.Manual
		}
		b.touch(e, false, now)
	}
}

func (b *Book) entry(id string) *entry {
	e := b.entries[id]
	if e == nil {
		e = &entry{view: Record{ID: id}, state: &judgement{}}
		b.entries[id] = e
	}
	return e
}

// Summary describes a book for metrics and problems.
type Summary struct {
	Known   int       // alerts in memory
	Open    int       // that fire, as outages or as warnings
	Waiting int       // with something that isn't written yet
	Late    int       // whose events can't be committed; not those that only wait behind others
	Since   time.Time // since when the first of them waits
	Refused uint64    // firings beyond a limit, since the start
	Stale   uint64    // firings that came just after their resolve, since the start
}

// Summary counts the alerts.
func (b *Book) Summary(now time.Time) Summary {
	s := Summary{Known: len(b.entries), Waiting: len(b.waiting), Refused: b.refused, Stale: b.stale}
	for _, from := range b.sources {
		s.Open += from.open
	}
	for _, e := range b.waiting {
		if b.isLate(e, now) {
			s.Late, s.Since = s.Late+1, moment.Sooner(s.Since, e.since)
		}
	}
	return s
}

// Outages returns the events that opened the present outages of alerts, sorted by check. Nobody may change them.
func (b *Book) Outages() (all []*events.Outage) {
	for _, e := range b.entries {
		for _, s := range e.slots {
			if s.outage != nil {
				all = append(all, s.outage)
			}
		}
	}
	slices.SortFunc(all, func(a, b *events.Outage) int { return a.Check.Compare(b.Check) })
	return all
}
