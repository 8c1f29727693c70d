package sim

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// people is what operators do, and what else there is to notify them of.
type people struct {
	w           *World
	acknowledge float64 // how many outages somebody acknowledges
	troubles    []trouble
	bulletins   []stored[outbox.Bulletin]
}

const offerEvery = 2 * time.Minute // of bulletins

// trouble is a problem of dmonitor itself, and when it holds.
type trouble struct {
	span
	key events.TroubleKey
}

func (w *World) planPeople() {
	p := &w.people
	p.acknowledge = pick(w, 0, 0, 0.5)
	for i := range pick(w, 0, 0, 0, 1, 1, 2) {
		p.planSilence(fmt.Sprintf("s%d", i))
	}
	if w.chance(0.25) {
		key := events.TroubleKey{Kind: pick(w, events.TroubleNode, events.TroubleDisk), Node: "n0"}
		p.troubles = append(p.troubles, trouble{w.sometime(5*time.Second, 4*time.Minute), key})
	}
	if w.chance(0.2) {
		p.planWarning()
	}
}

// planSilence silences a host or all, and sometimes removes the silence early.
func (p *people) planSilence(id string) {
	w, when := p.w, p.w.sometime(20*time.Second, 3*time.Minute)
	s := events.Silence{ID: id, Pattern: pick(w, "*", w.hosts[0].check.Host, pick(w, w.hosts...).name), Until: when.until, By: "ann"}
	put := func() {
		w.count("silences")
		w.logf("%s is silenced until %.3f", s.Pattern, second(s.Until))
		w.bus.silences = append(w.bus.silences, stored[events.Silence]{message: encoded(w, s), at: w.now})
		w.net.tell(w.bus.remarked.leader, ofRemarks, outbox.Silenced{Silence: w.bus.silences[len(w.bus.silences)-1].message})
	}
	early := w.chance(0.3)
	if early {
		s.Until = s.Until.Add(time.Hour)
	}
	w.whenLed(w.bus.remarked, when.from, func() {
		s.From, s.Until = w.now, later(s.Until, w.now)
		if put(); early {
			w.whenLed(w.bus.remarked, when.until, func() { s.Until = w.now; put() })
		}
	})
	w.planRepair(when)
}

// planRepair sometimes takes a check down under a cover, and repairs it just before that ends.
func (w *World) planRepair(cover span) {
	if h := w.hosts[0]; w.chance(0.4) {
		w.at(cover.from.Add(w.upTo(15*time.Second)), func() { w.fail(h, 1) })
		w.at(cover.until.Add(-w.upTo(4*time.Second)), func() { w.fail(h, -1) })
	}
}

// mayAcknowledge lets somebody acknowledge an outage after a while, and sometimes undo that.
func (p *people) mayAcknowledge(o events.Outage) {
	w := p.w
	if !w.chance(p.acknowledge) {
		return
	}
	remark := func(k events.RemarkKind) func() {
		return func() {
			if w.log.of(o.Check).ID == o.ID && !w.over {
				w.count("acknowledgements")
				w.putRemark(encoded(w, events.Remark{
					ID: events.RemarkID(o.Outage, k, 1), Outage: o.Outage, Check: o.Check, Kind: k, Step: 1, Time: w.now, By: "ann",
				}))
			}
		}
	}
	w.whenLed(w.bus.remarked, w.now.Add(w.between(time.Second, 90*time.Second)), func() {
		if remark(events.Acknowledged)(); w.chance(0.2) {
			w.whenLed(w.bus.remarked, w.now.Add(w.between(time.Second, time.Minute)), remark(events.Unacknowledged))
		}
	})
}

// planWarning plans a warning to a person and to an incident manager, who also learns of its end.
func (p *people) planWarning() {
	w, when := p.w, p.w.sometime(5*time.Second, 3*time.Minute)
	begins := events.Bulletin{Key: "warning-1", Kind: events.BulletinWarning, Title: "WARNING disk", Text: "90 % full\n", Time: when.from, Incident: "warning-1"}
	ends := begins
	ends.Key, ends.Time, ends.Ends = "warning-1-over", when.until, true
	for _, b := range []outbox.Bulletin{{Bulletin: begins, To: all}, {Bulletin: begins, To: pager}, {Bulletin: ends, To: pager}} {
		p.bulletins = append(p.bulletins, stored[outbox.Bulletin]{message: b, at: b.Time})
		w.at(b.Time, func() {
			for _, n := range w.nodes {
				n.later(w.upTo(time.Second), n.offer)
			}
		})
	}
}

// offer gives the mailer all bulletins that there are by now, as their source on each node does again and again. An end is written
// only after its beginning was delivered, or has left the bus without a trace.
func (n *node) offer() {
	for _, b := range n.w.people.bulletins {
		if !b.at.After(n.w.now) && !n.stopping && (!b.message.Ends || n.w.bus.mayBeOpen(b.message)) {
			n.step(b.message)
		}
	}
}

// mayBeOpen reports whether the beginning of a bulletin's incident may have been sent.
func (s *stores) mayBeOpen(b outbox.Bulletin) bool {
	id := events.BulletinNoticeID(b.Incident, b.To)
	var f outbox.Found
	s.findQueued(id, &f)
	_, delivered := s.delivered[id]
	_, wasQueued := s.queueIDs[(&events.Notice{ID: id}).QueueID()]
	return delivered || wasQueued && f.Place == 0 && s.waiting[id] == 0
}
