package admit

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// ticketsPerCore is how many plugins compute on one core at once. With one, the core would idle between two of them.
	ticketsPerCore = 2
	// lightRun is the most processor time of a light run. A shell script takes 2 ms, and Python needs 20 ms to start.
	lightRun = 15 * time.Millisecond
	// longRun is how long a run may compute before others of its group pass it.
	longRun = 3 * time.Second
	// lightPerTicket is how many light runs of one group compute at once, for each ticket of the node. They need none, so they never wait for heavy ones.
	lightPerTicket = 4
)

// need is what a run is expected to take, apart from its slot.
type need struct {
	cost
	included bool // it runs in the worker
	light    bool
	tickets  int
}

// isProgram reports whether the run starts a process. A plugin that has never ended a run on this node is assumed to.
func (n need) isProgram() bool { return n.light || n.tickets > 0 }

func (q *Queue) needOf(r *Request) need {
	n := need{cost: r.history.cost}
	if !n.known {
		n.cost = q.plugins[r.history.plugin]
	}
	switch {
	case n.cpu == 0 && (n.known || events.IsReserved(r.history.plugin)):
		n.included = r.history.plugin != events.BeatPlugin
	case n.known && n.cpu <= lightRun:
		n.light = true
	case n.known && (r.Confirms != "" || r.history.fails > 0 || n.tight):
		n.tickets = min(ticketsPerCore, q.tickets()) // It gets a core of its own: it decides an outage, or it has no time to spare.
	default:
		n.tickets = 1
	}
	return n
}

// byProcessor orders lines: the first gets the next ticket.
func byProcessor(a, b *line) int {
	of := func(a, b *share) int { return cmp.Or(cmp.Compare(a.tickets, b.tickets), cmp.Compare(a.cpu, b.cpu)) }
	return cmp.Or(of(a.ofOwner, b.ofOwner), of(a.ofGroup, b.ofGroup), cmp.Compare(a.used(), b.used()), confirmationsFirst(a, b), cmp.Compare(a.turn, b.turn))
}

// used returns the processor time that counts against a line within its group. A check's pace says little here, but confirmations are urgent.
func (l *line) used() time.Duration {
	if l.pace == confirming {
		return l.cpu / 16
	}
	return l.cpu
}

// tickets returns how many tickets the node has.
func (q *Queue) tickets() int { return max(1, int(ticketsPerCore*q.limits.Cores)) }

// hasTickets reports whether the first request of a line may compute now. Whoever has no ticket gets one beyond the limit, because
// others may keep theirs until a timeout.
func (q *Queue) hasTickets(l *line) bool {
	return q.hasRoom(l) || l.ofOwner.tickets == 0 || l.ofGroup.tickets == 0 && q.computing < 2*q.tickets()
}

// hasRoom reports whether the tickets for the first request of a line are free.
func (q *Queue) hasRoom(l *line) bool {
	return q.all.tickets+q.needOf(l.requests[0]).tickets <= q.tickets()
}

// hasEnoughLightRuns reports whether as many light runs of a line's group compute as may at once.
func (q *Queue) hasEnoughLightRuns(l *line) bool {
	return l.ofGroup.light >= lightPerTicket*q.tickets()
}

// mayPass reports whether the first request of a line gets tickets beyond the limit: its check computes briefly, and only long runs hold
// the tickets of its group. Otherwise one plugin that spins would block all checks with that plugin until its timeout.
func (q *Queue) mayPass(l *line, now time.Time) bool {
	if h := l.requests[0].history; !h.known || h.cpu >= quickRun || l.ofGroup.tickets == 0 || l.ofGroup.tickets >= q.tickets()+2*ticketsPerCore {
		return false
	}
	return !slices.ContainsFunc(q.running, func(r *Request) bool {
		return r.line.ofGroup == l.ofGroup && r.counted && r.need.tickets > 0 && max(r.need.cpu, now.Sub(r.started)) < longRun
	})
}

// Computes records whether the plugin of a run computes or sleeps. It ignores a run that has ended.
func (q *Queue) Computes(r *Request, awake bool, now time.Time) {
	for _, running := range q.running {
		if running == r {
			r.awake = awake
			q.countComputing(r, q.computes(r, now))
		}
	}
}

// Watched reports whether Computes has any effect on a run.
func (r *Request) Watched() bool { return r.need.isProgram() }

// computes reports whether a run counts as computing. One that sleeps still counts for as long as its work usually takes: it may
// sleep first and compute later, and many of those would wake together.
func (q *Queue) computes(r *Request, now time.Time) bool {
	if r.need.included {
		return r.awake && now.Sub(r.started) < q.stayInWindow()
	}
	return r.awake || r.need.tickets > 0 && now.Sub(r.started) < r.need.cpu*ticketsPerCore/time.Duration(r.need.tickets)
}

func (q *Queue) countComputing(r *Request, computes bool) {
	if r.counted == computes {
		return
	}
	n, before := -1, min(r.line.ofGroup.tickets, 1)
	r.counted = computes
	if computes {
		n = 1
	}
	for _, s := range q.shares(r.line) {
		s.tickets += n * r.need.tickets
		if r.need.light {
			s.light += n
		} else if r.need.included {
			s.included += n
		}
	}
	q.computing += min(r.line.ofGroup.tickets, 1) - before
}
