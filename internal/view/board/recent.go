package board

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// RecentTurns is how many turns of a check are shown. A turn is as long as the check's interval: each node runs the check once in it.
const RecentTurns = 20

// mostRecent limits how far back the results for them are read.
const mostRecent = 2 * time.Hour

// RecentSince returns the time from which results are needed to show the latest turns of all checks.
func (b *Board) RecentSince(now time.Time) time.Time {
	var longest time.Duration
	for _, d := range b.catalog.Checks {
		longest = max(longest, d.Interval.Duration())
	}
	return now.Add(-min(RecentTurns*longest, mostRecent))
}

// turnOf numbers the turns of a check since 1970.
func turnOf(def *events.Definition, at time.Time) int64 {
	return at.UnixNano() / int64(max(def.Interval.Duration(), events.MinInterval))
}

// bySeverity maps the numbers in turns to statuses; 0 means that there is no result.
var bySeverity = [...]events.Status{"", events.OK, events.Warning, events.Unknown, events.Timeout, events.Fail}

// turns has the worst result of a node in each of the latest turns of a check. Results may be added in any order, and more than once.
type turns struct {
	last  int64              // the newest turn
	worst [RecentTurns]uint8 // in bySeverity, the newest first
}

func (t *turns) add(turn int64, s events.Status) {
	if ahead := min(turn-t.last, RecentTurns); ahead > 0 {
		copy(t.worst[ahead:], t.worst[:])
		clear(t.worst[:ahead])
		t.last = turn
	}
	if back := t.last - turn; back < RecentTurns {
		t.worst[back] = max(t.worst[back], uint8(severity[s])) //nolint:gosec // it is an index of bySeverity
	}
}

// at returns the result of a turn. If there is none, it returns that of the turn before, since a run may have been a little late. since
// reports whether there is a result from that turn or earlier; if not, older results may not have been read yet.
func (t *turns) at(turn int64) (s events.Status, since bool) {
	for back := max(0, t.last-turn); back < RecentTurns; back++ {
		if t.worst[back] > 0 {
			if t.last-back >= turn-1 {
				s = bySeverity[t.worst[back]]
			}
			return s, true
		}
	}
	return "", false
}

// Recent is the state of a check in each of its latest turns, the newest last. Turns without a result are pending.
type Recent []events.CheckState

// recent returns a function that returns the latest turns of a check.
func (b *Board) recent(now time.Time) func(events.Check) Recent {
	outages := map[events.Check][]*Span{}
	for _, s := range b.spans {
		if !s.Opened.IsZero() {
			outages[s.Check] = append(outages[s.Check], s)
		}
	}
	present := b.states(now)
	return func(c events.Check) Recent {
		def := b.catalog.Checks[c]
		end, length := turnOf(&def, now), int64(max(def.Interval.Duration(), events.MinInterval))
		var newest int64
		for _, s := range b.results[c] {
			if !def.Stale(now.Sub(s.at)) {
				newest = max(newest, s.turns.last)
			}
		}
		if newest > 0 { // The results of the present turn may not have arrived yet.
			end = newest
		}
		out := make(Recent, RecentTurns)
		for i := range out {
			turn := end - int64(RecentTurns-1-i)
			from, until := time.Unix(0, turn*length), time.Unix(0, (turn+1)*length)
			down := slices.ContainsFunc(outages[c], func(s *Span) bool {
				return s.Opened.Before(until) && (s.Closed.IsZero() || turn < end && s.Closed.After(from)) // The last mark shows the present state.
			})
			out[i] = b.stateAt(c, &def, turn, down)
		}
		if last := &out[RecentTurns-1]; *last == events.StateBlind { // Or other nodes haven't run a new check yet.
			*last = present(c)
		}
		return out
	}
}

// stateAt returns the state of a check in a turn.
func (b *Board) stateAt(c events.Check, def *events.Definition, turn int64, down bool) events.CheckState {
	var latest []events.Status
	var able []string // sites
	whole := true
	for i := range b.results[c] {
		s := &b.results[c][i]
		status, since := s.turns.at(turn)
		whole = whole && since
		if status == "" {
			continue
		}
		latest = append(latest, status)
		if site := cmp.Or(b.nodes[s.node].Site, s.node); status.Vote() != events.None && !slices.Contains(able, site) {
			able = append(able, site)
		}
	}
	blind := len(latest) > 0 && len(able) < def.Agree && (whole || len(able) == 0)
	return events.StateOf(down, blind, latest)
}

// Steady reports whether the check was OK all the time.
func (r Recent) Steady() bool {
	return !slices.ContainsFunc(r, func(s events.CheckState) bool { return s != events.StateOK })
}

// String counts the states, the worst first: "2 down, 18 ok".
func (r Recent) String() string {
	var parts []string
	for _, state := range events.CheckStates {
		n := 0
		for _, s := range r {
			if s == state {
				n++
			}
		}
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, stateNames[state]))
		}
	}
	return strings.Join(parts, ", ")
}

var stateNames = map[events.CheckState]string{
	events.StateDown: "DOWN", events.StateBlind: "blind", events.StateSuspected: "suspected", events.StatePending: "without a result",
	events.StateWarning: "warning", events.StateOK: "OK",
}

// Marks has all marks of one state in a strip.
type Marks struct {
	State events.CheckState
	Path  string // for SVG; a mark is 3 wide and at most 12 high, and the next one begins 4 further on
}

// outlines has the shapes of the marks, which differ so that nobody needs to see the colours. A worse state is higher, a suspected one
// is thin, and a blind one is hollow.
var outlines = map[events.CheckState]string{
	events.StateOK: "7h3v5h-3z", events.StateWarning: "12l1.5-9 1.5 9z", events.StateDown: "0h3v12h-3z", events.StateSuspected: "0h1v12h-1z",
	events.StateBlind: "3h3v9h-3zm1 1v7h1v-7z", events.StatePending: "11h1v1h-1z",
}

// Marks draws the strip.
func (r Recent) Marks() []Marks {
	var all []Marks
	for _, state := range events.CheckStates {
		var path strings.Builder
		for i, s := range r {
			if s == state {
				fmt.Fprintf(&path, "M%d %s", 4*i, outlines[state])
			}
		}
		if path.Len() > 0 {
			all = append(all, Marks{state, path.String()})
		}
	}
	return all
}
