package bus

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Raft assumes that no member forgets what it has stored. One that is set back to a snapshot of its disk does. Together with a member
// that was off, it is a majority that goes on from an old state. The third member then keeps messages that the others don't have,
// under sequences that they use again, and the server calls its copy current. So the members compare their copies.

type positions = map[string]embed.Position

// aheadFor is how long a copy must be ahead of its idle leader. In a healthy cluster a copy is ahead only because the reports are
// of different moments. So the second look would be enough, however soon it came.
const aheadFor = 2 * time.Second

// divergence is what a member has found out about its own copies.
type divergence struct {
	ahead map[string]lead // by stream
	found map[string]bool // the streams whose copies have diverged
}

// A lead is a copy's being ahead of its leader.
type lead struct {
	leader embed.Position
	since  time.Time
}

// see compares the copies of the member called me with the others. It reports whether another look is needed soon. What it finds
// stays until the copy is the same as most others: a copy that has diverged also takes new messages, and looks like one that lags.
func (d *divergence) see(me string, reports []memberReport, now time.Time) (again bool) {
	if d.found == nil {
		d.found = map[string]bool{}
	}
	before := d.ahead
	d.ahead = map[string]lead{}
	for stream, mine := range positionsOf(me, reports) {
		leader, led := positionsOf(mine.Leader, reports)[stream]
		switch same, other := alike(stream, mine, reports, now); {
		case other > 0 && other >= same:
			d.found[stream] = true
		case same > 1:
			delete(d.found, stream)
		}
		switch {
		case mine.Leader == "":
			again = true
		case led && leader.Leader == mine.Leader && leader.Idle && mine.Last > leader.Last:
			l, ok := before[stream]
			if !ok || l.leader != leader {
				l = lead{leader, now}
			}
			d.ahead[stream], again = l, true
			if now.Sub(l.since) >= aheadFor {
				d.found[stream] = true
			}
		}
	}
	return again
}

// positionsOf returns the copies of a member. It returns none if its disk fails.
func positionsOf(name string, reports []memberReport) positions {
	if i := slices.IndexFunc(reports, named(name)); i >= 0 && !reports[i].diskFails() {
		return reports[i].Positions
	}
	return nil
}

// alike counts the copies with the same range of sequences as mine: those with the same content, mine included, and the others. The
// size and the last time stand for the content. If messages were removed in between, the size proves nothing, since each copy
// expires messages by its own clock.
func alike(stream string, mine embed.Position, reports []memberReport, now time.Time) (same, other int) {
	for _, r := range reports {
		switch p, ok := positionsOf(r.Name, reports)[stream]; {
		case !ok || p.First != mine.First || p.Last != mine.Last || p.Msgs != mine.Msgs:
		case p.Msgs == 0 || p.Bytes == mine.Bytes && p.Stored == mine.Stored:
			same++
		case intact(p) || endsDiffer(stream, mine, p, now):
			other++
		}
	}
	return same, other
}

// lastStays is how long the last message of one of steadyLogs stays at least. Alerts are the first to be removed.
const lastStays = time.Hour

// steadyLogs are the streams whose last message isn't deleted, and doesn't expire, while it is new.
var steadyLogs = []string{
	events.StreamAudit, events.StreamBeats, events.StreamDeliveries, events.StreamOutages, events.StreamRemarks, events.StreamTroubles,
}

// endsDiffer reports whether two copies certainly have different messages under their last sequence. A copy that was filled after the last
// message was removed has the time of an earlier one. So different times count only while that message must still be there.
func endsDiffer(stream string, a, b embed.Position, now time.Time) bool {
	age := now.Sub(time.Unix(0, max(a.Stored, b.Stored)))
	stillThere := slices.Contains(steadyLogs, stream) && age > -clockSlack && age < lastStays-clockSlack
	return stillThere && a.Stored != b.Stored
}

// intact reports whether a copy has every message from its first to its last.
func intact(p embed.Position) bool { return p.Msgs > 0 && p.Msgs == p.Last-p.First+1 }

// streams returns the streams whose copies have diverged, sorted.
func (d *divergence) streams() []string { return slices.Sorted(maps.Keys(d.found)) }

// divergedProblem returns the problem of a node whose copies of these streams have diverged; nil if there are none.
func divergedProblem(me string, streams []string) *events.Problem {
	if len(streams) == 0 {
		return nil
	}
	return new(problem.New(problem.HistoryDiverged, events.Problem{
		Subject: me, Cause: strings.Join(streams, ", "),
		Urgent: true,
		Text: fmt.Sprintf("this node's copy of the history differs from that of the others (%s), so outages and notifications can get lost; "+
			"that happens when a node is set back to an old snapshot of its disk", strings.Join(streams, ", ")),
		Remedy: "with all nodes up, run: dmonitor nodes repair " + me,
	}))
}
