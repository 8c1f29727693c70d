package subscriber

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

// Most is how many subscribers a page may have. Those who are set aside don't count.
const Most = 20_000

// Entry is what a list knows about an address.
type Entry struct {
	ID      ID        `json:"id"`
	Address Address   `json:"address,omitempty"` // empty: it was deleted, and only its Request is left, so that the limits hold
	Since   time.Time `json:"since,omitzero"`    // when it was confirmed or added; zero: never
	Aside   Aside     `json:"aside,omitzero"`
	Request Request   `json:"request,omitzero"`
}

// Aside says when and why the mail server has refused an address for good.
type Aside struct {
	Time  time.Time `json:"time"`
	Reply string    `json:"reply"`
}

// IsAside reports whether the address was set aside.
func (e Entry) IsAside() bool { return !e.Aside.Time.IsZero() }

// Subscribed reports whether the address gets updates.
func (e Entry) Subscribed() bool { return !e.Since.IsZero() && !e.IsAside() }

// List is the entries of a page, sorted by id. Nothing changes a list: decisions return Edits.
type List []Entry

// Edits are entries that replace those with their ids. An entry that has nothing but its id is deleted.
type Edits []Entry

// With returns the list after some edits.
func (l List) With(edits Edits) List {
	next := slices.Concat(List(edits), l)
	slices.SortStableFunc(next, func(a, b Entry) int { return cmp.Compare(a.ID, b.ID) })
	next = slices.CompactFunc(next, func(a, b Entry) bool { return a.ID == b.ID }) // The edit is the first one, and stays.
	return slices.DeleteFunc(next, func(e Entry) bool { return e == Entry{ID: e.ID} })
}

// Find returns the entry with an id. If there is none, the result has nothing but that id.
func (l List) Find(id ID) Entry {
	if i, found := l.search(id); found {
		return l[i]
	}
	return Entry{ID: id}
}

func (l List) search(id ID) (int, bool) {
	return slices.BinarySearchFunc(l, id, func(e Entry, id ID) int { return cmp.Compare(e.ID, id) })
}

// Counts are the numbers of a list's addresses.
type Counts struct{ Subscribed, Aside, Unconfirmed int }

// Counts counts each address once.
func (l List) Counts() (n Counts) {
	for _, e := range l {
		switch {
		case e.Subscribed():
			n.Subscribed++
		case e.IsAside():
			n.Aside++
		case e.Address != "":
			n.Unconfirmed++
		}
	}
	return n
}

// Add subscribes addresses that have agreed elsewhere, also those that were set aside. It returns one edit for each new subscriber.
func (l List) Add(s Secret, addresses []Address, now time.Time) (Edits, error) {
	var edits Edits
	seen := map[ID]bool{}
	for _, a := range addresses {
		id := s.ID(a)
		if !seen[id] && !l.Find(id).Subscribed() {
			edits = append(edits, subscribed(id, a, now))
		}
		seen[id] = true
	}
	if err := l.roomFor(len(edits)); err != nil {
		return nil, err
	}
	return edits, nil
}

func subscribed(id ID, a Address, now time.Time) Entry {
	return Entry{ID: id, Address: a, Since: stamp(now)}
}

func (l List) roomFor(more int) error {
	if total := l.Counts().Subscribed + more; total > Most {
		return refusal.Newf(refusal.TooMany, "the page would have %d subscribers, and may have %d", total, Most)
	}
	return nil
}

// Remove deletes an address. It returns no edit if the list lacks it.
func (l List) Remove(id ID) Edits {
	e := l.Find(id)
	if e.Address == "" {
		return nil
	}
	return Edits{{ID: id, Request: e.Request}}
}

// SetAside ends the updates for a subscriber whom the mail server refuses for good.
func (l List) SetAside(id ID, reply string, now time.Time) Edits {
	e := l.Find(id)
	if !e.Subscribed() {
		return nil
	}
	e.Aside = Aside{Time: stamp(now), Reply: reply}
	return Edits{e}
}

// stamp returns a time as it is stored.
func stamp(t time.Time) time.Time { return t.UTC().Truncate(time.Second) }
