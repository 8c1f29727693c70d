package beats

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

var check = events.Check{Host: "db.example.com", Test: "backup"}

type fault string

const (
	well     fault = ""
	killed   fault = "is killed"
	frozen   fault = "freezes"
	isolated fault = "loses its network"
	split    fault = "is cut off from the other nodes"
	island   fault = "is cut off together with the job"
)

// noticed is how long it takes a node to notice that it reaches no other one.
const noticed = 3 * time.Second

type node struct {
	name         string
	fault        fault
	since, until time.Time // of the fault

	book     *beat.Book
	notes    []beat.Note // the journal, like self
	self     beat.Self
	synced   int
	rounds   *round.State
	troubles *trouble.State
	sees     map[string]bool
	contact  time.Time // with another node
	outages  int       // how much of each log it has read
	reports  int
}

func (n *node) runs() bool { return n.fault != killed && n.fault != frozen }

type world struct {
	rnd     *rand.Rand
	now     time.Time
	spec    beat.Spec
	def     events.Definition
	nodes   []*node
	outages []*events.Outage
	reports []*events.Trouble // about blind checks
	changed time.Time         // when a fault last began or ended
	results int
	story   strings.Builder
}

func (w *world) logf(format string, args ...any) {
	fmt.Fprintf(&w.story, "%s %s\n", w.now.Format("01-02 15:04:05"), fmt.Sprintf(format, args...))
}

func (w *world) linked(a, b *node) bool {
	return a.runs() && b.runs() && (a == b || a.fault == well && b.fault == well)
}

func (w *world) peers(n *node) []*node {
	return slices.DeleteFunc(slices.Clone(w.nodes), func(o *node) bool { return o == n || !w.linked(n, o) })
}

func (w *world) hasMajority(n *node) bool {
	return slices.ContainsFunc(w.nodes, func(o *node) bool { return o != n && w.linked(n, o) })
}

func (w *world) start(n *node) {
	n.book, n.rounds, n.troubles = beat.NewBook(n.name, false), round.New(n.name), trouble.New(n.name, trouble.DefaultRules())
	n.sees, n.outages, n.reports, n.contact = map[string]bool{}, 0, 0, time.Time{}
	n.notes = n.notes[:n.synced]
	for _, note := range n.notes {
		n.book.Recall(note, w.now)
	}
	n.book.RecallSelf(n.self)
	n.notes = append(n.notes, n.book.Configure([]beat.Configured{{Check: check, Spec: w.spec, Edited: w.def.Edited}}, w.now)...)
	n.synced = len(n.notes)
	w.arbitrate(n, round.CatalogChanged{Checks: []events.Definition{w.def}})
}

// step is one second of all nodes.
func (w *world) step() {
	for _, n := range w.nodes {
		if n.fault != well && !w.now.Before(n.until) {
			was := n.fault
			n.fault, w.changed = well, w.now
			if w.logf("%s is back", n.name); was == killed {
				w.start(n)
			}
		}
	}
	for _, n := range w.nodes {
		if n.runs() {
			w.tick(n)
		}
	}
	interval := int64(w.def.Interval.Duration() / time.Second)
	for i, n := range w.nodes {
		if n.runs() && (w.now.Unix()+int64(i)*interval/3)%interval == 0 {
			w.run(n, "")
		}
	}
}

func (w *world) tick(n *node) {
	for _, o := range w.nodes {
		linked := w.linked(n, o)
		if linked && o != n {
			n.contact = w.now
			n.book.Heard(o.name, w.now)
		}
		if linked != n.sees[o.name] {
			if n.sees[o.name] = linked; linked {
				w.arbitrate(n, round.NodePresent{Presence: &events.Presence{Node: o.name, Site: o.name, Plugins: []string{events.BeatPlugin}}})
			} else {
				w.arbitrate(n, round.NodeGone{Node: o.name})
			}
		}
	}
	n.book.Tick(!w.alone(n), w.now)
	n.synced = len(n.notes)
	w.follow(n)
	if w.now.Unix()%5 == 0 {
		w.arbitrate(n, round.Tick{})
		w.report(n, trouble.Majority{There: w.hasMajority(n)})
	}
}

func (w *world) alone(n *node) bool { return w.now.Sub(n.contact) >= noticed }

// follow lets a node read what the logs have.
func (w *world) follow(n *node) {
	for w.hasMajority(n) && n.outages < len(w.outages) {
		o := w.outages[n.outages]
		n.outages++
		n.book.Follow(o, w.now)
		w.arbitrate(n, round.Committed{Outage: o, Seq: uint64(n.outages)})
	}
	for w.hasMajority(n) && n.reports < len(w.reports) {
		n.reports++
		w.report(n, trouble.Committed{Trouble: w.reports[n.reports-1], Seq: uint64(n.reports)})
	}
}

// receive is a request of the job to a node. It reports whether the reply is 200.
func (w *world) receive(n *node, b beat.Beat) bool {
	islands := slices.ContainsFunc(w.nodes, func(o *node) bool { return o.fault == island })
	if n.fault != island && (islands || n.fault != well && n.fault != split) {
		return false
	}
	note := n.book.Receive(check, b, w.now)
	n.notes = append(n.notes, note)
	n.synced = len(n.notes)
	for _, o := range w.peers(n) {
		if w.rnd.IntN(5) > 0 {
			w.learn(o, note)
		}
	}
	for _, o := range append(w.peers(n), n) {
		if o.book.Turned(check, w.now) {
			w.run(o, "")
		}
	}
	return true
}

func (w *world) learn(n *node, note beat.Note) {
	if kept, news := n.book.Merge(note, w.now); news {
		n.notes = append(n.notes, kept)
	}
}

// run is a job or a confirmation on one node.
func (w *world) run(n *node, confirms string) {
	v, final := n.book.Look(check, w.now)
	if !final {
		var answers []beat.Answer
		for _, o := range w.peers(n) {
			if w.learn(o, n.book.Answer(check, w.now).Note); slices.Contains(n.book.Awaited(w.now), o.name) {
				answers = append(answers, o.book.Answer(check, w.now))
				w.learn(n, answers[len(answers)-1].Note)
			}
		}
		v = n.book.Judge(check, answers, w.now)
	}
	w.results++
	r := &events.Result{ID: fmt.Sprint("r", w.results), Confirms: confirms, Node: n.name, Site: n.name, Check: check, Status: v.Status, Output: v.Output}
	var later []func()
	for _, o := range append(w.peers(n), n) { // All get the result before any answer to it.
		decisions := round.Apply(o.rounds, round.Arrived{Result: r}, w.now)
		later = append(later, func() { w.carryOut(o, decisions) })
	}
	for _, do := range later {
		do()
	}
}

func (w *world) arbitrate(n *node, in round.Input) { w.carryOut(n, round.Apply(n.rounds, in, w.now)) }

func (w *world) carryOut(n *node, decisions []round.Decision) {
	for _, d := range decisions {
		switch d.Kind {
		case round.Ask:
			for _, o := range append(w.peers(n), n) {
				if v, _ := viewOf(n.rounds, check); v.Round == d.Round && slices.Contains(d.Confirmation.Nodes, o.name) {
					w.run(o, d.Confirmation.ID)
				}
			}
		case round.ProposeOpened, round.ProposeClosed:
			if w.hasMajority(n) && d.Last == uint64(len(w.outages)) {
				w.outages = append(w.outages, d.Outage)
				w.logf("outage %s: %v", d.Outage.Event, d.Outage.Votes)
			}
			w.follow(n)
			w.arbitrate(n, round.ProposalFailed{Check: check, ID: d.Outage.ID})
		case round.Blind:
			w.report(n, trouble.Blind{Check: events.BlindCheck{Check: check, Able: d.Able, Agree: d.Agree, Reason: d.Reason}, Code: d.Code})
		case round.NotBlind:
			w.report(n, trouble.NotBlind{Check: check})
		default:
		}
	}
	if able, agree, _ := round.Judges(n.rounds, check); len(trouble.Presumed(n.troubles)) > 0 && able >= agree && w.now.Sub(w.changed) > w.def.Interval.Duration() {
		w.report(n, trouble.NotBlind{Check: check})
	}
}

func (w *world) report(n *node, in trouble.Input) {
	for _, d := range trouble.Apply(n.troubles, in, w.now) {
		if d.Kind != trouble.Propose {
			continue
		}
		if d.Trouble.Kind == events.TroubleBlind && w.hasMajority(n) && d.Last == uint64(len(w.reports)) {
			w.reports = append(w.reports, d.Trouble)
			w.logf("blind %s: %s", d.Trouble.Event, d.Trouble.Reason)
		}
		w.follow(n)
		w.report(n, trouble.ProposalFailed{Key: d.Trouble.TroubleKey, ID: d.Trouble.ID})
	}
}

func (w *world) hit(n *node, f fault, d time.Duration) {
	if n.fault != well {
		return
	}
	n.fault, n.since, n.until, w.changed = f, w.now, w.now.Add(d), w.now
	n.self = n.book.Self(true)
	w.logf("%s %s for %v", n.name, f, d)
}

func (w *world) down() bool {
	return len(w.outages) > 0 && w.outages[len(w.outages)-1].Event == events.Opened
}

func (w *world) blind() bool {
	return len(w.reports) > 0 && w.reports[len(w.reports)-1].Event != events.Ended
}

// viewOf returns the view of one check; false if the check is unknown.
func viewOf(s *round.State, c events.Check) (round.View, bool) {
	for _, v := range round.Overview(s) {
		if v.Check == c {
			return v, true
		}
	}
	return round.View{}, false
}
