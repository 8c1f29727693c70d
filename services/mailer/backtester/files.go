package backtester

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const day = 24 * time.Hour

// timeless returns a copy of a configuration that was in force before a run begins, and whose checks the run's one node can decide.
func timeless(c events.Catalog, begins, ends time.Time) events.Catalog {
	c.Definitions() // All copies share this list, and whoever asks first fills it. That must not be the changed copy.
	backdate := func(edited *time.Time) {
		if edited.After(begins) { // The zero time says that there is no file.
			*edited = begins.Add(-day)
		}
	}
	c.Checks, c.Inbound, c.Rotas = maps.Clone(c.Checks), maps.Clone(c.Inbound), maps.Clone(c.Rotas)
	c.Recipients = slices.Clone(c.Recipients)
	for check, def := range c.Checks {
		backdate(&def.Edited)
		def.Agree = 1
		def.Nodes = nil
		def.Alone = nil
		def.Fallback = nil
		c.Checks[check] = def
	}
	for name, sender := range c.Inbound {
		backdate(&sender.Edited)
		c.Inbound[name] = sender
	}
	for i := range c.Recipients {
		backdate(&c.Recipients[i].Edited)
	}
	for name, rota := range c.Rotas {
		backdate(&rota.Edited)
		c.Rotas[name] = runningAt(rota, begins, ends)
	}
	return c
}

// runningAt returns a copy of a rota whose turns have begun by a moment. So have those of the rotas on which its stand-ins depend.
// A line that begins after the run has ended stays as it is: the first line wins, so it would hide the one that is in force. Only in
// a rota that is about to begin there is nothing to hide, and people want to see how it would have worked.
func runningAt(r events.Rota, at, ends time.Time) events.Rota {
	r.Turns, r.Ties.Others = slices.Clone(r.Turns), slices.Clone(r.Ties.Others)
	isNew := !hasBegun(&r, ends)
	for i := range r.Turns {
		if isNew || !beginsAfter(&r.Turns[i], ends) {
			beginBefore(&r.Turns[i], at)
		}
	}
	for i, other := range r.Ties.Others {
		r.Ties.Others[i] = runningAt(other, at, ends)
	}
	return r
}

// hasBegun reports whether a rota has a line that doesn't wait for its first turn at a moment.
func hasBegun(r *events.Rota, at time.Time) bool {
	return slices.ContainsFunc(r.Turns, func(t events.Turn) bool { return !beginsAfter(&t, at) })
}

// beginsAfter reports whether a line has turns, and the first one begins after a moment.
func beginsAfter(t *events.Turn, at time.Time) bool {
	zone, err := events.Location(t.Zone)
	if err != nil {
		return false
	}
	first, err := time.ParseInLocation("2006-01-02 15:04", t.First+" "+t.At, zone)
	return err == nil && first.After(at)
}

// beginBefore moves the first turn of a line back by whole rounds, until it is before a moment. All later turns stay whose they are.
func beginBefore(t *events.Turn, at time.Time) {
	first, err := time.Parse(time.DateOnly, t.First)
	round := cmp.Or(t.Hours, t.Days) * len(t.People) // in days. If turns last some hours, these are 24 rounds.
	if err != nil || round == 0 {
		return // The line has hours or dates instead of turns.
	}
	const margin = 3 // days, for the time of the hand-over and its zone
	if late := int((first.Unix()-at.Unix())/int64(day/time.Second)) + margin; late > 0 {
		rounds := (late + round - 1) / round
		t.First = first.AddDate(0, 0, -rounds*round).Format(time.DateOnly)
	}
}
