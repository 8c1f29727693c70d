package expiry

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
)

const (
	// inUseFor is how long after its last use a credential counts as in use. Some scripts run once a month.
	inUseFor = 35 * day
	// noteEvery is how exactly the record knows the last use.
	noteEvery = time.Hour
	// MostEntries limits the record. Those that end last are left out, and come back when they are used.
	MostEntries = 1000
)

// Use says that somebody has used a credential.
type Use struct {
	Credential
	At   time.Time
	Node string // that has seen it
}

// Entry is a credential in use.
type Entry struct {
	Credential
	First time.Time `json:"first"` // use
	Last  time.Time `json:"last"`
	Node  string    `json:"node"` // that has seen the last use

	Successor bool `json:"successor,omitempty"` // it has replaced another one
}

// Record is what the nodes share.
type Record struct {
	Entries []Entry `json:"entries"`
	Room    Room    `json:"room,omitzero"`
}

// Validate accepts everything: a wrong entry can only cause a wrong warning, and goes after some weeks.
func (*Record) Validate() error { return nil }

// Facts is what a node knows besides the record.
type Facts struct {
	Present
	Uses []Use // since the last time
	Fill Fill  // of RECORDS
	Node string
}

// Next returns the record with the facts, and reports whether it has to be stored. Entries that no longer matter are removed on the way,
// but are no reason to write: nodes with other keys or clocks would undo each other's work all the time.
func (r Record) Next(f Facts) (next Record, changed bool) {
	inUse := r.inUse(f.Present)
	next = Record{Entries: slices.Clone(inUse), Room: r.Room.next(f)}
	for _, u := range slices.SortedStableFunc(slices.Values(f.Uses), func(a, b Use) int { return a.At.Compare(b.At) }) {
		if f.accepts(u.Credential) {
			next.add(u)
		}
	}
	slices.SortFunc(next.Entries, func(a, b Entry) int { return byEnd(a.Credential, b.Credential) })
	next.Entries = next.Entries[:min(len(next.Entries), MostEntries)]
	return next, !next.Room.equal(r.Room) || !slices.EqualFunc(next.Entries, inUse, sameEntry)
}

func sameEntry(a, b Entry) bool { return a.sameAs(b.Credential) && a.Last.Equal(b.Last) }

func (r Record) inUse(p Present) []Entry {
	return slices.DeleteFunc(slices.Clone(r.Entries), func(e Entry) bool { return !p.accepts(e.Credential) || p.Now.Sub(e.Last) > inUseFor })
}

func (r *Record) add(u Use) {
	if i := slices.IndexFunc(r.Entries, func(e Entry) bool { return e.sameAs(u.Credential) }); i >= 0 {
		r.Entries[i].usedAgain(u)
		return
	}
	replacedSince := func(e Entry) bool { return e.outlasts(u.Credential) && e.First.After(u.At) }
	if slices.ContainsFunc(r.Entries, replacedSince) { // Another node was faster with the news of its successor.
		return
	}
	before := len(r.Entries)
	r.Entries = slices.DeleteFunc(r.Entries, func(e Entry) bool { return u.outlasts(e.Credential) })
	isSuccessor := len(r.Entries) < before
	if u.needsWarning() || isSuccessor { // A successor has to be known, or each of its uses would end the warning again.
		r.Entries = append(r.Entries, Entry{Credential: u.Credential, First: u.At, Last: u.At, Node: u.Node, Successor: isSuccessor})
	}
}

// usedAgain also corrects the times of a clock that was ahead.
func (e *Entry) usedAgain(u Use) {
	if u.At.Sub(e.Last).Abs() >= noteEvery {
		e.First, e.Last, e.Node = moment.Sooner(e.First, u.At), u.At, u.Node
	}
}
