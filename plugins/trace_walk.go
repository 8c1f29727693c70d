package plugins

import (
	"net/netip"
	"slices"
	"time"
)

const (
	maxHops   = 30
	farLimit  = 64 // the hop limit of the last packet, which reaches every host
	maxSilent = 8  // routers in a row, after which only that last packet is sent
	leastStep = 50 * time.Millisecond

	// repeatAfter is when a packet without an answer is sent again. It is Linux's time for TCP. A Linux router that limits its ICMP
	// messages sends one in this time.
	repeatAfter = time.Second
	// A packet is given up after its first repetition. If the trace would end before a router of the usual path, it waits for
	// more, because people will look for the fault there.
	patience     = repeatAfter + 500*time.Millisecond
	longPatience = 3*repeatAfter + 300*time.Millisecond
)

// walk decides which packets a trace sends, and what their answers mean. It sends the next packet when the last one is answered, or after
// a step. So if the step is longer than the way to the host and back, only one packet arrives there: firewalls count them.
type walk struct {
	step     time.Duration
	expected int // routers on the usual path; 0: unknown

	sent    [farLimit + 1]time.Time // by hop limit, like answers
	answers [farLimit + 1]hopAnswer
	latest  int // the hop limit of the latest packet
}

// record stores an answer. One to a repeated packet has no time, because it is unclear which packet it answers.
func (w *walk) record(limit int, a hopAnswer, now time.Time) {
	if took := now.Sub(w.sent[limit]); took < repeatAfter {
		a.took = took
	}
	w.answers[limit] = a
}

// reach returns the highest hop limit with which a router passed a packet on, and the lowest with which the trace ended; 0 if none.
func (w *walk) reach() (passed, end int) {
	for limit, a := range w.answers {
		switch {
		case a.kind == "":
		case a.kind != passedOn:
			return passed, limit
		case limit <= maxHops:
			passed = limit
		}
	}
	return passed, 0
}

// awaits reports whether an answer to the packet with this hop limit would still tell something.
func (w *walk) awaits(limit int) bool {
	_, end := w.reach()
	return !w.sent[limit].IsZero() && w.answers[limit].kind == "" && (end == 0 || limit < end)
}

// horizon returns the highest hop limit that is worth a packet, besides the last one. A router answers each packet that it can't deliver, and
// then has no answers left for other traces.
func (w *walk) horizon(passed, end int) int {
	switch kind := w.answers[end].kind; {
	case kind == endConnected, kind == endRefused:
	case w.circles():
		return 0
	case w.expected > 0:
		return min(max(passed, w.expected)+1, maxHops)
	}
	return min(passed+maxSilent, maxHops)
}

// circles reports whether the packets have come back to a router twice. Once may be due to two routes of different lengths.
func (w *walk) circles() bool {
	visits := map[netip.Addr]int{}
	for limit := 1; limit <= maxHops; limit++ {
		if from := w.answers[limit].from; from.IsValid() && from != w.answers[limit-1].from {
			visits[from]++
			if visits[from] == 3 {
				return true
			}
		}
	}
	return false
}

// next returns the hop limit of the packet to send now. If that is 0, it returns how long to wait for answers; 0 if the trace is over.
func (w *walk) next(now time.Time) (limit int, wait time.Duration) {
	passed, end := w.reach()
	limit = 1 + slices.IndexFunc(w.sent[1:], time.Time.IsZero)
	if limit > w.horizon(passed, end) {
		limit = farLimit
	}
	if w.sent[limit].IsZero() && (end == 0 || limit < end) {
		if wait = w.sent[w.latest].Add(w.step).Sub(now); w.awaits(w.latest) && wait > 0 {
			return 0, wait
		}
		w.sent[limit], w.latest = now, limit
		return limit, 0
	}
	for limit, sent := range w.sent {
		switch {
		case !w.awaits(limit):
		case end == 0 && passed < limit && limit <= w.expected:
			wait = max(wait, sent.Add(longPatience).Sub(now))
		default:
			wait = max(wait, sent.Add(patience).Sub(now))
		}
	}
	return 0, wait
}

// path returns how the trace ended, and the routers. If it reached the host, they include the silent ones at the end.
func (w *walk) path() (string, []hopAnswer) {
	passed, end := w.reach()
	last := w.answers[end]
	if end == 0 || last.kind == endSilent {
		return endSilent, w.answers[1 : passed+1]
	}
	hops := slices.Clone(w.answers[1:min(end, passed+maxSilent+1, maxHops+1)])
	switch {
	case last.kind == endConnected, last.kind == endRefused:
		return last.kind, hops
	case !last.from.IsValid():
		return last.kind, nil
	}
	// A router with a filter answers twice: to the packet that ends there, and to the next one.
	if i := slices.IndexFunc(hops, func(h hopAnswer) bool { return h.from == last.from }); i >= 0 {
		return last.kind, hops[:i+1]
	}
	return last.kind, append(hops[:min(len(hops), maxHops-1)], last)
}
