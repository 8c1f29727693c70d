package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// script is a cheap arbiter. It sees the truth, and writes it to the logs as a real one would: it tries until an event is committed, and
// publishes what it can't commit. Most stories use it for outages, and all for troubles.
type script struct {
	views    map[string]*view // by check or trouble
	lonely   time.Time        // since when there is no majority; zero: there is one
	majority *events.Trouble  // it has published that; this is on disk
}

// view is what a node knows about the events of a check or a trouble.
type view struct {
	last    outbox.Event
	pending *events.Outage
}

const (
	publishEvery  = 5 * time.Second
	majorityAfter = 45 * time.Second
)

var majorityKey = events.TroubleKey{Kind: events.TroubleMajority}

func (n *node) startScript() {
	n.views, n.lonely = map[string]*view{}, time.Time{}
	n.relearn()
	n.every(publishEvery, never, n.watchTroubles)
	n.every(30*time.Second, never, n.reread)
	for _, h := range n.w.hosts {
		if u, ok := n.announced[h.check]; ok && !n.w.real {
			n.recallScript(h, u)
		}
	}
}

// recallScript goes on with an event that was published before a restart, unless the log has a newer one.
func (n *node) recallScript(h *host, u events.Uncommitted) {
	if !n.w.log.serves(n) {
		n.later(time.Second, func() { n.recallScript(h, u) })
		return
	}
	n.relearn()
	v := n.view(h.name)
	last := v.last.Outage
	open := last != nil && last.Event == events.Opened
	if v.pending == nil && (u.Outage.Event == events.Opened && !open && (last == nil || last.Time.Before(u.Since)) ||
		u.Outage.Event == events.Closed && open && last.Outage == u.Outage.Outage) {
		n.pursue(v, u.Outage, u.Since)
	}
}

func (n *node) view(topic string) *view {
	if n.views[topic] == nil {
		n.views[topic] = new(view)
	}
	return n.views[topic]
}

// learn takes an event from the log. That replaces whatever the node was proposing.
func (n *node) learn(e outbox.Event) {
	f := factOf(e)
	v := n.view(f.topic)
	if e.Seq <= v.last.Seq {
		return
	}
	if v.pending != nil {
		delete(n.announced, v.pending.Check)
	}
	v.last, v.pending = e, nil
	if t := e.Trouble; t != nil && t.TroubleKey == majorityKey && n.majority != nil && t.Time.Add(majorityAfter).After(n.majority.Began) {
		n.majority = nil
	}
}

func (n *node) relearn() {
	if until, ok := n.anyCopy(); ok {
		for _, e := range n.w.bus.events {
			if !e.at.After(until) {
				n.learn(e.message)
			}
		}
	}
}

// look runs a check on all nodes. Those that hear each other have the same round, and so decide an event with the same id.
func (w *World) look(h *host) {
	first := w.rng.IntN(len(w.nodes))
	for i := range w.nodes {
		n := w.nodes[(first+i)%len(w.nodes)]
		if !n.works() {
			continue
		}
		v := n.view(h.name)
		open, gone := v.last.Outage != nil && v.last.Outage.Event == events.Opened, !h.removed.IsZero()
		if v.pending != nil || !gone && open == h.down || gone && (!open || w.now.Sub(h.removed) < round.RemovedAfter || !w.log.serves(n)) {
			continue
		}
		voters := slices.DeleteFunc(slices.Clone(w.nodes), func(m *node) bool { return !n.hears(m) })
		if len(voters) >= w.agree {
			n.pursue(v, n.decide(h, v.last.Outage, voters), n.clock())
		}
	}
}

// decide returns the event that follows the last one of a check.
func (n *node) decide(h *host, last *events.Outage, voters []*node) *events.Outage {
	id := fmt.Sprintf("r%d-%s", n.w.elapsed.Milliseconds(), voters[0].name)
	o := &events.Outage{
		Event: events.Opened, Outage: events.OutageID(h.check, id), Check: h.check, Time: n.clock(), Opened: n.clock(),
		Agree: n.w.agree, Able: len(voters), Round: id, Reason: "the script says so", By: n.name, Note: h.def.Note, Format: n.w.format,
	}
	status := events.Fail
	if last != nil && last.Event == events.Opened {
		o.Event, o.Outage, o.Opened, o.Time, status = events.Closed, last.Outage, last.Opened, later(o.Time, last.Opened), events.OK
	}
	if !h.removed.IsZero() {
		o.Event, o.Round, voters = events.Removed, "", nil
	}
	for _, m := range voters {
		vote := events.NodeVote{Node: m.name, Site: m.name, Vote: status.Vote(), Status: status, Time: o.Time}
		if status == events.Fail {
			vote.Probe = h.probe
		}
		o.Votes = append(o.Votes, vote)
	}
	o.ID = events.EventID(o.Outage, o.Event)
	n.w.noteDecision(o.ID)
	return o
}

// pursue proposes an event until the log has a new one, and publishes it if that takes too long.
func (n *node) pursue(v *view, o *events.Outage, since time.Time) {
	var propose, publish func()
	propose = func() {
		if v.pending != o {
			return
		}
		n.w.log.propose(n, *o, v.last.Seq, func(got outcome, _ uint64) {
			if got != unknown && v.pending == o {
				n.relearn()
			}
			n.later(time.Second, propose)
		})
	}
	publish = func() {
		if v.pending == o && o.Event != events.Removed {
			n.announce(events.Uncommitted{By: n.name, Since: since, Outage: o})
			n.later(publishEvery, publish)
		}
	}
	v.pending = o
	propose()
	n.later(events.UncommittedAfter, publish)
}

// watchTroubles reports a lost majority, and brings the log of troubles up to date.
func (n *node) watchTroubles() {
	w := n.w
	if !w.bus.troubles.serves(n) {
		n.missMajority()
		return
	}
	n.lonely = time.Time{}
	n.report(majorityKey, n.majority != nil)
	for _, t := range w.people.troubles {
		n.report(t.key, t.contains(w.now, w.now))
	}
}

func (n *node) missMajority() {
	if n.lonely.IsZero() {
		n.lonely = n.clock()
	}
	if last := n.view(majorityKey.String()).last.Trouble; n.clock().Sub(n.lonely) < majorityAfter || last != nil && last.Event != events.Ended {
		return
	}
	if n.majority == nil {
		n.majority = n.trouble(majorityKey, nil)
		n.majority.Began = n.lonely
	}
	n.announce(events.Uncommitted{By: n.name, Since: n.majority.Time, Trouble: n.majority})
}

// trouble returns the event that follows the last one of a trouble.
func (n *node) trouble(key events.TroubleKey, last *events.Trouble) *events.Trouble {
	t := &events.Trouble{
		Trouble: events.TroubleID(key, n.clock()), Step: 1, TroubleKey: key, Event: events.Began, Time: n.clock(), Began: n.clock(),
		Reason: "the script says so", By: n.name,
	}
	if last != nil && last.Event != events.Ended {
		t.Trouble, t.Step, t.Event, t.Began = last.Trouble, last.Step+1, events.Ended, last.Began
	}
	t.ID = events.TroubleEventID(t.Trouble, t.Step)
	n.w.noteDecision(t.ID)
	return t
}

// report proposes the next event of a trouble, if there is one. A disk that is almost full soon becomes urgent.
func (n *node) report(key events.TroubleKey, holds bool) {
	w, last := n.w, n.view(key.String()).last
	open := last.Trouble != nil && last.Trouble.Event != events.Ended
	grows := open && holds && key.Kind == events.TroubleDisk && last.Trouble.Step == 1 && n.clock().Sub(last.Trouble.Time) > 40*time.Second
	if open == holds && !grows {
		return
	}
	t := n.trouble(key, last.Trouble)
	if grows {
		t.Event, t.Urgent = events.Grew, true
	} else if key == majorityKey && holds {
		t = n.majority
	}
	n.call(w.bus.troubles, time.Second, func() {
		if w.bus.lastOf(key.String(), never).Seq == last.Seq {
			w.count("troubles")
			w.logf("committed: %s %s", t.ID, t.Event)
			w.bus.commit(w.bus.troubles, outbox.Event{Trouble: new(encoded(w, *t))})
		}
	}, func(bool) { n.relearn() })
}

// lastOf returns the last event of a check or a trouble that was stored by some moment; the zero value if there is none.
func (c *cluster) lastOf(topic string, until time.Time) outbox.Event {
	for _, e := range slices.Backward(c.events) {
		if !e.at.After(until) && topicOf(e.message) == topic {
			return e.message
		}
	}
	return outbox.Event{}
}
