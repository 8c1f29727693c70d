package admit

import (
	"cmp"
	"time"
)

// pace is how a check's latest run went, which predicts the next one.
type pace int

const (
	fresh      pace = iota // no run on this node yet
	quick                  // it took less than quickRun
	slow                   // it took longer, and ended in time
	overdue                // it takes longer than expected, and hasn't ended yet
	hanging                // it took about all of its timeout, and wasn't up
	confirming             // not a check's pace: the line has confirmations
)

// quickRun is the longest run that counts as quick. Most plugins take milliseconds, and a ping 0.4 s.
const quickRun = time.Second

// weight is how many slots a line gets for each one of its owner's hanging checks.
func (p pace) weight() int {
	return [...]int{fresh: 8, quick: 16, slow: 4, overdue: 2, hanging: 1, confirming: 16}[p]
}

// expectsEnd reports whether such a run becomes overdue.
func (p pace) expectsEnd() bool { return p <= slow }

// bySlots orders lines: the first gets the next slot. Between two programs, the slots of included plugins don't count.
func bySlots(a, b *line) int { return pool{ofPrograms: a.isCapped() && b.isCapped()}.order(a, b) }

func (p pool) order(a, b *line) int {
	if a.ofOwner != b.ofOwner {
		return cmp.Or(cmp.Compare(p.held(a.ofOwner), p.held(b.ofOwner)), cmp.Compare(a.ofOwner.turn, b.ofOwner.turn))
	}
	weighted := cmp.Compare(p.held(&a.share)*b.pace.weight(), p.held(&b.share)*a.pace.weight())
	return cmp.Or(weighted, confirmationsFirst(a, b), cmp.Compare(a.turn, b.turn))
}

func confirmationsFirst(a, b *line) int { return cmp.Compare(b.pace/confirming, a.pace/confirming) }

// stopPatience is how long one stopped run may take to end before another one is stopped.
const stopPatience = 100 * time.Millisecond

// hasSlot reports whether a line may take a slot of a pool now, if need be from another one. Confirmations leave half of the reserve, so
// that a quick check rarely has to stop a run.
func (q *Queue) hasSlot(p pool, l *line, now time.Time) bool {
	running, all, room := p.held(&q.all), p.size(), p.slots
	switch {
	case l.pace == confirming:
		room = all - p.reserve/2
	case l.pace == quick && all >= 4:
		room = all
	}
	if running < room {
		return true
	}
	if !q.mayClaimAny(p, l) {
		return false
	}
	return running < all || now.Sub(q.stopping) >= stopPatience && q.victimOf(p, l) != nil
}

// mayClaimAny reports whether a line has less than its share of a pool. It looks at the lines, because there may be thousands of runs.
func (q *Queue) mayClaimAny(p pool, l *line) bool {
	for _, other := range q.lines {
		if p.mayClaim(l, other) {
			return true
		}
	}
	return false
}

// mayClaim reports whether the other line would still hold no less than l if it lost a slot to l. So two lines never take
// a slot back and forth.
func (p pool) mayClaim(l, other *line) bool {
	switch {
	case p.held(&other.share) == 0:
		return false
	case other.ofOwner != l.ofOwner:
		return p.held(other.ofOwner) >= p.held(l.ofOwner)+2
	default:
		return (p.held(&other.share)-1)*l.pace.weight() >= (p.held(&l.share)+1)*other.pace.weight()
	}
}

// victimOf returns the run to stop for a line: the youngest one of whoever holds the most. Runs that will end within a second are left alone.
func (q *Queue) victimOf(p pool, l *line) (victim *Request) {
	for _, r := range q.running { // the oldest first
		inPool := !p.ofPrograms || r.need.isProgram()
		mayStop := inPool && !r.stopped && r.line.pace > quick && p.mayClaim(l, r.line)
		if mayStop && (victim == nil || p.order(r.line, victim.line) >= 0) {
			victim = r
		}
	}
	return victim
}
