package sim

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// reply gives the state machine the result of an effect.
type reply func(outbox.Result)

// answered replies to a call that can't be refused.
func (r reply) answered(ok bool) {
	if ok {
		r(outbox.Result{Outcome: outbox.Done})
	} else {
		r(outbox.Result{Error: "no answer"})
	}
}

// carryOut does what the comment of an effect says.
func (n *node) carryOut(e outbox.Effect) {
	w, bus := n.w, &n.w.bus
	done := reply(func(r outbox.Result) { r.ID = e.ID; n.step(r) })
	switch a := e.Do.(type) {
	case outbox.Queue:
		n.pass(atQueue, func() { n.queue(encoded(w, a.Notice), done) })
	case outbox.Store:
		n.store(a, done)
	case outbox.Delete:
		n.pass(atRelease, func() { n.call(bus.waits, callWait, func() { bus.deleteRecord(a.Seq, w.now) }, done.answered) })
	case outbox.Ack:
		n.stepsBack = false
		n.pass(atRelease, func() { n.holds[a.Task].acknowledge(done.answered) })
	case outbox.GiveBack:
		if n.stepsBack = true; a.Delay > 0 {
			a.Delay += w.between(time.Second, 2*time.Second)
		}
		n.holds[a.Task].giveBack(a.Delay)
	case outbox.Handled:
		if a.Error == "" {
			n.holds[a.ID].acknowledge(func(bool) {})
		} else {
			n.holds[a.ID].giveBack(w.between(250*time.Millisecond, 4*time.Second))
		}
	case outbox.Record:
		n.pass(atRecord, func() { n.recordAll(a.Deliveries, true, done) })
	case outbox.Remark:
		if len(bus.remarks) > 20+3*len(bus.events)+int(w.elapsed/time.Minute)*len(w.hosts) {
			w.wrong("the mailers don't stop writing remarks")
		}
		r := encoded(w, a.Remark)
		n.pass(atRemark, func() { n.call(bus.remarked, callWait, func() { w.putRemark(r) }, done.answered) })
	case outbox.Journal:
		n.later(w.latency(), func() { n.write(a, done) })
	case outbox.Publish:
		n.publish(a.Message)
	case outbox.Find:
		n.find(a, n.asksAbout(a.Notices, done))
	case outbox.ReadEvents:
		n.later(w.latency(), func() { done.answered(n.readEvents(a)) })
	case outbox.ReadRest:
		n.later(w.latency(), func() { done.answered(n.readRest(a)) })
	case outbox.Probe:
		n.call(bus.notices, 2*time.Second, func() {}, done.answered)
	case outbox.RunCheck:
		n.runCheck(e.ID, a, done)
	case outbox.Send:
		n.pass(atSend, func() { n.send(e.ID, a, done) })
	case outbox.Report:
		if n.problems[a.Key] = true; a.Problem == nil {
			delete(n.problems, a.Key)
		}
	case outbox.Note:
	default:
		w.wrong("%s can't carry out %T", n.name, a)
	}
}

func (n *node) queue(notice events.Notice, done reply) {
	w := n.w
	if w.sabotage == dropsNotices {
		done.answered(true)
		return
	}
	if notice.Instead != "" {
		w.substitutes[notice.ID] = true
	}
	w.net.tell(n, ofNotices, outbox.Queued{Notice: notice})
	n.call(w.bus.notices, callWait, func() { w.bus.putNotice(notice, w.now); w.bus.tasks.wake() }, done.answered)
}

func (n *node) store(a outbox.Store, done reply) {
	w, task := n.w, n.holds[a.Task]
	if task != nil && !task.held() {
		done(outbox.Result{Outcome: outbox.Refused, Error: "the task isn't held any more"})
		return
	}
	record, seq, ok := encoded(w, a.Waiting), uint64(0), true
	write := func() {
		if w.count("records"); task != nil {
			w.bus.putWaiting(record, w.now)
		} else {
			seq, ok = w.bus.replaceWaiting(record, a.Expect, w.now)
		}
	}
	written := func(answered bool) {
		switch {
		case !answered:
			done.answered(false)
		case !ok:
			w.count("refused claims")
			done(outbox.Result{Outcome: outbox.Refused, Error: "wrong last sequence"})
		case task != nil:
			n.stepsBack = true
			task.acknowledge(func(bool) { done.answered(true) })
		default:
			done(outbox.Result{Outcome: outbox.Done, Seq: seq})
		}
	}
	n.pass(atStore, func() {
		w.net.tell(n, ofRecords, outbox.Waits{Waiting: record})
		n.call(w.bus.waits, callWait, write, func(answered bool) { n.pass(atStored, func() { written(answered) }) })
	})
}

// recordAll stores deliveries one after the other. After a failure it only publishes the rest.
func (n *node) recordAll(rest []events.Delivery, ok bool, done reply) {
	w := n.w
	if len(rest) == 0 {
		done.answered(ok)
		return
	}
	d := encoded(w, rest[0])
	w.net.tell(n, ofDeliveries, outbox.Delivered{Delivery: d})
	within := callWait
	if !ok {
		within = 0
	}
	n.call(w.bus.sent, within, func() { w.bus.putDelivery(d, w.now); w.recorded(n, d) }, func(answered bool) {
		n.recordAll(rest[1:], ok && answered, done)
	})
}

func (n *node) write(a outbox.Journal, done reply) {
	if n.diskFails {
		done(outbox.Result{Outcome: outbox.Refused, Error: "no space left on device"})
		return
	}
	if a.Replace {
		n.journal = nil
	}
	for _, t := range a.Told {
		n.journal = append(n.journal, encoded(n.w, t))
	}
	if a.Sync || a.Replace {
		n.synced = len(n.journal)
	}
	done.answered(true)
}

func (n *node) publish(m events.Message) {
	w := n.w
	switch m := m.(type) {
	case *events.Told:
		w.net.tell(n, ofTold, outbox.Told{Told: encoded(w, *m)})
	case *events.ToldAsk:
		w.net.tell(n, ofAsks, outbox.Asked{ToldAsk: encoded(w, *m)})
	case *events.Uncommitted:
		w.net.tell(n, ofUncommitted, outbox.Uncommitted{Uncommitted: encoded(w, *m)})
	case *events.Delivery:
		w.net.tell(n, ofDeliveries, outbox.Delivered{Delivery: encoded(w, *m)})
	default:
		w.wrong("%s can't publish %T", n.name, m)
	}
}

// asksAbout counts a question about some notices as under way, until the reply that it returns is given.
func (n *node) asksAbout(notices []string, done reply) reply {
	for _, id := range notices {
		n.asking[id]++
	}
	return func(r outbox.Result) {
		for _, id := range notices {
			n.asking[id]--
		}
		done(r)
	}
}

// find reads the logs, and then asks one leader after the other.
func (n *node) find(a outbox.Find, done reply) {
	bus := &n.w.bus
	r := outbox.Result{Outcome: outbox.Done, Found: make([]outbox.Found, len(a.Notices))}
	places := []struct {
		*stream
		find func(string, *outbox.Found)
	}{{bus.notices, bus.findQueued}, {bus.waits, bus.findRecord}, {bus.sent, bus.findDelivery}}
	var ask func(i int)
	ask = func(i int) {
		if i == len(places) || len(a.Notices) == 0 {
			done(r)
			return
		}
		n.call(places[i].stream, n.w.upTo(callWait), func() {
			for k, id := range a.Notices {
				places[i].find(id, &r.Found[k])
			}
		}, func(answered bool) {
			if !answered || i == len(places)-1 {
				n.unanswered = !answered
				for _, id := range a.Notices {
					n.unfound[id] = !answered
				}
			}
			if answered {
				ask(i + 1)
				return
			}
			r.Outcome, r.Error, r.Found = outbox.Unknown, "no answer", nil
			done(r)
		})
	}
	for _, id := range a.Notices {
		n.unfound[id] = true
	}
	n.later(n.w.latency(), func() {
		if n.readTopic(a, &r) {
			ask(0)
		} else {
			done.answered(false)
		}
	})
}

// readTopic reads what the logs have about a check or a trouble, and reports whether they answered.
func (n *node) readTopic(a outbox.Find, r *outbox.Result) bool {
	bus := &n.w.bus
	topic, log := a.Trouble.String(), bus.troubles
	if a.Check != (events.Check{}) {
		topic, log = a.Check.String(), bus.outages
	}
	if topic == "" {
		return true
	}
	until, ok := n.anyCopy()
	if !ok {
		n.unread[topic] = n.w.now
		return false
	}
	last := bus.lastOf(topic, until)
	if log.serves(n) {
		last = bus.lastOf(topic, never)
	}
	for _, e := range bus.events {
		if m := e.message; !a.Since.IsZero() && !e.at.After(until) && !m.Stored.Before(a.Since) && topicOf(m) == topic {
			r.Events = append(r.Events, m)
		}
	}
	if last.Seq > 0 {
		r.Events = append(r.Events, last)
	}
	for _, x := range bus.remarks {
		if x.message.Check == a.Check && !x.at.After(until) && !x.at.Before(a.Remarks) {
			r.Remarks = append(r.Remarks, x.message)
		}
	}
	return true
}

func (n *node) readEvents(a outbox.ReadEvents) bool {
	until, ok := n.anyCopy()
	for _, e := range n.w.bus.events {
		m := e.message
		if ok && !e.at.After(until) && (m.Outage != nil && !m.Stored.Before(a.Since) ||
			(a.Last || m.Trouble != nil) && n.w.bus.lastOf(topicOf(m), until).Seq == m.Seq) {
			n.step(outbox.Committed{Event: m, Read: true})
		}
	}
	return ok
}

func (n *node) readRest(a outbox.ReadRest) bool {
	bus := &n.w.bus
	until, ok := n.anyCopy()
	if !ok {
		return false
	}
	for _, r := range bus.remarks {
		if !r.at.After(until) && !r.at.Before(a.Since) {
			n.step(outbox.Remarked{Remark: r.message, Read: true})
		}
	}
	for _, d := range bus.deliveries {
		if !d.at.After(until) && !d.at.Before(a.Since) {
			n.step(outbox.Delivered{Delivery: d.message, Read: true})
		}
	}
	for _, s := range bus.silences {
		if !s.at.After(until) {
			n.step(outbox.Silenced{Silence: s.message})
		}
	}
	records := slices.DeleteFunc(slices.Clone(bus.records), func(r *stored[events.Waiting]) bool { return r.at.After(until) || !r.gone.After(until) })
	if a.Records != outbox.NoRecords && a.Records != len(records) {
		for _, r := range records {
			n.step(outbox.Waits{Waiting: r.message, Read: true})
		}
	}
	return true
}

// runCheck makes nodes run a check. The arbiters may take the results, too.
func (n *node) runCheck(id uint64, a outbox.RunCheck, done reply) {
	w, h := n.w, n.w.hostOf(a.Run.Check)
	w.count("checks before waking")
	missing := len(a.Nodes)
	end := func() {
		if missing >= 0 {
			missing = -1
			done.answered(true)
		}
	}
	for _, m := range w.nodes {
		if !slices.Contains(a.Nodes, m.name) || !n.hears(m) || w.now.Before(m.slowUntil) {
			continue
		}
		n.later(w.between(5*time.Millisecond, 200*time.Millisecond), func() {
			if missing <= 0 || !n.hears(m) {
				return
			}
			n.step(outbox.Voted{ID: id, Node: m.name, Vote: h.status(w, m.name).Vote()})
			if missing--; missing == 0 {
				end()
			}
		})
	}
	if !w.real && w.chance(0.5) {
		w.after(w.between(200*time.Millisecond, time.Second), func() { w.look(h) })
	}
	n.later(a.Within, end)
}
