package sim

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// sameMoment is the longest time between two runs of the same round. The first result had to arrive, and the other nodes had to be
// asked, to run the check and to answer.
const sameMoment = maxDelay + timeout + round.Grace + round.MaxWait

// checkCommitted compares an event with the truth and with the event before it.
func (w *World) checkCommitted(o events.Outage, before *events.Outage) {
	open := before != nil && before.Event == events.Opened
	if o.Event == events.Opened == open {
		w.wrong("%s of %s follows %v", o.Event, o.Check, before)
	}
	if o.Event.Ends() && before != nil && before.Outage != o.Outage {
		w.wrong("%s another outage of %s than the open one", o.Event, o.Check)
	}
	if o.Event == events.Removed {
		w.checkRemoved(o)
		return
	}
	want := events.Down
	if o.Event == events.Closed {
		want = events.Up
	}
	var first, last time.Time
	sites := map[string]bool{}
	for _, v := range o.Votes {
		if v.Vote == events.None {
			continue
		}
		r, ok := w.runs[v.Result]
		if !ok || r.node != v.Node || r.check != o.Check || r.status.Vote() != v.Vote {
			w.wrong("%s of %s: the vote of %s (%s) is no run that took place: %+v", o.Event, o.Check, v.Node, v.Vote, r)
			continue
		}
		if v.Vote != want {
			continue
		}
		sites[v.Site] = true
		if first.IsZero() || r.at.Before(first) {
			first = r.at
		}
		if r.at.After(last) {
			last = r.at
		}
	}
	needed := w.agree
	if o.Alone { // The arbiter was right to decide so: see checkOddVotes.
		needed = 1
	}
	if o.Event == events.Opened && len(sites) < needed {
		w.wrong("opened %s on the word of %d sites", o.Check, len(sites))
	}
	if o.Event == events.Closed && before != nil {
		w.checkClosed(o, *before)
	}
	if o.Event == events.Opened && last.Sub(first) > sameMoment {
		w.wrong("opened %s by runs that lie %v apart, want %v at most", o.Check, last.Sub(first), sameMoment)
	}
}

// lacks reports whether a check is not configured now.
func (w *World) lacks(c events.Check) bool {
	return slices.ContainsFunc(w.hosts, func(h *host) bool { return h.check == c && !h.removed.IsZero() })
}

// checkRemoved makes sure that a check was missing for long enough before its outage ended because of that. If it is added again
// while the event is being written, that may be just too late.
func (w *World) checkRemoved(o events.Outage) {
	for _, h := range w.hosts {
		if h.check == o.Check && !h.removed.IsZero() && w.now.Sub(h.removed) < round.RemovedAfter {
			w.wrong("the outage of %s ended as removed %v after its check was", o.Check, w.now.Sub(h.removed))
		}
	}
}

// checkClosed makes sure that no outage is closed because votes are missing: at the time of the decision, too few of the
// nodes that opened the outage had got nothing but DOWN since.
func (w *World) checkClosed(o, opened events.Outage) {
	down := map[string]bool{}
	for _, v := range opened.Votes {
		if v.Vote == events.Down && w.hostOf(o.Check).counts(v, &o) && w.onlyDown(v.Node, o.Check, opened.Time, o.Time) {
			down[v.Site] = true
		}
	}
	for _, v := range slices.Concat(opened.Votes, o.Votes) { // Another node of the site may have seen it up.
		if v.Vote != events.None && !w.onlyDown(v.Node, o.Check, opened.Time, o.Time) {
			delete(down, v.Site)
		}
	}
	if len(down) >= w.agree {
		w.wrong("closed %s while %v, which opened it, had got nothing but DOWN: opened %v, closed at %v by %v",
			o.Check, slices.Sorted(maps.Keys(down)), opened.Votes, o.Time, o.Votes)
	}
}

// onlyDown reports whether a node has got nothing but DOWN between two moments. A result from just before may have arrived
// late.
func (w *World) onlyDown(node string, c events.Check, from, to time.Time) bool {
	for _, r := range slices.Backward(w.saw[seen{node, c}]) {
		if r.at.Before(from.Add(-sameMoment)) {
			break
		}
		if !r.at.After(to) && r.status.Vote() == events.Up {
			return false
		}
	}
	return true
}

// expect compares the log with the truth, after there was enough time.
func (w *World) expect(h *host, down bool) {
	last := w.log.of(h.check)
	if open := last != nil && last.Event == events.Opened; open != down {
		w.wrong("%s: down is %v for %v, and the log says %v", h.check, down, w.now.Sub(h.since), open)
	}
}
