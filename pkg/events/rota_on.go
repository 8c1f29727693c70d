package events

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// On returns who is on call at a moment, without Since. The latest swap wins, then the first line. Whoever is away is skipped: her swap
// doesn't apply, and her turn goes to the next one in her line. If the whole line is away, the next line applies that covers the moment.
// Without such a line, the turn goes to the next person in the file. Whoever is on call in another rota for the same checks stands in only if
// nobody else can.
func (r *Rota) On(at time.Time) Shift {
	f := shiftFinder{rota: r, ties: &r.Ties, at: at}
	f.find()
	if !f.standsIn || len(r.Ties.Others) == 0 {
		return f.Shift
	}
	s := standInFinder{ties: &r.Ties, at: at, chosen: map[string]Shift{}}
	return s.shift(r, f.Shift)
}

// shiftFinder works out a shift. Whatever it looks at limits Until.
type shiftFinder struct {
	Shift
	rota     *Rota
	ties     *Ties
	at       time.Time
	busy     []string // they are on call in another rota, and are passed over
	skipped  *Turn    // the first line all of whose people are away
	standsIn bool     // the people have the turn of somebody who is away
}

func (f *shiftFinder) find() {
	if !f.bySwap() && !f.byLine() && len(f.Away) > 0 {
		f.byNextInFile()
	}
}

func (f *shiftFinder) isAway(person string) bool {
	if len(f.rota.Away) == 0 {
		return false
	}
	away, next := Away(f.rota.Away, f.ties.Whose(person), f.at)
	f.Until = moment.Sooner(f.Until, next)
	return away
}

func (f *shiftFinder) isBusy(person string) bool {
	return slices.ContainsFunc(f.busy, func(p string) bool { return SameRecipient(f.ties.Whose(p), f.ties.Whose(person)) })
}

// skips reports whether somebody whose turn it is can't have it.
func (f *shiftFinder) skips(person string) bool {
	away := f.isAway(person)
	if away && !isAmong(f.Away, person) {
		f.Away = append(f.Away, person)
	}
	return away || f.isBusy(person)
}

func (f *shiftFinder) bySwap() bool {
	for i := len(f.rota.Swaps) - 1; i >= 0; i-- {
		s := &f.rota.Swaps[i]
		f.Until = moment.Sooner(f.Until, nextEdge(s.From, s.Until, f.at))
		if s.Covers(f.at) && !f.skips(PersonRecipient(s.Person)) {
			f.People, f.Swap = []string{PersonRecipient(s.Person)}, s
			f.standsIn = len(f.Away) > 0
			return true
		}
	}
	return false
}

func (f *shiftFinder) byLine() bool {
	for i := range f.rota.Turns {
		t := &f.rota.Turns[i]
		people, next, covers := t.on(f.at)
		f.Until = moment.Sooner(f.Until, next)
		if !covers {
			continue
		}
		replacesOthers := len(f.Away) > 0
		for _, p := range people {
			if (!t.takesTurns() || len(f.People) == 0) && !f.skips(p) {
				f.People = append(f.People, p)
			}
		}
		if len(f.People) > 0 {
			f.Turn = t
			f.standsIn = replacesOthers || t.takesTurns() && len(f.Away) > 0
			return true
		}
		if f.skipped == nil {
			f.skipped = t
		}
	}
	return false
}

// byNextInFile gives the turn of the skipped line to the first person after it who isn't away. Lines with dates don't count: whoever
// helps out once isn't part of the round.
func (f *shiftFinder) byNextInFile() {
	turns := f.rota.Turns
	for i := range turns {
		if &turns[i] != f.skipped {
			continue
		}
		for _, t := range slices.Concat(turns[i+1:], turns[:i]) {
			if k := slices.IndexFunc(t.People, func(p string) bool { return !f.isAway(p) && !f.isBusy(p) }); k >= 0 && t.Window.From.IsZero() {
				f.People, f.Turn = []string{t.People[k]}, f.skipped
				f.standsIn = true
				return
			}
		}
	}
}

// nextEdge returns the first of from and until that is after a moment; zero if neither is.
func nextEdge(from, until, at time.Time) time.Time {
	switch {
	case from.After(at):
		return from
	case until.After(at):
		return until
	}
	return time.Time{}
}
