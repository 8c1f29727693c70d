package sim

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// host is one check of a monitored host: whether it really is down, and for which nodes it only seems to be.
type host struct {
	check     events.Check
	name      string // of the check
	def       events.Definition
	waits     []time.Duration // each `for` that it has in the story; nil: that isn't edited
	parent    *host
	answers   bool          // its parent is named as a host, and another check of its own host stays up
	probe     *events.Probe // of its DOWN votes; nil: they have none
	down      bool
	causes    int                  // why it is down: by itself, with its whole host, behind its parent
	downs     spans                // when it was
	since     time.Time            // of the last change
	removed   time.Time            // since when its check is not configured; zero: it is
	absences  spans                // when it wasn't
	blindFrom map[string]time.Time // nodes whose own network makes them see it down, until then
	fooled    map[string]time.Time // nodes that see it up, such as through a cache, until then

	// See planOddVotes.
	insider     string // the only site that reaches it; empty: all do
	prober      string // the node that plays a remote prober; empty: none
	proberStops time.Time
}

// status returns the result of the check on a node at this moment.
func (h *host) status(w *World, node string) events.Status {
	if w.now.Before(h.fooled[node]) {
		return events.OK
	}
	if h.down || w.now.Before(h.blindFrom[node]) {
		return events.Fail
	}
	return events.OK
}

// planHosts decides which checks there are, and when they are down. With few, only as many sites as are needed run them.
func (w *World) planHosts(few bool) {
	remind := pick(w, 0, 0, 0, 100*time.Second, 4*time.Minute)
	if w.flapping > 0 {
		remind *= 3
	}
	for i := range pick(w, 1, 1, 2, 2, 3) {
		file := events.HostFile{Host: fmt.Sprintf("host%d", i), Note: fmt.Sprintf("rack-%d", i), Edited: longAgo}
		file.Runbook = "https://wiki.example.com/" + file.Host
		var parent *host
		if i > 0 && w.chance(0.3) {
			parent, file.Parents = w.hosts[0], []string{w.hosts[0].name}
		}
		first := len(w.hosts)
		for _, test := range []string{"ssh", "http", "smtp"}[:pick(w, 1, 1, 1, 2, 3)] {
			if h := w.addCheck(events.Check{Host: file.Host, Test: test}, remind); few {
				h.parent, h.def.Sites = parent, w.agree
			} else {
				h.parent = parent
			}
		}
		if all := w.hosts[first:]; len(all) > 1 {
			w.planOutages(all, pick(w, 0, 1, 2))
		}
		w.hostFiles = append(w.hostFiles, file)
	}
	for i, h := range w.hosts {
		outages := pick(w, 0, 1, 1, 2, 3)
		if w.real || w.flapping > 0 && i == len(w.hosts)-1 {
			outages = 4 + w.rng.IntN(5)
		}
		w.planOutages([]*host{h}, outages)
		if w.real {
			w.after(w.upTo(3*time.Minute), func() { w.localTrouble(h) })
		}
	}
	if w.chance(0.2) {
		h, away := pick(w, w.hosts...), w.sometime(10*time.Second, 4*time.Minute)
		w.edit(away.from, func() { w.configure(h, false) })
		if w.real || w.chance(0.6) {
			w.edit(away.until, func() { w.configure(h, true) })
		}
	}
}

func (w *World) addCheck(c events.Check, remind time.Duration) *host {
	h := &host{check: c, name: c.String(), blindFrom: map[string]time.Time{}, fooled: map[string]time.Time{}}
	h.def = events.Definition{
		Check: c, Plugin: "ssh", Timeout: events.Millis(timeout),
		Interval: events.Millis(interval), Agree: w.agree, Remind: events.Millis(remind), Note: "see-" + c.Host + "-" + c.Test, Edited: longAgo,
	}
	w.hosts = append(w.hosts, h)
	if w.real {
		return h
	}
	if w.chance(0.25) {
		h.def.Interval = events.Millis(40 * time.Second)
	}
	var look func()
	look = func() { w.look(h); w.after(h.def.Interval.Duration(), look) }
	w.after(w.upTo(h.def.Interval.Duration()), look)
	return h
}

// planOutages takes some checks down together, a number of times. What is behind them goes down, too.
func (w *World) planOutages(some []*host, times int) {
	for i := range times {
		slot := faulty / time.Duration(times)
		from := start.Add(slot*time.Duration(i) + w.upTo(slot*2/3))
		until := from.Add(pick(w, w.between(100*time.Millisecond, 15*time.Second), w.upTo(slot/3), w.upTo(slot)))
		if until = earlier(until, start.Add(faulty-time.Second)); i == times-1 && !w.real && w.chance(0.3) {
			until = never
		}
		for _, h := range some {
			w.at(from, func() { w.fail(h, 1) })
			w.at(until, func() { w.fail(h, -1) })
		}
	}
}

// fail adds or removes a reason why a check is down.
func (w *World) fail(h *host, causes int) {
	h.causes += causes
	h.set(w, h.causes > 0)
	for _, child := range w.hosts {
		if child.parent == h {
			w.fail(child, causes)
		}
	}
}

func (h *host) set(w *World, down bool) {
	if h.down == down {
		return
	}
	h.down, h.since = down, w.now
	h.downs.set(down, w.now)
	w.logf("%s down=%v", h.check, down)
}

// localTrouble makes one node see a host in the wrong state.
func (w *World) localTrouble(h *host) {
	if w.over {
		return
	}
	n, until := pick(w, w.nodes...), w.now.Add(w.between(time.Second, 40*time.Second))
	if w.chance(0.3) {
		h.fooled[n.name] = until
	} else {
		h.blindFrom[n.name] = until
	}
	w.logf("%s by itself sees %s up or down until %.3f", n.name, h.check, second(until))
	w.after(w.between(5*time.Second, 3*time.Minute), func() { w.localTrouble(h) })
}

// configure adds a check to the configuration or removes it. The arbiters learn of it one after the other.
func (w *World) configure(h *host, there bool) {
	if there == h.removed.IsZero() || !there && w.over {
		return
	}
	if h.removed = (time.Time{}); !there {
		h.removed = w.now
	}
	h.absences.set(!there, w.now)
	w.logf("%s is configured: %v", h.check, there)
	w.publishTeam(*w.team(w.now))
	for _, n := range w.nodes {
		if w.real {
			n.later(w.upTo(3*time.Second), n.configure)
		}
	}
}

// lastRound takes each host down and up once more, after the faults. The real arbiters must follow in time.
func (w *World) lastRound() {
	for _, h := range w.hosts {
		w.configure(h, true)
		clear(h.blindFrom)
		clear(h.fooled)
		w.after(calmFor, func() { w.expect(h, false); h.set(w, true) })
		w.after(2*calmFor, func() { w.expect(h, true); h.set(w, false) })
		w.at(arbitersEnd, func() { w.expect(h, false) })
	}
}
