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

// While a log has a MaxAge, a member that boots with a fast clock expires its own copy. The server still calls that copy current, and never
// fills it again. So the members compare where their copies begin. This file decides, and shortened_repair.go acts.

// agingLogs are the streams that older versions gave a MaxAge. The copies of other streams may begin at different messages for a while.
var agingLogs = []string{
	events.StreamAudit, events.StreamBeats, events.StreamDeliveries, events.StreamHistory, events.StreamOutages, events.StreamRemarks,
	events.StreamTroubles,
}

// shorterFor is how long a copy must begin later than another one. Copies remove a message at slightly different moments.
const shorterFor = 2 * time.Second

// shortening is what a member has found out about the beginnings of its own copies.
type shortening struct {
	suspected map[string]suspicion // by stream
	found     map[string]string    // the streams whose copies have lost their beginning, each with a member that has it
}

// A suspicion is that another copy begins earlier.
type suspicion struct {
	first uint64 // of the other copy
	since time.Time
}

// see compares the copies of the member called me with the others. It reports whether another look is needed soon. What it finds stays while
// the member with the longer copy is away.
func (s *shortening) see(me string, reports []memberReport, now time.Time) (again bool) {
	if s.found == nil {
		s.found = map[string]string{}
	}
	before := s.suspected
	s.suspected = map[string]suspicion{}
	for _, stream := range agingLogs {
		mine, have := positionsOf(me, reports)[stream]
		if !have {
			continue
		}
		if outdated(me, s.found[stream], stream, reports) {
			delete(s.found, stream)
		}
		holder, longest := longestCopy(stream, mine, reports)
		if holder == "" || !shorter(mine, longest) {
			continue
		}
		since := now
		if before[stream].first == longest.First {
			since = before[stream].since
		}
		s.suspected[stream] = suspicion{longest.First, since}
		if now.Sub(since) >= shorterFor {
			s.found[stream] = holder
		}
	}
	return len(s.suspected) > 0
}

// outdated reports whether it is known that holder no longer has a beginning for the member called me.
func outdated(me, holder, stream string, reports []memberReport) bool {
	members, complete := reports[slices.IndexFunc(reports, named(me))].members()
	removed := complete && !slices.Contains(members, holder)
	diverged := slices.ContainsFunc(reports, func(r memberReport) bool { return r.Name == holder && slices.Contains(r.Diverged, stream) })
	theirs, up := positionsOf(holder, reports)[stream]
	noLonger := up && !shorter(positionsOf(me, reports)[stream], theirs)
	return removed || diverged || noLonger
}

// shorter reports whether a copy begins later than another one, and lacks more messages.
func shorter(p, other embed.Position) bool {
	return p.First > other.First && p.Last-p.Msgs > other.Last-other.Msgs
}

// settled reports whether a copy follows a leader, and has applied all that it knows of.
func settled(p embed.Position) bool { return p.Leader != "" && p.Idle }

// longestCopy returns the member whose copy begins earliest; "" if there is none. Among equals it prefers the newest format. A member
// whose clock is behind keeps what should have expired, so its copy counts only if most members have that time. A copy that has diverged, or
// ends before mine, can't stand in for mine.
func longestCopy(stream string, mine embed.Position, reports []memberReport) (holder string, longest embed.Position) {
	wrongHere, format := outvoted(len(reports), reports) != 0, 0
	for _, r := range reports {
		p := positionsOf(r.Name, reports)[stream]
		behind := r.offset > clockSlack && !wrongHere
		standsIn := p.Last >= mine.Last && !slices.Contains(r.Diverged, stream)
		if p.Msgs == 0 || !settled(p) || behind || !standsIn {
			continue
		}
		if holder == "" || p.First < longest.First || p.First == longest.First && r.Format > format {
			holder, longest, format = r.Name, p, r.Format
		}
	}
	return holder, longest
}

// streams returns the streams whose copies have lost their beginning, sorted.
func (s *shortening) streams() []string { return slices.Sorted(maps.Keys(s.found)) }

// isShort reports whether a member's copy of a stream begins later than another one.
func isShort(name, stream string, reports []memberReport) bool {
	its := positionsOf(name, reports)[stream]
	holder, longest := longestCopy(stream, its, reports)
	return holder != "" && shorter(its, longest)
}

// hasShortCopy reports whether that holds for any stream.
func hasShortCopy(name string, reports []memberReport) bool {
	return slices.ContainsFunc(agingLogs, func(stream string) bool { return isShort(name, stream, reports) })
}

// keepsBeginnings returns nil if the member called me would get the longest copy of each log back after discarding its own.
func keepsBeginnings(me string, reports []memberReport) error {
	others := slices.DeleteFunc(slices.Clone(reports), named(me))
	for _, stream := range agingLogs {
		mine, have := positionsOf(me, reports)[stream]
		if !have || mine.Msgs == 0 && !isShort(me, stream, reports) {
			continue
		}
		holder, longest := longestCopy(stream, mine, others)
		if holder == "" || shorter(longest, mine) {
			return fmt.Errorf("no other node has the beginning of %s", stream)
		}
		if shorter(positionsOf(mine.Leader, reports)[stream], longest) { // A new copy comes from the leader.
			return fmt.Errorf("%s leads %s, and lacks its beginning; try again in a moment", mine.Leader, stream)
		}
	}
	return nil
}

// mayRepairItself returns nil if the member called me may discard its copies without being asked. That needs more than mayRepair: the
// others must be a majority that has everything, and only one member may go at a time.
func mayRepairItself(me string, reports []memberReport) error {
	if err := mayRepair(me, reports); err != nil {
		return err
	}
	members, _ := agreed(me, reports)
	if len(members) < 3 {
		return fmt.Errorf("with two nodes, that stops the history for a moment; run: dmonitor nodes repair %s", me)
	}
	for _, r := range members {
		goesFirst := r.Name < me && r.Format >= agelessFormat && hasShortCopy(r.Name, reports)
		switch {
		case r.offset.Abs() > clockSlack: // Beside an older member, the new copy would expire, too.
			return fmt.Errorf("the clocks of %s and %s must agree first", me, r.Name)
		case len(r.Diverged) > 0:
			return fmt.Errorf("%s must be repaired by hand first", r.Name)
		case goesFirst:
			return fmt.Errorf("%s is repaired first", r.Name)
		}
	}
	for stream, mine := range positionsOf(me, reports) {
		if upToDate(stream, mine, members) < replicasFor(len(members)) {
			return fmt.Errorf("all copies of %s must be up to date first", stream)
		}
	}
	return nil
}

// upToDate counts the copies of a stream that lack nothing at their end, compared with mine. Streams other than the logs may be too busy to say.
func upToDate(stream string, mine embed.Position, reports []memberReport) (copies int) {
	for _, r := range reports {
		p := positionsOf(r.Name, reports)[stream]
		lags := p.Last < mine.Last && (p.Last == 0 || slices.Contains(agingLogs, stream))
		if settled(p) && !lags {
			copies++
		}
	}
	return copies
}

// shortenedProblem returns the problem of a node whose copies of these streams have lost their beginning; nil if there are none. obstacle is
// why it doesn't repair them now.
func shortenedProblem(streams []string, obstacle error) *events.Problem {
	if len(streams) == 0 {
		return nil
	}
	remedy := "none: the node restarts now, and gets a new copy from the others"
	if obstacle != nil {
		remedy = "the node gets a new copy by itself when that is safe: " + obstacle.Error()
	}
	return new(problem.New(problem.HistoryShortened, events.Problem{
		Cause:  problem.Facts(streams, obstacle),
		Remedy: remedy,
		Text: fmt.Sprintf("this node's copy of the history has lost its beginning (%s), so other nodes answer in its place; "+
			"that happens after a start with a clock that was far ahead", strings.Join(streams, ", ")),
	}))
}
