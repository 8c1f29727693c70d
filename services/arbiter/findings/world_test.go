package findings

import (
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// service reports whether a request fails that a node sends at some time after noon.
type service func(node string, at time.Duration) bool

func healthy(string, time.Duration) bool { return false }

// world is one check, whose nodes take turns and answer the real rounds. Each book stands for an arbiter.
type world struct {
	def     events.Definition
	sites   map[string]string // by node
	up      events.Status     // of a run that doesn't fail
	planned bool
	retries bool // a run that fails is tried once more
	books   []*Book

	state  *round.State
	now    time.Time
	serial uint64 // of results and records
	turn   int
	stored map[events.FindingKind][]events.Finding // all that was written
}

var nodes = []string{"fra", "nyc", "sin"}

func newWorld(changes ...func(*world)) *world {
	w := &world{
		def: events.Definition{
			Run: events.Run{Check: https, Plugin: "https", Timeout: events.Millis(time.Second)}, Interval: events.Millis(time.Minute), Agree: 2,
		},
		sites: map[string]string{"fra": "fra", "nyc": "nyc", "sin": "sin"}, up: events.OK, books: []*Book{New("fra")},
		state: round.New("fra"), now: noon, stored: map[events.FindingKind][]events.Finding{},
	}
	for _, change := range changes {
		change(w)
	}
	for _, node := range nodes {
		w.apply(round.NodePresent{Presence: &events.Presence{Node: node, Site: w.sites[node], Plugins: []string{"https"}}}, healthy)
	}
	w.apply(round.CatalogChanged{Checks: []events.Definition{w.def}}, healthy)
	return w
}

// pass lets time pass, and returns all that was ever written about the check being flaky.
func (w *world) pass(d time.Duration, fails service) []events.Finding {
	step := w.def.Interval.Duration() / time.Duration(len(nodes))
	for end := w.now.Add(d); w.now.Before(end); w.now = w.now.Add(step) {
		w.run(nodes[w.turn%len(nodes)], "", fails)
		w.turn++
		for _, b := range w.books {
			w.look(b)
		}
	}
	return w.stored[events.FindingFlaky]
}

func (w *world) run(node, confirms string, fails service) {
	w.serial++
	r := &events.Result{ID: strconv.FormatUint(w.serial, 10), Confirms: confirms, Node: node, Site: w.sites[node], Check: https, Status: w.up}
	if fails(node, w.now.Sub(noon)) {
		r.Status = events.Fail
		r.Output = "status 500"
	}
	if w.retries && r.Status == events.Fail && !fails(node, w.now.Sub(noon)) {
		r.Status = w.up
		r.FailedTries = 1
		r.FailedOutput = r.Output
		r.Output = "status 200"
	}
	w.apply(round.Arrived{Result: r}, fails)
}

func (w *world) apply(in round.Input, fails service) {
	decisions := round.Apply(w.state, in, w.now)
	for _, b := range w.books {
		b.Watch(w.state, in, decisions, func(events.Check) bool { return w.planned }, w.now)
	}
	for _, d := range decisions {
		switch d.Kind {
		case round.Ask:
			for _, node := range d.Confirmation.Nodes {
				w.run(node, d.Round, fails)
			}
		case round.ProposeOpened, round.ProposeClosed:
			w.apply(round.Committed{Outage: d.Outage, Seq: d.Last + 1}, fails)
		default:
		}
	}
}

func (w *world) look(b *Book) {
	reports := func(yield func(Reports) bool) {
		for r := range round.Unusual(w.state, b.Has) {
			yield(Reports(r)) // There is only one.
		}
	}
	for _, c := range b.Look(w.now, reports, func(c events.Check) bool { return round.IsConfigured(w.state, c) }) {
		w.serial++
		w.stored[c.Kind] = append(w.stored[c.Kind], c.Finding)
		for _, each := range w.books {
			each.Know(c.Finding, w.serial)
		}
	}
}
