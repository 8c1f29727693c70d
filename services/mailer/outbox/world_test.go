package outbox

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// These tests are stories. A world has some mailers, a bus that works at once (bus_test.go), inboxes (inbox_test.go) and a clock. Nothing
// goes wrong unless the story says so (fault_test.go). Package tests/sim leaves that to chance.

// noon is when each story begins. It is a Sunday.
var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

const (
	second = time.Second
	minute = time.Minute
	hour   = time.Hour

	ann, bob, cat, boss = "ann@example.com", "bob@example.com", "cat@example.com", "boss@example.com"
	hook, pager         = "webhook/ops", "pagerduty/ops"
	www, db             = "www/ssh", "db/ssh"
)

type world struct {
	t       testing.TB
	now     time.Time
	conf    events.Contribution
	catalog events.Catalog
	nodes   []*node
	a, b, c *node
	todo    []func()
	agenda  []appointment // the next one first
	faults  []*fault
	broken  map[events.Check]bool // what a run of a check finds
	open    map[events.Check]events.Outage
	alerts  map[events.Check]*events.Alert // checks that prometheus reports on
	present time.Time
	format  int              // of new outages; 0: the safety net doesn't apply
	noRoom  func(Store) bool // the writes that RECORDS refuses because it is full; nil: none
	bus

	inbox    []mail
	attempts int // Sends
	problems map[string]bool

	ahead map[string]time.Duration // by how much the clock of a node is wrong, from its next start on
}

type appointment struct {
	at time.Time
	do func()
}

// node is one run of a mailer.
type node struct {
	*State
	w            *world
	frozen, dead bool
	backlog      []func() // what waits until it is no longer frozen
	disk         []events.Told
	lacks        string // it has no route to this recipient
	deaf         bool   // it gets no plain messages
	ahead        time.Duration
}

// newWorld starts the mailers a, b and c, or fewer, a minute before noon. Without recipients there is ann.
func newWorld(t testing.TB, mailers int, recipients ...events.Recipient) *world {
	if t, ok := t.(*testing.T); ok {
		t.Parallel()
	}
	w := &world{
		t: t, now: noon.Add(-minute), bus: newBus(), broken: map[events.Check]bool{}, open: map[events.Check]events.Outage{}, problems: map[string]bool{},
	}
	if len(recipients) == 0 {
		recipients = []events.Recipient{to(ann)}
	}
	w.conf = events.Contribution{Node: "a", Recipients: recipients, Rotas: []events.Rota{{
		Name: "ops", Turns: []events.Turn{{Days: 7, First: "2026-02-27", At: "09:00", People: []string{ann, bob, cat}}},
	}}}
	w.checks(www, db, "gw/ping")
	for _, name := range []string{"a", "b", "c"}[:mailers] {
		w.start(name, nil)
	}
	w.wait(minute)
	return w
}

func to(address string) events.Recipient { return events.Recipient{Address: address, Operator: true} }

func after(d time.Duration, address string) events.Recipient {
	return events.Recipient{Address: address, After: events.Millis(d)}
}

// between returns hours of a recipient or a turn, counted from noon.
func between(from, until time.Duration) events.Window {
	return events.Window{From: noon.Add(from), Until: noon.Add(until)}
}

func check(name string) events.Check {
	host, test, _ := strings.Cut(name, "/")
	return events.Check{Host: host, Test: test}
}

// checks adds checks that run each minute, without reminders.
func (w *world) checks(names ...string) []string {
	w.edit(func(c *events.Contribution) {
		for _, name := range names {
			c.Checks = append(c.Checks, events.Definition{
				Check: check(name), Timeout: events.Millis(10 * second), Interval: events.Millis(minute), Agree: 1,
			})
		}
	})
	return names
}

// many adds checks, whose names have a number.
func (w *world) many(n int, format string) (names []string) {
	for i := range n {
		names = append(names, fmt.Sprintf(format, i+1))
	}
	return w.checks(names...)
}

func (w *world) remind(every time.Duration) {
	w.edit(func(c *events.Contribution) {
		for i := range c.Checks {
			c.Checks[i].Remind = events.Millis(every)
		}
	})
}

func (w *world) edit(change func(*events.Contribution)) {
	change(&w.conf)
	w.conf.Time = w.now
	w.catalog = events.Merge([]events.Contribution{w.conf})
	for _, n := range w.nodes {
		n.give(Configured{w.catalog})
	}
	w.run()
}

func (w *world) start(name string, disk []events.Told) {
	n := &node{w: w, disk: disk, ahead: w.ahead[name]}
	n.State = New(Options{
		Node: name, Server: "smtp", Flapping: quiet.FlapsAfter, Timing: DefaultTiming, Journal: disk,
		Traits: func(to string) Traits {
			return Traits{Apart: to == pager, Incidents: to == pager, NoPauses: to == pager || to == hook, NeedsFile: to == hook}
		},
	}, n.clock())
	w.nodes = append(slices.DeleteFunc(w.nodes, func(o *node) bool { return o.Node == name }), n)
	*map[string]**node{"a": &w.a, "b": &w.b, "c": &w.c}[name] = n
	n.give(Configured{w.catalog})
	w.present = time.Time{}
	w.run()
}

// soon does something when the node runs.
func (n *node) soon(do func()) {
	n.w.todo = append(n.w.todo, func() {
		if n.frozen {
			n.backlog = append(n.backlog, do)
		} else if !n.dead {
			do()
		}
	})
}

func (n *node) give(in Input) { n.soon(func() { n.step(in) }) }

func (n *node) step(in Input) {
	n.trace("<", in)
	n.Step(in, n.clock())
	for _, e := range n.Ready() {
		n.trace(">", e.Do)
		n.soon(func() { n.carryOut(e) })
	}
}

var trace = flag.Bool("trace-steps", false, "print the inputs and effects of each mailer; for one test")

func (n *node) trace(arrow string, what any) {
	if _, dull := what.(Present); *trace && !dull {
		fmt.Printf("%v %s %s %T %+v\n", n.w.now.Sub(noon), n.Node, arrow, what, what)
	}
}

func (n *node) clock() time.Time { return n.w.now.Add(n.ahead) }

// nextTick is Next by the world's clock.
func (n *node) nextTick() time.Time {
	if at := n.Next(); !at.IsZero() {
		return at.Add(-n.ahead)
	}
	return time.Time{}
}

func (n *node) runs() bool { return !n.frozen && !n.dead }

// tell gives a plain message to all mailers.
func (w *world) tell(in Input) {
	for _, n := range w.nodes {
		if !n.deaf {
			n.give(in)
		}
	}
}

// run does all that takes no time.
func (w *world) run() {
	if w.now.Sub(w.present) >= events.PresenceInterval {
		w.present = w.now
		for _, n := range w.nodes {
			if n.runs() {
				w.tell(Present{events.Presence{Node: n.Node, Site: n.Node}})
			}
		}
	}
	for steps := 0; len(w.todo) > 0 || w.handOut(); steps++ {
		do := w.todo[0]
		w.todo = w.todo[1:]
		if do(); steps > 10_000+100*len(w.conf.Checks) {
			w.t.Fatalf("%v: the mailers don't come to rest", w.now.Sub(noon))
		}
	}
}

func (w *world) after(d time.Duration, do func()) {
	at := w.now.Add(d)
	i, _ := slices.BinarySearchFunc(w.agenda, at, func(a appointment, at time.Time) int { return cmp.Or(a.at.Compare(at), -1) })
	w.agenda = slices.Insert(w.agenda, i, appointment{at, do})
}

// wait lets time pass.
func (w *world) wait(d time.Duration) {
	for end, still := w.now.Add(d), 0; ; still++ {
		w.run()
		next := end.Add(1)
		if len(w.agenda) > 0 {
			next = moment.Sooner(next, w.agenda[0].at)
		}
		for _, n := range w.nodes {
			if n.runs() {
				next = moment.Sooner(next, n.nextTick())
			}
		}
		if next.After(w.now) {
			w.now, still = moment.Sooner(next, end), 0
		} else if still > 1000+len(w.conf.Checks) {
			w.t.Fatalf("%v: a mailer needs a Tick again and again", w.now.Sub(noon))
		}
		for _, n := range w.nodes {
			if n.runs() {
				n.now = n.clock() // This is all that the Ticks of each second would have done.
			}
		}
		if next.After(end) {
			return
		}
		w.run()
		for len(w.agenda) > 0 && !w.agenda[0].at.After(w.now) {
			w.todo, w.agenda = append(w.todo, w.agenda[0].do), w.agenda[1:]
		}
		for _, n := range w.nodes {
			if at := n.nextTick(); n.runs() && !at.IsZero() && !at.After(w.now) {
				n.give(Tick{})
			}
		}
	}
}

// decide returns the next event of a check, as the arbiter of node a decides it.
func (w *world) decide(name string, e events.Event) Event {
	c := check(name)
	o := w.open[c]
	vote := events.NodeVote{Node: "a", Site: "a", Vote: events.Up, Status: events.OK, Time: w.now}
	if w.broken[c] = e == events.Opened; e == events.Opened {
		w.count++
		o = events.Outage{V: events.Version, Outage: events.OutageID(c, fmt.Sprint("r", w.count)), Check: c, Opened: w.now, Agree: 1, Able: 1, By: "a", Format: w.format}
		if o.Alert = w.alerts[c]; o.Alert != nil {
			o.ReportedBy = "prometheus"
		}
		vote.Vote, vote.Status, o.Note = events.Down, events.Fail, w.catalog.Checks[c].Note
	}
	if o.ID, o.Event, o.Time, o.Votes = events.EventID(o.Outage, e), e, w.now, nil; e != events.Removed {
		o.Votes = []events.NodeVote{vote}
	}
	w.open[c] = o
	return Event{Outage: &o}
}

func (w *world) happens(e events.Event, names []string) {
	for _, name := range names {
		w.commit(w.decide(name, e))
	}
}

func (w *world) down(names ...string) { w.happens(events.Opened, names) }
func (w *world) up(names ...string)   { w.happens(events.Closed, names) }

// flap makes a check fail so many times, for a while each.
func (w *world) flap(name string, times int, each time.Duration) {
	for range times {
		w.down(name)
		w.wait(each)
		w.up(name)
		w.wait(each)
	}
}

// trouble returns an event about node x.
func (w *world) trouble(e events.TroubleEvent, step int) Event {
	k := events.TroubleKey{Kind: events.TroubleNode, Node: "x"}
	id := events.TroubleID(k, noon)
	return Event{Trouble: &events.Trouble{
		V: events.Version, ID: events.TroubleEventID(id, step), Trouble: id, Step: step, TroubleKey: k, Event: e, Time: w.now, Began: noon, By: "a",
	}}
}

// announce is an arbiter that can't commit an event.
func (w *world) announce(e Event) {
	if w.logged[e.told().ID] || w.now.Sub(e.decided()) > 10*minute {
		return
	}
	w.tell(Uncommitted{events.Uncommitted{By: "a", Since: e.decided(), Outage: e.Outage, Trouble: e.Trouble}})
	w.after(5*second, func() { w.announce(e) })
}

func (w *world) silence(pattern string, from, until time.Duration) {
	s := events.Silence{ID: fmt.Sprint(pattern, from), Pattern: pattern, From: noon.Add(from), Until: noon.Add(until), By: "ann"}
	w.silences[s.ID] = s
	w.tell(Silenced{s})
	w.run()
}

func (w *world) remark(name string, k events.RemarkKind) {
	o := w.open[check(name)]
	w.putRemark(events.Remark{ID: events.RemarkID(o.Outage, k, 1), Outage: o.Outage, Check: o.Check, Kind: k, Step: 1, Time: w.now, By: "ann"})
	w.run()
}

func (w *world) acknowledge(name string) { w.remark(name, events.Acknowledged) }
