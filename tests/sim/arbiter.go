package sim

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/scheduler/plan"
)

// arbiter is the real scheduler and the real arbiter of a node, with its prober.
type arbiter struct {
	present plan.Present      // of the scheduler
	peers   []events.Presence // the nodes that are up, sorted by name
	plan    *plan.Plan
	cursor  *plan.Cursor
	own     *plan.Own

	ran map[string]bool // of the prober

	state        *round.State // of the arbiter
	door         round.Door
	now          time.Time
	lastPresence map[string]time.Time // when the last presence message of each node arrived
	lastSweep    time.Time
	wake         time.Time
	standby      round.Standby

	// What the arbiter must know, by the results that it got; see checkOddVotes.
	heardInsider map[events.Check]bool
	heardProber  map[events.Check]time.Time
}

// arbitersEnd is when the real arbiters have shown everything. They are most of the cost of a story.
var arbitersEnd = start.Add(faulty + calmness)

func (n *node) startArbiter() {
	n.arbiter = arbiter{
		ran: map[string]bool{}, cursor: plan.NewCursor(n.clock()), own: plan.NewOwn(n.name, n.clock()),
		state: round.New(n.name), door: round.NewDoor(n.w.now), lastPresence: map[string]time.Time{},
		heardInsider: map[events.Check]bool{}, heardProber: map[events.Check]time.Time{},
	}
	n.replan()
	n.configure()
	n.reread()
	n.every(time.Second, arbitersEnd, n.publishPresence)
	n.every(time.Second, arbitersEnd, n.findMissing)
	n.every(250*time.Millisecond, arbitersEnd, n.schedule)
	n.recall()
}

// recall gives the arbiter the events that it had published before a restart, once the log has been read.
func (n *node) recall() {
	if !n.w.log.serves(n) {
		n.later(time.Second, n.recall)
		return
	}
	n.reread()
	for _, h := range n.w.hosts {
		if u, ok := n.announced[h.check]; ok {
			n.apply(round.Remembered{Outage: u.Outage, Since: u.Since})
		}
	}
}

// publishPresence publishes that this node is up.
func (n *node) publishPresence() {
	p := &events.Presence{Node: n.name, Site: n.site, Plugins: []string{"ssh"}, Arbiter: true}
	n.w.net.publish(n, func(to *node) { to.receivePresence(p) })
}

func (n *node) receivePresence(p *events.Presence) {
	if n.present.Record(*p, n.w.now) {
		n.replan()
	}
	n.door.Votes(n.w.now, n.w.now)
	n.lastPresence[p.Node] = n.w.now
	n.apply(round.NodePresent{Presence: p})
}

// findMissing finds the nodes that are down. After a pause of this node itself, missing messages prove nothing.
func (n *node) findMissing() {
	if n.present.Sweep(n.w.now) {
		n.replan()
	}
	paused := !n.lastSweep.IsZero() && n.w.now.Sub(n.lastSweep) > 2*time.Second
	n.lastSweep = n.w.now
	if paused {
		return
	}
	for _, m := range n.w.nodes {
		at, ok := n.lastPresence[m.name]
		if ok && n.w.now.Sub(at) > events.PresenceTimeout {
			delete(n.lastPresence, m.name)
			n.apply(round.NodeGone{Node: m.name})
		}
	}
	n.shareWork()
}

// shareWork lets the arbiter stand by while enough others judge the results.
func (n *node) shareWork() {
	if !n.standby.Update(n.name, n.peers, func() bool { return round.IsQuiet(n.state) }, n.w.now) {
		return
	}
	n.apply(round.Unwatched{})
	clear(n.heardInsider)
	if n.standby.Idle() {
		n.w.count("standbys")
	} else {
		n.door = round.NewDoor(n.w.now)
	}
}

// configure stores the current configuration.
func (n *node) configure() {
	checks := map[events.Check]events.Definition{}
	for _, h := range n.w.hosts {
		if h.removed.IsZero() {
			checks[h.check] = h.def
		} else {
			delete(n.heardInsider, h.check)
		}
	}
	n.apply(round.CatalogChanged{Checks: events.Catalog{Checks: checks}.Sorted()})
	n.replan()
}

func (n *node) replan() {
	var defs []events.Definition
	for _, h := range n.w.hosts {
		if h.removed.IsZero() {
			defs = append(defs, h.def)
		}
	}
	n.plan = plan.New(defs, n.present.Up())
	n.peers = n.present.Up()
	slices.SortFunc(n.peers, func(a, b events.Presence) int { return strings.Compare(a.Node, b.Node) })
	n.own.Use(n.plan, n.w.now, n.clock())
}

// schedule publishes the jobs of all nodes if this node has the lease, which here is the leader of the log. It also publishes its
// own jobs that no other node has published.
func (n *node) schedule() {
	if n.w.log.leader == n && n.w.log.serves(n) {
		jobs, _ := n.cursor.Take(n.plan, n.clock())
		for _, j := range jobs {
			n.w.net.publish(n, func(to *node) {
				if to.name == j.Node {
					to.own.Record(j, to.w.now, to.clock())
					to.job(j)
				}
			})
		}
	} else {
		*n.cursor = *plan.NewCursor(n.clock())
	}
	for _, j := range n.own.Missing(n.w.now, n.clock()) {
		n.job(j)
	}
}

// job runs a job, but never twice.
func (n *node) job(j events.Job) { n.run(j.ID, "", j.Check) }

func (n *node) run(id, confirms string, c events.Check) {
	if n.ran[id] {
		return
	}
	n.ran[id] = true
	took := n.w.between(5*time.Millisecond, 200*time.Millisecond)
	if n.w.now.Before(n.slowUntil) && n.w.chance(0.5) {
		took = timeout
	}
	n.later(took, func() {
		status := n.w.hostOf(c).status(n.w, n.name)
		if took == timeout {
			status = events.Timeout
		}
		n.w.count("runs")
		r := events.Result{
			ID: id, Confirms: confirms, Node: n.name, Site: n.site, Check: c, Status: status, Started: n.clock(), Elapsed: events.Millis(took),
		}
		n.w.hostOf(c).asSeen(&r, n.w.now)
		n.w.runs[id] = run{n.name, c, r.Status, n.w.now}
		n.w.saw[seen{n.name, c}] = append(n.w.saw[seen{n.name, c}], n.w.runs[id])
		n.w.net.publish(n, func(to *node) { to.receiveResult(r) })
	})
}

func (w *World) hostOf(c events.Check) *host {
	for _, h := range w.hosts {
		if h.check == c {
			return h
		}
	}
	return nil
}

func (n *node) receiveResult(r events.Result) {
	if n.standby.Idle() {
		return
	}
	if n.w.backsOff && r.Status == events.OK && r.Confirms == "" {
		r.Confirms = "no-round" // Only the regular runs of other sites end a node's rounds.
	}
	if vote, at := n.door.Votes(n.w.now, n.w.now); vote {
		n.apply(round.Arrived{Result: &r})
		if round.Runs(n.state, r.Check, r.Node) {
			n.hear(&r)
		}
	} else {
		n.apply(round.History{Result: &r, Time: at})
	}
}

func (n *node) receiveCommitted(o events.Outage, seq uint64) {
	n.door.Votes(n.w.now, n.w.now)
	n.apply(round.Committed{Outage: &o, Seq: seq})
}

// reread reads the last event of every check and trouble, if the log can be read.
func (n *node) reread() {
	if n.relearn(); !n.w.real || !n.w.log.serves(n) {
		return
	}
	for _, h := range n.w.hosts {
		if o := n.w.log.of(h.check); o != nil {
			n.apply(round.Committed{Outage: o, Seq: n.w.log.last[h.check]})
		}
	}
}

// apply gives an input to the arbiter's state machine, and carries out its decisions.
func (n *node) apply(in round.Input) {
	if n.w.now.After(n.now) {
		n.now = n.w.now
	}
	for _, d := range round.Apply(n.state, in, n.now) {
		if d.Kind == round.Adopted {
			delete(n.announced, d.Check)
		}
		if d.Ended != nil {
			n.w.checkReplay(d)
		}
		if _, remembered := in.(round.Remembered); !remembered && d.Try == 1 && d.Kind != round.Uncommitted {
			n.checkOddVotes(d.Outage)
		}
		n.do(d)
	}
	if at, ok := round.Next(n.state); ok && (n.wake.IsZero() || at.Before(n.wake) || !n.wake.After(n.now)) {
		n.wake = at
		n.later(max(0, at.Sub(n.w.now)), func() { n.apply(round.Tick{}) })
	}
}

func (n *node) do(d round.Decision) {
	switch d.Kind {
	case round.Ask:
		conf := *d.Confirmation
		n.w.net.publish(n, func(to *node) {
			for _, name := range conf.Nodes {
				if name == to.name {
					to.run(events.ConfirmedID(conf.ID, to.name), conf.ID, conf.Check)
				}
			}
		})
	case round.ProposeOpened, round.ProposeClosed, round.ProposeRemoved:
		if d.Kind == round.ProposeRemoved && !n.w.lacks(d.Check) {
			n.later(n.w.upTo(time.Second), func() { n.apply(round.ProposalFailed{Check: d.Check, ID: d.Outage.ID}) })
			return
		}
		o := *d.Outage
		o.Votes = append([]events.NodeVote(nil), o.Votes...)
		n.w.log.propose(n, o, d.Last, func(got outcome, seq uint64) { n.proposed(d, got, seq) })
	case round.Uncommitted:
		o := *d.Outage
		o.Votes = append([]events.NodeVote(nil), o.Votes...)
		n.announce(events.Uncommitted{By: n.name, Since: d.Since, Outage: &o})
	case round.Dismissed:
		n.w.count("dismissed")
	}
}

// proposed reports the outcome of a proposal to the arbiter. The log is read before the next attempt.
func (n *node) proposed(d round.Decision, got outcome, seq uint64) {
	if got == committed {
		n.apply(round.Committed{Outage: d.Outage, Seq: seq})
		return
	}
	if n.w.log.serves(n) {
		if o := n.w.log.of(d.Check); o != nil {
			n.apply(round.Committed{Outage: o, Seq: n.w.log.last[d.Check]})
		}
	}
	n.apply(round.ProposalFailed{Check: d.Check, ID: d.Outage.ID})
}
