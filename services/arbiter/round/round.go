package round

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// Grace is how much longer than the check's timeout a round waits for answers: for the way to the nodes and back.
	Grace = 2 * time.Second
	// maxQuiet is the longest backoff, in intervals, of a node that no other agrees with.
	maxQuiet = 32
	// maxEnded is how many outages of a check may begin and end while a result is on its way.
	maxEnded = 16
)

// round is a vote about one check: all nodes that can run it do so at the same moment.
type round struct {
	id       string
	closing  bool // the question is whether the check has recovered
	starter  string
	def      *events.Definition // as it was when the round started
	started  time.Time
	deadline time.Time
	asked    []*node           // sorted by name
	votes    []events.NodeVote // those that have arrived, one per node, sorted by node
	sent     bool              // the nodes have been asked
	decided  bool              // the event is proposed; later votes are still recorded, as the latest state of each node
	tape     *tape             // nil: none
}

// now returns the time in a current round: its start plus the time that has really passed. So if the host's clock is set during
// the round, that neither ends the round nor changes the order of its votes, and a replay has the same result.
func (r *round) now(now time.Time) time.Time {
	if r.decided {
		return now
	}
	return r.started.Add(now.Sub(r.started))
}

// startOpeningRound handles a DOWN vote about a check that is up. It starts a round, unless no other node has agreed with this
// one lately, or it is blocked. Other nodes' DOWN votes start rounds at once, in which this node's votes count. If the latest results
// of enough sites are DOWN, this node's vote starts a round, too.
func (s *State) startOpeningRound(c *check, w *lastResult, r *events.Result, now time.Time) {
	if f := c.facts(nil); f.IsOverruled(w.node) && c.def.Sites == 0 {
		return // The insiders run the check regularly, and start a round when it fails.
	}
	// If a mailer has all nodes run a parent's check, a blocked node may answer first. Without a round, its vote would be lost.
	unasked := r.Confirms == ""
	blocked := unasked && s.isBlocked(c, w, now)
	quiet := blocked || now.Before(w.quietUntil)
	if quiet && len(s.downSites(c)) < s.inForce(c).Agree {
		return
	}
	if slices.Contains(c.ended, events.OutageID(c.Check, r.ID)) {
		return // It opened an outage that has ended. A second one would have the same id, and nobody would be notified of it.
	}
	s.startRound(c, r, false, now)
}

// isBlocked reports whether a node goes on failing after its round was dismissed, while all other sites pass their regular runs. Those sites
// will notice an outage by themselves. Asking them again would only be one more chance for a lost request to open a false outage.
func (s *State) isBlocked(c *check, w *lastResult, now time.Time) bool {
	if w.misses == 0 {
		return false
	}
	others := slices.DeleteFunc(s.judgement(c).Able, func(site string) bool { return site == w.site })
	for _, site := range others {
		if !c.passesRegularly(site, now) {
			return false
		}
	}
	return len(others) > 0
}

// passesRegularly reports whether a node of a site has lately passed a run that nobody had asked for.
func (c *check) passesRegularly(site string, now time.Time) bool {
	return slices.ContainsFunc(c.results, func(w *lastResult) bool {
		return w.site == site && w.passedJob && !c.def.Stale(now.Sub(w.arrived))
	})
}

// downSites returns the sites whose latest vote is DOWN. Nodes that can't run the check don't count.
func (s *State) downSites(c *check) []string {
	var votes []events.NodeVote
	for _, w := range c.results {
		if w.vote != "" && s.canRun(c, w.node) {
			votes = append(votes, events.NodeVote{Site: w.site, Vote: w.vote})
		}
	}
	return events.Sites(votes, events.Down)
}

// startClosingRound handles an UP vote about a check that is down. A late answer to the round that opened the outage starts no
// new round.
func (s *State) startClosingRound(c *check, w *lastResult, r *events.Result, now time.Time) {
	if r.Confirms != "" && r.Confirms == c.outage.Round {
		return
	}
	def := s.inForce(c)
	if now.Before(w.quietUntil) && len(c.possiblyDown(def, nil, now)) >= def.Agree {
		return
	}
	s.startRound(c, r, true, now)
}

// startRound starts a round with the result that caused it. If that result doesn't decide it alone, every other node that can run
// the check is asked.
func (s *State) startRound(c *check, r *events.Result, closing bool, now time.Time) {
	def := s.inForce(c)
	rd := &round{
		id: r.ID, closing: closing, starter: r.Node, def: def, started: now,
		deadline: now.Add(c.def.Timeout.Duration() + Grace), asked: s.askable(c, def, r.Node), tape: s.record(c, def, r, now),
	}
	c.round = rd
	s.rounds.Started++
	rd.record(r, now)
	s.judge(c, now)
	if c.round != rd || rd.decided {
		return
	}
	rd.sent = true
	names := make([]string, len(rd.asked))
	for i, n := range rd.asked {
		names[i] = n.name
	}
	s.emit(Decision{
		Kind: Ask, Check: c.Check, Round: rd.id, Reason: rd.whyAsk(r, names), Votes: rd.allVotes(),
		Confirmation: &events.Confirmation{ID: rd.id, Nodes: names, Trace: r.Probe.Unreached(), Owner: rd.def.Owner(), Run: rd.def.Run},
	})
	s.schedule(c)
}

// record stores a result that arrived now as its node's vote in the round. A later vote replaces an earlier one. An abstention
// doesn't replace DOWN: that the node can't run the check again doesn't change what it saw a moment ago. It does replace UP,
// because an outage must not be closed by a vote that its node no longer confirms.
func (r *round) record(res *events.Result, now time.Time) {
	v := events.NodeVote{
		Node: res.Node, Site: res.Site, Vote: res.Status.Vote(), Status: res.Status,
		Output: events.CleanText(res.Output, events.MaxVoteOutput),
		Time:   now, Elapsed: res.Elapsed, Result: res.ID, Address: res.Address(), Response: res.Response, Probe: res.Probe,
	}
	i, ok := slices.BinarySearchFunc(r.votes, v.Node, compareVote)
	switch {
	case ok && v.Vote == events.None && r.votes[i].Vote == events.Down:
	case ok:
		r.votes[i] = v
	case r.wasAsked(v.Node) || v.Node == r.starter || len(r.allVotes()) < events.MaxVotes:
		r.votes = slices.Insert(r.votes, i, v)
	}
}

// judge ends the round if enough sites agree, or if all nodes have answered without that.
func (s *State) judge(c *check, now time.Time) {
	r := c.round
	if r.decided {
		return
	}
	switch {
	case !r.closing && c.agreesOnDown(false):
		s.open(c, now)
	case r.closing && len(events.Sites(r.votes, events.Up)) > 0 && len(c.possiblyDown(r.def, r, now)) < r.def.Agree:
		s.close(c, now)
	case len(r.unanswered()) == 0:
		s.conclude(c, now)
	}
}

// conclude ends a round that gets no more answers.
func (s *State) conclude(c *check, now time.Time) {
	if !c.round.closing && c.agreesOnDown(true) {
		s.open(c, now)
	} else {
		s.dismiss(c, now)
	}
}

// dismiss ends the round without agreement. If the node that started it hasn't changed its vote, it must wait before it can start
// the next round: longer each time.
func (s *State) dismiss(c *check, now time.Time) {
	r := c.round
	s.endDismissed(c, whyDismissed(s, c, r, now), now)
	if i, ok := c.find(r.starter); ok && c.results[i].vote == r.startingVote() {
		w := c.results[i]
		w.misses++
		interval := r.def.Interval.Duration()
		w.quietUntil = r.started.Add(moment.Doubled(interval, w.misses, maxQuiet*interval))
	}
	s.schedule(c)
}

// startingVote returns the vote that starts such a round.
func (r *round) startingVote() events.Vote {
	if r.closing {
		return events.Up
	}
	return events.Down
}

func (r *round) vote(node string) (events.NodeVote, bool) {
	i, ok := slices.BinarySearchFunc(r.votes, node, compareVote)
	if !ok {
		return events.NodeVote{}, false
	}
	return r.votes[i], true
}

func (r *round) wasAsked(name string) bool {
	_, ok := slices.BinarySearchFunc(r.asked, name, func(n *node, name string) int { return compareNames(n.name, name) })
	return ok
}

// unanswered returns the nodes that were asked and have not answered.
func (r *round) unanswered() []*node {
	var out []*node
	for _, n := range r.asked {
		if _, ok := r.vote(n.name); !ok {
			out = append(out, n)
		}
	}
	return out
}

// allVotes returns the votes of the round, including empty ones for nodes that have not answered yet.
func (r *round) allVotes() []events.NodeVote {
	votes := slices.Clone(r.votes)
	if r.sent {
		for _, n := range r.unanswered() {
			votes = append(votes, events.NodeVote{Node: n.name, Site: n.site, Vote: events.None})
		}
		slices.SortFunc(votes, func(a, b events.NodeVote) int { return compareNames(a.Node, b.Node) })
	}
	return votes
}

func compareVote(v events.NodeVote, node string) int { return compareNames(v.Node, node) }

func compareNames(a, b string) int { return strings.Compare(a, b) }
