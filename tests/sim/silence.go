package sim

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// notifyWithin is the documented time until people are notified of an outage, whatever is wrong; mails to somebody who gets many wait a
// little longer.
const notifyWithin = time.Minute

// expectMail makes sure that silence means OK: if nobody is notified of an outage in time, a node reports a problem. If the
// server postpones a mail although it accepts the sender, that is no problem of a node yet, because many servers do so with
// every new sender. By then "dmonitor status" reports that a notification waits. Faults of nodes and links are reported in their own ways.
func (w *World) expectMail(o events.Outage) {
	began := w.now
	w.after(notifyWithin, func() {
		var failed *message
		for _, m := range w.post {
			if byMail(m.to) && m.arrived.After(began) && m.arrived.Before(never) {
				return
			}
			if byMail(m.to) && m.began.After(began) && m.items[0].Outage.Outage == o.Outage && m.began.Sub(began) < time.Second && m.refused != nil {
				failed = m
			}
		}
		if failed == nil || failed.refused.failure.Waits == events.ForRecipient || failed.unclear || w.rough.touch(began.Add(-notifyWithin), w.now) {
			return // The judge finds out if there was no attempt at all.
		}
		if failed.replied.After(began.Add(notifyWithin / 3)) {
			return // A real connection fails sooner.
		}
		refuses := func(f serverFault) bool { return f.refusal == failed.refused && f.contains(w.now, w.now) }
		if slices.ContainsFunc(w.nodes, (*node).reportsProblem) {
			w.count("reported problems")
		} else if slices.ContainsFunc(w.servers, refuses) && !slices.ContainsFunc(w.post, func(m *message) bool { return m.began.After(failed.began) && m.replied.Equal(never) }) {
			w.wrong("nobody was notified of the outage of %s within %v, and every node reports that all is OK", o.Check, notifyWithin)
		}
	})
}

func (n *node) reportsProblem() bool {
	return n.up && len(n.problems)+len(n.health.Problems(n.server(), append(n.w.mailAddresses(), spare), n.w.now)) > 0
}
