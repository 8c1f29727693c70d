package round

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A proposal that could not be written is retried after one second, then two, then four, up to maxRetry. So when the majority is
// back, everything is committed soon, even if nobody noticed its return (see Retry). A decision that waits for longer than
// events.UncommittedAfter is published as uncommitted, again every publishEvery, for mailers that join late.
const (
	firstRetry   = time.Second
	maxRetry     = 8 * time.Second
	publishEvery = 5 * time.Second
)

// usualAttempt is how long a write takes to fail. One that took longer has waited behind others that the log stored, and that time
// doesn't count as failing.
const usualAttempt = 5 * time.Second

// proposal is an event that is decided and not committed yet. It exists until an event of the check is committed.
type proposal struct {
	outage    *events.Outage
	undated   *events.Outage // the same by the machine's clock; nil: it was decided before a restart
	since     time.Time      // when it was decided
	tries     int
	failing   time.Time // since when its attempts fail; zero: none has
	writing   bool      // the caller is writing it, or has it in its Backlog
	retry     time.Time
	publishAt time.Time // when to publish it as uncommitted next
	published int
	cancelled bool // no retry: the check was added again while its removal was being written
}

func (s *State) open(c *check, now time.Time) {
	s.rounds.Opened++
	r := c.round
	s.decide(c, &events.Outage{
		Event: events.Opened, Outage: events.OutageID(c.Check, r.id), Time: now, Opened: now,
		Reason: whyOpened(r),
	}, now)
}

func (s *State) close(c *check, now time.Time) {
	s.rounds.Closed++
	o := &events.Outage{
		Event: events.Closed, Outage: c.outage.Outage, Time: now, Opened: c.outage.Opened,
		Reason: whyClosed(s, c, now),
	}
	o.Gap = c.gap(s.slept)
	if o.Gap != nil {
		o.Reason = whyDelayed(o.Gap) + "; " + o.Reason
	}
	s.decide(c, o, now)
}

// decide completes the event with the votes of the round, and proposes it.
func (s *State) decide(c *check, o *events.Outage, now time.Time) {
	r := c.round
	r.decided = true
	o.ID, o.Check, o.Round = events.EventID(o.Outage, o.Event), c.Check, r.id
	o.Agree, o.Able, o.Votes = r.def.Agree, s.countAble(c, r), r.allVotes()
	o.By, o.Note = s.by, r.def.Note
	o.Alone = leavesOutProbers(r.def)
	if o.Alone {
		o.Reason += "; " + whyAlone
	}
	if o.Event == events.Closed {
		o.Votes = c.withoutOutsiders(o.Votes)
	}
	o.Reason = events.CleanText(o.Reason, events.MaxReason)
	if o.Event == events.Opened && s.locate != nil {
		o.Where = s.locate(o)
	}
	c.pending = &proposal{undated: o, since: now, publishAt: now.Add(events.UncommittedAfter)}
	s.propose(c)
	s.schedule(c)
}

// countAble counts the sites that can run the check. Those that voted in the round could, even if they seem to be down.
func (s *State) countAble(c *check, r *round) int {
	if leavesOutProbers(r.def) {
		return 1
	}
	sites := map[string]bool{}
	for _, site := range s.judgement(c).Able {
		sites[site] = true
	}
	for _, v := range r.votes {
		if v.Vote != events.None {
			sites[v.Site] = true
		}
	}
	return len(sites)
}

// propose has the caller write the pending event.
func (s *State) propose(c *check) {
	p := c.pending
	s.date(p)
	p.tries++
	p.writing = true
	kinds := map[events.Event]Kind{events.Opened: ProposeOpened, events.Closed: ProposeClosed, events.Removed: ProposeRemoved}
	s.emit(Decision{
		Kind: kinds[p.outage.Event], Check: c.Check, Round: p.outage.Round, Reason: p.outage.Reason, Votes: p.outage.Votes,
		Outage: p.outage, Last: c.seq, Try: p.tries,
	})
}

// failed plans the next attempt. The decision stays valid, even if all sites report the opposite by then.
func (s *State) failed(in ProposalFailed, now time.Time) {
	c := s.checks[in.Check]
	if c == nil || c.pending == nil || c.pending.outage.ID != in.ID || !c.pending.writing {
		return
	}
	if p := c.pending; p.cancelled || p.removes() == (c.def != nil) && p.published == 0 {
		c.pending, c.round = nil, nil
		s.dropUnused(c)
		s.schedule(c)
		return
	}
	p := c.pending
	p.writing = false
	p.failing = cmp.Or(p.failing, moment.Later(p.since.Add(in.Waited), now.Add(-usualAttempt)))
	p.retry = now.Add(moment.Doubled(firstRetry, p.tries-1, maxRetry))
	s.schedule(c)
}

// proposeAgain proposes all events at once that wait for their next attempt.
func (s *State) proposeAgain() {
	for _, c := range s.sorted() {
		if c.pending != nil && !c.pending.writing {
			s.propose(c)
			s.schedule(c)
		}
	}
}

// publishUncommitted has the pending event published as uncommitted, if at least two nodes voted, one site may decide alone, or there
// is no other member.
func (s *State) publishUncommitted(c *check, now time.Time) {
	p := c.pending
	if until := s.slowUntil(p); now.Before(until) {
		p.publishAt = until
		return
	}
	p.publishAt = now.Add(publishEvery)
	s.date(p)
	o := p.outage
	if voters(o.Votes) < 2 { // Otherwise the votes are complete. Later ones would make an outage of votes from different moments.
		o = c.withLaterVotes(s.clock)
	}
	if voters(o.Votes) < min(2, o.Agree) && !s.alone {
		return
	}
	p.published++
	s.emit(Decision{
		Kind: Uncommitted, Check: c.Check, Round: o.Round, Reason: o.Reason, Votes: o.Votes,
		Outage: o, Since: p.since, Try: p.published,
	})
}

// slowUntil returns until when a proposal counts as merely waiting behind others: the log accepts those, and it hasn't kept refusing this one.
// Mailers follow an event that was published once, so that goes on until it is committed.
func (s *State) slowUntil(p *proposal) time.Time {
	if p.published > 0 || s.stored.IsZero() {
		return time.Time{}
	}
	return moment.Sooner(s.stored, p.failing).Add(events.UncommittedAfter)
}

// withLaterVotes returns the pending event with the votes that have arrived since it was decided: one site's UP vote can close an
// outage, and the others vote later. If the event would no longer be valid with them, it returns the event as it was decided.
func (c *check) withLaterVotes(clock moment.Correction) *events.Outage {
	o := *c.pending.outage
	o.Votes = nil
	for _, v := range c.round.allVotes() {
		v.Time = clock.Of(v.Time)
		i, ok := slices.BinarySearchFunc(c.pending.outage.Votes, v.Node, compareVote)
		if ok && c.pending.outage.Votes[i].Status != "" {
			v = c.pending.outage.Votes[i]
		}
		o.Votes = append(o.Votes, v)
	}
	if o.Validate() != nil {
		return c.pending.outage
	}
	return &o
}

// voters counts the nodes that voted UP or DOWN.
func voters(votes []events.NodeVote) int {
	n := 0
	for _, v := range votes {
		if v.Vote != events.None {
			n++
		}
	}
	return n
}

// committed follows an event of the log.
func (s *State) committed(o *events.Outage, seq uint64, now time.Time) {
	c := s.entry(o.Check)
	if seq <= c.seq {
		return
	}
	c.seq = seq
	if c.last == o.ID {
		return // The latest event is of a newer version. This is still the last one that this version can read.
	}
	newer := c.pending.follows(o)
	if c.pending != nil && !newer {
		s.stored = now
	}
	var ended *Ended
	// Before a restart, this node may have decided the same in another round.
	if s.own(c, o) && o.Event != events.Removed && o.Time.Sub(c.pending.outage.Time).Abs() < time.Millisecond {
		ended = c.endedByEvent(o)
	}
	switch o.Event {
	case events.Opened:
		s.adoptOpened(c, o, now)
	case events.Closed, events.Removed:
		c.ended = append(c.ended[max(len(c.ended)+1-maxEnded, 0):], o.Outage)
		s.adoptClosed(c, o, now)
	default:
		return // It is of a newer version, and only changes the sequence.
	}
	c.last = o.ID
	if !newer {
		s.countOvertaken(c)
		c.round, c.pending = nil, nil
	}
	s.emit(Decision{Kind: Adopted, Check: c.Check, Round: o.Round, Reason: o.Reason, Votes: o.Votes, Outage: o, Ended: ended})
	s.dropUnused(c)
	if o.Event == events.Opened { // Other arbiters have the check. This one may have been frozen while it was added again.
		c.missing = time.Time{}
	}
	s.markMissing(c, now)
	s.schedule(c)
}

// countOvertaken counts a round that ends undecided because of an event in the log.
func (s *State) countOvertaken(c *check) {
	if c.round != nil && !c.round.decided {
		s.rounds.Overtaken++
	}
}

// follows reports whether a proposal is newer than an event of the log: an outage that was opened after the last one was closed.
// That happens if this arbiter couldn't read the log before it decided. People may have been notified since, so an older event
// must not replace the proposal.
func (p *proposal) follows(o *events.Outage) bool {
	return p != nil && p.outage.Event == events.Opened && o.Event.Ends() &&
		o.Outage != p.outage.Outage && o.Time.Before(p.outage.Time)
}

// own reports whether this arbiter proposed the event. Then it already has all votes in it.
func (s *State) own(c *check, o *events.Outage) bool {
	return c.pending != nil && c.pending.outage.ID == o.ID && o.By == s.by
}

func (s *State) adoptClosed(c *check, o *events.Outage, now time.Time) {
	c.outage, c.closed = nil, o.Time
	for _, w := range c.results {
		w.sinceOpened = false
		w.resetQuiet()
	}
	for _, v := range o.Votes {
		if v.Vote != events.None && !s.own(c, o) {
			w := s.result(c, v.Node, v.Site, now)
			w.await(v, now)
			w.reach.Reached = w.reach.Reached || v.Vote == events.Up
		}
	}
}

// adoptOpened stores the votes of the round that opened the outage, whichever arbiter's it was, and those of an own current
// round. They are the first votes since the outage began.
func (s *State) adoptOpened(c *check, o *events.Outage, now time.Time) {
	c.outage = o
	for _, w := range c.results {
		w.sinceOpened = false
		w.resetQuiet()
		if c.round != nil && !c.round.closing {
			v, ok := c.round.vote(w.node)
			w.sinceOpened = ok && v.Vote != events.None
		}
	}
	for _, v := range o.Votes {
		if v.Vote == events.None {
			continue
		}
		w := s.result(c, v.Node, v.Site, now)
		w.sinceOpened = true
		if !s.own(c, o) {
			w.await(v, now)
			s.adoptVote(c, w, v)
		}
	}
	if c.def != nil {
		s.updateBlind(c, now) // A node whose latest result was UNKNOWN may have voted since.
	}
}
