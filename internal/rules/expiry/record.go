package expiry

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// inUseFor is how long after its last use a credential counts as in use. Some scripts run once a month.
	inUseFor = 35 * day
	// noteEvery is how exactly the record knows the last use.
	noteEvery = time.Hour
	// MostEntries limits the record. Those that end last are left out, and come back when they are used.
	MostEntries = 1000
)

// Use says that somebody has used a credential, or has tried one that has expired.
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

func sameEntry(a, b Entry) bool {
	return a.sameAs(b.Credential) && a.Last.Equal(b.Last) && a.Issued.Equal(b.Issued)
}

// Issued returns the dates of the tokens and credentials files of a kind and name. A fast clock may have put them into the future.
func (r Record) Issued(kind events.CredentialKind, name string) (dates []time.Time) {
	for _, e := range r.Entries {
		if e.Kind == kind && e.Name == name {
			dates = append(dates, e.Issued)
		}
	}
	return dates
}

func (r Record) inUse(p Present) []Entry {
	return slices.DeleteFunc(slices.Clone(r.Entries), func(e Entry) bool { return !p.accepts(e.Credential) || p.Now.Sub(e.Last) > inUseFor })
}

func (r *Record) add(u Use) {
	if i := slices.IndexFunc(r.Entries, func(e Entry) bool { return e.sameAs(u.Credential) }); i >= 0 {
		r.Entries[i].usedAgain(u)
		return
	}
	// Another node may have been faster with the news of its successor. And whoever pastes an old token by mistake isn't locked out.
	isHistory := func(e Entry) bool { return e.outlasts(u.Credential) && (e.First.After(u.At) || u.Expired(u.At)) }
	if slices.ContainsFunc(r.Entries, isHistory) {
		return
	}
	before := len(r.Entries)
	r.Entries = slices.DeleteFunc(r.Entries, func(e Entry) bool { return u.replaces(e) })
	isSuccessor := len(r.Entries) < before
	// A successor has to be known, or each of its uses would end the warning again. A revocation has to reach a date in the future.
	if u.needsWarning() || isSuccessor || moment.Ahead(u.Issued, u.At) {
		r.Entries = append(r.Entries, Entry{Credential: u.Credential, First: u.At, Last: u.At, Node: u.Node, Successor: isSuccessor})
	}
}

// usedAgain also corrects the times of a clock that was ahead.
func (e *Entry) usedAgain(u Use) {
	e.Issued = moment.Later(e.Issued, u.Issued) // Files that never expire share an entry.
	if u.At.Sub(e.Last).Abs() >= noteEvery {
		e.First, e.Last, e.Node = moment.Sooner(e.First, u.At), u.At, u.Node
	}
}

// replaces reports whether a use makes an entry needless. A token that was refused replaces nothing.
func (u Use) replaces(e Entry) bool {
	return u.outlasts(e.Credential) && !u.Expired(u.At) && !moment.Ahead(e.Issued, u.At)
}
