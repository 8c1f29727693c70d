package round

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// onDuty is how many arbiters judge the results in a large cluster. One is enough for each decision. So if two fail at once, no
	// decision is late.
	onDuty = 3
	// standbyAfter is how long the same others have to be on duty before an arbiter leaves the results to them.
	standbyAfter = 30 * time.Second
)

// Standby decides whether an arbiter judges results, or only stands by because enough others judge them. Every arbiter decides for itself,
// by the nodes that it sees: if those on duty vanish, another one takes over as soon as it counts them as down, and so does one that is cut
// off from them. The zero value is on duty.
type Standby struct {
	idle   bool
	others []string  // that are on duty instead
	since  time.Time // since when
}

// Idle reports whether the arbiter gets no results.
func (b *Standby) Idle() bool { return b.idle }

// Update decides again. up are the nodes that are up, sorted by name. quiet reports whether nothing is undecided here (IsQuiet); Update
// calls it only if that matters. It reports whether Idle has changed.
func (b *Standby) Update(node string, up []events.Presence, quiet func() bool, now time.Time) (changed bool) {
	others := instead(node, up)
	was := b.idle
	switch {
	case others == nil:
		*b = Standby{}
	case !slices.Equal(others, b.others):
		b.others, b.since = others, now
	default:
		b.idle = b.idle || now.Sub(b.since) >= standbyAfter && quiet()
	}
	return b.idle != was
}

// instead returns the nodes whose arbiters are on duty; nil if this node is one of them, or if there are too few.
func instead(node string, up []events.Presence) []string {
	names := OnDuty(up)
	if len(names) < onDuty || slices.Contains(names, node) {
		return nil
	}
	return names
}

// OnDuty returns the nodes whose arbiters surely judge the results, each at another site. up is sorted by name.
func OnDuty(up []events.Presence) []string {
	arbiters, noArbiter := up, func(p events.Presence) bool { return !p.Arbiter }
	if slices.ContainsFunc(up, noArbiter) {
		arbiters = slices.DeleteFunc(slices.Clone(up), noArbiter)
	}
	names := make([]string, 0, onDuty)
	duty := events.Definition{Host: "arbiters", Sites: onDuty}
	for _, i := range duty.Chosen(arbiters, make([]int, 0, onDuty)) {
		names = append(names, arbiters[i].Node)
	}
	return names
}

// IsQuiet reports whether the arbiter can leave the results to others: no round is current, every decision is committed, and no check is
// blind.
func IsQuiet(s *State) bool {
	for _, c := range s.checks {
		if c.round != nil || c.pending != nil || c.blind {
			return false
		}
	}
	return true
}

// Unwatched means that this arbiter gets no results from now on, or that it gets them again. It forgets those that it has, except for the
// votes of open outages, which are in the log, and finds out anew which checks are blind.
type Unwatched struct{}

func (Unwatched) input() {}

func (s *State) unwatched(now time.Time) {
	for _, c := range s.sorted() {
		c.results, c.lastDown = nil, time.Time{}
		c.proberVoted = now
		c.disputed = false
		c.blind, c.shortSince = false, time.Time{}
		if c.outage != nil {
			s.adoptOpened(c, c.outage, now)
		}
		if c.def != nil {
			s.updateBlind(c, now)
		}
	}
}
