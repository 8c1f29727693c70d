package sim

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// stopWithin is how long the service manager waits for a proper stop.
const stopWithin = 14 * time.Second

// mailer is the real state machine of a node's mailer, with a shell that decides nothing.
type mailer struct {
	outbox    *outbox.State
	edition   *team            // the configuration that it has
	holds     map[uint64]*hold // tasks and events, by their id for the state machine
	alarm     time.Time        // of its next Tick
	stepsBack bool             // it has put a notice back, so it gets the next one last
	stopping  bool
	health    *smtp.Health
	problems  map[string]bool
}

func (n *node) startMailer() {
	w := n.w
	o := outbox.Options{Node: n.name, Server: n.server(), Flapping: w.flapping, Timing: outbox.DefaultTiming, Traits: traits}
	if w.backlog {
		o.Limits = smallLimits
	}
	o.Timing.Unreached = unreached
	o.Timing.Round = w.roundPause
	o.Journal = append(o.Journal, n.journal...)
	n.mailer = mailer{holds: map[uint64]*hold{}, alarm: never, health: new(smtp.Health), problems: map[string]bool{}}
	n.outbox = outbox.New(o, n.reading())
	n.later(0, func() { n.step(outbox.Tick{}); n.readConfiguration(); n.offer() })
	n.every(time.Second, never, n.tick)
	n.every(30*time.Second, never, n.readConfiguration)
	n.every(offerEvery, never, n.offer)
}

// tick gives the mailer the presence of each node that it hears, its own included.
func (n *node) tick() {
	for _, m := range n.w.nodes {
		if n.hears(m) && !m.stopping {
			n.step(m.presence)
		}
	}
	if n.stopping {
		n.step(outbox.Tick{})
	}
	n.probe()
}

// step gives an input to the state machine, and begins its effects.
func (n *node) step(in outbox.Input) {
	w := n.w
	w.traceInput(n, in)
	n.outbox.Step(in, n.reading())
	for _, e := range n.outbox.Ready() {
		w.traceEffect(n, e)
		n.later(0, func() { n.carryOut(e) })
	}
	if next := n.outbox.Next(); !next.IsZero() && n.truly(next).Before(n.alarm) {
		at := later(n.truly(next), w.now.Add(time.Microsecond))
		n.alarm = at
		n.later(at.Sub(w.now), func() {
			if n.alarm.Equal(at) {
				n.alarm = never
				n.step(outbox.Tick{})
			}
		})
	}
	if n.stopping && n.outbox.Idle() {
		n.later(time.Microsecond, n.leave)
	}
}

// truly returns when a timer fires that the node sets now.
func (n *node) truly(at time.Time) time.Time { return n.w.now.Add(at.Sub(n.reading())) }

// stop stops the node properly.
func (n *node) stop() {
	if !n.works() || n.stopping {
		return
	}
	n.w.logf("%s stops", n.name)
	n.w.count("stops")
	n.stopping = true
	n.w.changed()
	n.step(outbox.Stop{})
	n.w.net.tell(n, ofAsks, outbox.Present{Node: n.name, Site: n.site, Leaving: true})
	life := n.life
	n.w.after(stopWithin, func() {
		if n.life == life {
			n.crash()
		}
	})
}

// leave ends a proper stop. Others take over what the node leads.
func (n *node) leave() {
	for _, s := range n.w.bus.streams {
		if s.leads && s.leader == n {
			s.elect(n)
		}
	}
	n.w.logf("%s has stopped", n.name)
	n.exit()
}

func (n *node) keep(h *hold) uint64 {
	id := uint64(len(n.holds)) + 1
	n.holds[id] = h
	return id
}

func (n *node) takeTask(h *hold, j job[events.Notice]) {
	n.pass(atTask, func() {
		n.step(outbox.Task{ID: n.keep(h), Notice: j.message, Attempt: j.attempts, Queued: j.stored, Place: j.seq})
	})
}

// heldUpSeeds is the first of the ten million seeds in whose stories mailers get outbox.HeldUp. In the others it would change every
// later chance, and the stories that failed once would no longer show their faults.
const heldUpSeeds = 40_000_000

func hasHeldUp(seed uint64) bool { return seed >= heldUpSeeds && seed < heldUpSeeds+crews }

// takeEvent hands an event to the mailer, with the configuration that the leader has.
func (n *node) takeEvent(h *hold, j job[outbox.Event]) {
	var t *team
	waits := true
	if n.w.heldUp {
		n.later(outbox.DefaultTiming.Courtesy, func() {
			if waits {
				n.w.count("events that were held up")
				n.step(outbox.HeldUp{Event: j.message})
			}
		})
	}
	n.call(n.w.bus.config, callWait, func() { t = n.w.team(n.w.now) }, func(answered bool) {
		waits = false
		if !answered {
			h.giveBack(time.Second)
			return
		}
		n.pass(atEvent, func() { n.step(outbox.Handed{ID: n.keep(h), Event: j.message, Catalog: t.catalog}) })
	})
}
