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
// fills it again. So the members compare where their copies begin. Only releases up to 0.4 set one, but their damage stays
// until somebody runs dmonitor nodes repair.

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

// longestCopy returns the member whose copy begins earliest; "" if there is none. A member
// whose clock is behind keeps what should have expired, so its copy counts only if most members have that time. A copy that has diverged, or
// ends before mine, can't stand in for mine.
func longestCopy(stream string, mine embed.Position, reports []memberReport) (holder string, longest embed.Position) {
	wrongHere := outvoted(len(reports), reports) != 0
	for _, r := range reports {
		p := positionsOf(r.Name, reports)[stream]
		behind := r.offset > clockSlack && !wrongHere
		standsIn := p.Last >= mine.Last && !slices.Contains(r.Diverged, stream)
		if p.Msgs == 0 || !settled(p) || behind || !standsIn {
			continue
		}
		if holder == "" || p.First < longest.First {
			holder, longest = r.Name, p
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

// shortenedProblem returns the problem of a node whose copies of these streams have lost their beginning.
func shortenedProblem(me string, streams []string) *events.Problem {
	return new(problem.New(problem.HistoryShortened, events.Problem{
		Subject: me, Cause: strings.Join(streams, ", "),
		Text: fmt.Sprintf("this node's copy of the history has lost its beginning (%s), so other nodes answer in its place; "+
			"that happened if 0.4 or earlier started with a clock that was far ahead", strings.Join(streams, ", ")),
		Remedy: "with all nodes up, run: dmonitor nodes repair " + me,
	}))
}
