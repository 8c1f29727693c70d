package round

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/standing"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// maxOutput is how much of a plugin's output is stored per node and check outside of rounds, in bytes. 2,000 checks on 3
	// nodes need 3 MB at most.
	maxOutput = 512
	// maxIDs is how many results per node and check are recognised if they arrive a second time.
	maxIDs = 8
)

// lastResult is the latest result of a check from one node, with its latest vote.
type lastResult struct {
	node, site string
	id         string // of the last result
	status     events.Status
	output     string
	elapsed    events.Millis
	measured   measured
	arrived    time.Time // when the result arrived, by this arbiter's clock
	live       bool      // it arrived since this arbiter started
	awaitsBeat bool      // see events.Result
	passedJob  bool      // it is up, and no answer to a confirmation

	vote        events.Vote // the last that was up or down; empty: none so far
	voted       time.Time   // when that arrived
	sinceOpened bool        // the vote is from the round that opened the outage, or later
	reach       standing.Reach

	misses     int       // rounds in a row that this node started with this vote and that were dismissed
	quietUntil time.Time // until then the vote alone starts no round

	ids    [maxIDs]uint64 // hashes of the ids of the last live results
	nextID uint8          // place in ids to overwrite next

	awaited      uint64    // hash of the id of a result that has decided an event and has not arrived here yet; 0: none
	awaitedUntil time.Time // how long to wait for it
}

// result returns the latest result of a node, and adds an empty one for a new node. It then also drops nodes that are down and
// have sent no result for a long time, so that changing names don't fill the memory.
func (s *State) result(c *check, node, site string, now time.Time) *lastResult {
	i, ok := c.find(node)
	if ok {
		return c.results[i]
	}
	hasSilence := c.hasSilence()
	c.results = slices.DeleteFunc(c.results, func(w *lastResult) bool {
		longGone := s.nodes[w.node] == nil && now.Sub(w.arrived) > ForgetAfter && c.forgotten(w, now)
		overrules := hasSilence && w.reach.Reached
		return longGone && !overrules
	})
	i, _ = c.find(node)
	w := &lastResult{node: node, site: site}
	c.results = slices.Insert(c.results, i, w)
	return w
}

func (c *check) find(node string) (int, bool) {
	return slices.BinarySearchFunc(c.results, node, func(w *lastResult, node string) int { return strings.Compare(w.node, node) })
}

// isNew reports whether the result with this id is new, and remembers it. Hashes collide once in 2^62 results; then one result is
// ignored, and the next one counts.
func (w *lastResult) isNew(id string) bool {
	h := hash(id)
	for _, old := range w.ids {
		if old == h {
			return false
		}
	}
	w.ids[w.nextID%maxIDs] = h
	w.nextID++
	return true
}

// knows reports whether the result has arrived before.
func (w *lastResult) knows(id string) bool { return slices.Contains(w.ids[:], hash(id)) }

// hash is FNV-1a, never 0.
func hash(s string) uint64 {
	h := uint64(14695981039346656037)
	for i := range len(s) {
		h = (h ^ uint64(s[i])) * 1099511628211
	}
	return max(h, 1)
}

// update stores a result that arrived now. open is true while the check is down.
func (w *lastResult) update(r *events.Result, now time.Time, open bool) {
	w.set(r, now)
	w.live = true
	vote := r.Status.Vote()
	w.passedJob = vote == events.Up && r.Confirms == ""
	if vote == events.None {
		return
	}
	if vote != w.vote {
		w.resetQuiet()
	}
	w.vote, w.voted, w.sinceOpened = vote, now, open
}

// updateFromHistory stores a result that arrived before this arbiter started. An older vote doesn't replace one from the round
// that opened the outage.
func (w *lastResult) updateFromHistory(r *events.Result, at time.Time, outage *events.Outage) {
	w.set(r, at)
	vote := r.Status.Vote()
	if vote == events.None || (w.sinceOpened && at.Before(w.voted)) {
		return
	}
	w.vote, w.voted = vote, at
	w.sinceOpened = outage != nil && (w.sinceOpened || at.After(outage.Opened))
}

// await notes that a result that has not arrived here yet has decided an event. The results of a node arrive in order. So those
// that arrive from this node before the awaited one are older than the event. For a node without any result since this arbiter
// started, the awaited one may have arrived before the start, so there is nothing to wait for.
func (w *lastResult) await(v events.NodeVote, now time.Time) {
	if w.live && !w.knows(v.Result) {
		w.awaited, w.awaitedUntil = hash(v.Result), now.Add(Grace)
	}
}

// overtaken reports whether a result that arrives now is older than the one that decided the last event (before), or is that one
// (itself).
func (w *lastResult) overtaken(id string, now time.Time) (before, itself bool) {
	if w.awaited == 0 {
		return false, false
	}
	itself = hash(id) == w.awaited
	if itself || now.After(w.awaitedUntil) { // By then, it must have been lost.
		w.awaited = 0
		return false, itself
	}
	return true, false
}

// adoptVote stores a vote from the round that opened an outage. If this arbiter got that result itself, it does nothing, because
// the node may have sent a newer one since.
func (s *State) adoptVote(c *check, w *lastResult, v events.NodeVote) {
	if w.knows(v.Result) {
		return
	}
	if !w.live && w.arrived.After(v.Time) {
		w.sinceOpened = true // History that is newer than the vote.
		return
	}
	w.site, w.id, w.status, w.output, w.elapsed, w.arrived = v.Site, v.Result, v.Status, shortOutput(v.Output), v.Elapsed, v.Time
	w.measured.set(v.Vote, v.Response, v.Probe, v.Time)
	w.vote, w.voted, w.sinceOpened = v.Vote, v.Time, true
	s.noteReach(c, w, v.Status, v.Probe)
}

func (w *lastResult) set(r *events.Result, at time.Time) {
	w.site, w.id, w.status, w.output, w.elapsed, w.arrived = r.Site, r.ID, r.Status, shortOutput(r.Output), r.Elapsed, at
	w.awaitsBeat = r.AwaitsBeat
	w.measured.set(r.Status.Vote(), r.Response, r.Probe, at)
}

// undecided reports whether the node can't tell whether the check is up.
func (w *lastResult) undecided() bool { return events.Undecided(w.status, w.output) }

func (w *lastResult) resetQuiet() { w.misses, w.quietUntil = 0, time.Time{} }

// asVote returns the result as a vote, for people. It belongs to no round.
func (w *lastResult) asVote() events.NodeVote {
	return events.NodeVote{
		Node: w.node, Site: w.site, Vote: w.status.Vote(), Status: w.status, Output: w.output,
		Time: w.arrived, Elapsed: w.elapsed, Result: w.id, Response: w.measured.response.millis(), Probe: w.measured.whole(),
	}
}

// shortOutput shortens a plugin's output. It copies the rest, so that the long string can be freed.
func shortOutput(s string) string {
	if len(s) <= maxOutput {
		return s
	}
	return strings.Clone(events.CleanText(s, maxOutput))
}
