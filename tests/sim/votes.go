package sim

import (
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// voteSeeds is where the stories begin in which not all votes are alike. The real arbiters decide them.
const voteSeeds = backlogSeeds + crews

func hasOddVotes(seed uint64) bool { return seed >= voteSeeds && seed < voteSeeds+crews }

var privateAddress = netip.MustParseAddr("192.168.7.20")

// planOddVotes gives each check one of two plots. Its host has a private address, which only the first site reaches. Or only the first
// node and a remote prober run it, and at some time the prober stops voting for good. The second node plays that prober.
func (w *World) planOddVotes() {
	home, prober := w.nodes[0].name, w.nodes[1].name
	for _, h := range w.hosts {
		h.def.Sites = 0
		if w.chance(0.5) {
			h.insider = w.nodes[0].site
			continue
		}
		h.def.Nodes = []string{home, prober}
		h.def.Fallback = []string{home}
		h.prober = prober
		h.proberStops = start.Add(w.upTo(faulty - 2*time.Minute))
	}
}

// asSeen changes a result as the host's plot demands.
func (h *host) asSeen(r *events.Result, now time.Time) {
	switch {
	case r.Node == h.prober && now.After(h.proberStops):
		r.Status = events.Unknown
	case h.insider != "" && r.Site != h.insider:
		r.Status = events.Timeout
		r.Probe = &events.Probe{Address: privateAddress, Failed: events.PhaseConnect, Fault: events.FaultTimeout}
	}
}

// hear notes what an arbiter has learned from a result that counts as a vote.
func (n *node) hear(r *events.Result) {
	h := n.w.hostOf(r.Check)
	if r.Site == h.insider && r.Status == events.OK {
		n.heardInsider[r.Check] = true
	}
	if r.Node == h.prober && r.Status.Vote() != events.None {
		n.heardProber[r.Check] = n.w.now
	}
}

// checkOddVotes checks an event at the moment at which an arbiter decides it.
func (n *node) checkOddVotes(o *events.Outage) {
	w, h := n.w, n.w.hostOf(o.Check)
	if o.Alone {
		w.count("decided alone")
		if quiet := w.now.Sub(n.heardProber[o.Check]); h.prober == "" || quiet < interval+time.Minute {
			w.wrong("%s %s alone, %v after a prober's vote", o.Event, o.Check, quiet)
		}
	}
	if o.Event == events.Opened && n.heardInsider[o.Check] {
		w.count("seconded by outsiders")
		insiderFails := func(v events.NodeVote) bool { return v.Site == h.insider && v.Vote == events.Down }
		if !slices.ContainsFunc(o.Votes, insiderFails) {
			w.wrong("opened %s on the word of sites that have never reached it: %v", o.Check, o.Votes)
		}
	}
}

// counts reports whether a node's DOWN vote keeps an outage open that an event closes.
func (h *host) counts(v events.NodeVote, closed *events.Outage) bool {
	isOutsider := h.insider != "" && v.Site != h.insider
	isLeftOut := closed.Alone && v.Node == h.prober
	return !isOutsider && !isLeftOut
}
