package board

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/standing"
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
		end, length := b.lastTurn(&def, now), int64(max(def.Interval.Duration(), events.MinInterval))
		out, latest := make(Recent, RecentTurns), b.appendLatest(nil, c, now)
		for i := range out {
			turn := end - int64(RecentTurns-1-i)
			from, until := time.Unix(0, turn*length), time.Unix(0, (turn+1)*length)
			down := slices.ContainsFunc(outages[c], func(s *Span) bool {
				return s.Opened.Before(until) && (s.Closed.IsZero() || turn < end && s.Closed.After(from)) // The last mark shows the present state.
			})
			out[i] = b.stateAt(&def, latest, turn, down)
		}
		if last := &out[RecentTurns-1]; *last == events.StateBlind { // Or other nodes haven't run a new check yet.
			*last = present(c)
		}
		return out
	}
}

// lastTurn returns the newest turn of a check that is shown. The results of the present turn may not have arrived yet.
func (b *Board) lastTurn(def *events.Definition, now time.Time) int64 {
	var newest int64
	for _, s := range b.results[def.Check] {
		if !def.Stale(now.Sub(s.at)) {
			newest = max(newest, s.turns.last)
		}
	}
	return cmp.Or(newest, turnOf(def, now))
}

// stateAt returns the state of a check in a turn. The nodes that have a result in it were up, and had the plugin.
func (b *Board) stateAt(def *events.Definition, latest []standing.Result, turn int64, down bool) events.CheckState {
	then := events.Definition{Plugin: def.Plugin, Agree: def.Agree, Fallback: def.Fallback}
	f := standing.Facts{Def: &then, Latest: slices.Clone(latest), Open: down}
	results := b.results[def.Check]
	for i := range results {
		status, since := results[i].turns.at(turn)
		r := &f.Latest[i]
		*r = standing.Result{Node: r.Node, Site: r.Site, Status: status, Reach: r.Reach}
		r.Reach.Silent = r.Reach.Silent && status.Vote() == events.Down
		if status != "" {
			f.Up = append(f.Up, events.Presence{Node: r.Node, Site: r.Site, Plugins: []string{def.Plugin}})
		}
		if !since { // Older results of that node may not have been read yet.
			then.Agree = 1
		}
	}
	return standing.Judge(&f, events.Judgement{}).State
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
		switch {
		case n > 0 && state == events.StatePending:
			parts = append(parts, fmt.Sprintf("%d without a result", n))
		case n > 0:
			parts = append(parts, fmt.Sprintf("%d %s", n, state.Word()))
		}
	}
	return strings.Join(parts, ", ")
}
