package quiet

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// noon is when these tests begin.
var noon = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

// tester is what testing.T and rapid.T have in common.
type tester interface {
	Helper()
	Fatal(...any)
	Fatalf(string, ...any)
	Errorf(string, ...any)
}

// world simulates some mailers that share one log, and records whom they notify of what.
type world struct {
	t       tester
	now     time.Time
	conf    events.Contribution
	books   []*Book
	log     []any // events and remarks, in their order
	opened  map[events.Check]events.Outage
	n       int
	told    []string
	remarks map[string]bool // by id
	notices map[string]bool // by what a notice's id is made of
	open    []events.Outage // openings that wait for a check of the parents
	healthy bool            // a check of the parents finds that they are up
	dies    bool            // the mailer that notifies people next dies before it stores the remark
	some    bool            // some people have already been notified of the next event, without a majority

	acknowledged map[events.Check]int // how often

	believed map[events.Check]bool // what people think is down
	heard    map[string]time.Time  // by outage: when people were last notified that it is down
}

func newWorld(t tester, c events.Contribution, mailers int) *world {
	w := &world{t: t, now: noon, opened: map[events.Check]events.Outage{}, remarks: map[string]bool{}, notices: map[string]bool{}, healthy: true}
	w.conf, w.acknowledged = c, map[events.Check]int{}
	w.believed, w.heard = map[events.Check]bool{}, map[string]time.Time{}
	for i := range mailers {
		b := New(fmt.Sprintf("mailer-%d", i+1), FlapsAfter)
		b.Catalog(events.Merge([]events.Contribution{c}), noon.Add(-time.Hour))
		w.books = append(w.books, b)
	}
	return w
}

// check parses "www/ssh".
func check(s string) events.Check {
	host, test, _ := strings.Cut(s, "/")
	return events.Check{Host: host, Test: test}
}

// checks configures checks that run each minute, with a reminder every 4 h.
func checks(names ...string) (c events.Contribution) {
	c.Node = "a"
	for _, n := range names {
		c.Checks = append(c.Checks, events.Definition{
			Check: check(n), Timeout: events.Millis(10 * time.Second), Interval: events.Millis(time.Minute), Agree: 2,
			Remind: events.Millis(events.DefaultRemind),
		})
	}
	return c
}

// happens commits an event, and lets one of the mailers decide.
func (w *world) happens(o events.Outage) {
	w.log = append(w.log, o)
	for _, b := range w.books {
		b.Outage(o)
	}
	w.judge(o, false)
}

func (w *world) judge(o events.Outage, looked bool) {
	w.n++
	b := w.books[w.n%len(w.books)]
	if o.Event.Ends() && slices.ContainsFunc(w.open, func(x events.Outage) bool { return x.Outage == o.Outage }) {
		w.open = append(w.open, o) // Package outbox asks about the events of an outage in their order.
		return
	}
	if w.some {
		w.some = false
		w.notified(o.Check, o.Outage)
	}
	d := b.Judge(o, looked, w.now)
	switch {
	case len(d.Parents) > 0 && w.healthy:
		w.judge(o, true)
	case len(d.Parents) > 0:
		w.open = append(w.open, o)
	case !w.carryOut(d, string(o.Event), o.Outage):
		w.judge(o, true) // The event is delivered again.
	}
}

// notice is the usual notice that an outage began.
type notice struct {
	check  events.Check
	outage string
	at     time.Time
}

func (w *world) notified(c events.Check, outage string) {
	w.log = append(w.log, notice{c, outage, w.now})
	for _, b := range w.books {
		b.Notified(c, outage, w.now)
	}
}

// looked ends all checks of parents.
func (w *world) looked() {
	open := w.open
	w.open = nil
	for _, o := range open {
		w.judge(o, true)
	}
}

// carryOut notifies people, and gives the remark to all mailers. It returns false if the mailer died in between.
func (w *world) carryOut(d Decision, event, outage string) bool {
	what := strings.ToUpper(event)
	id := outage + event
	if d.Remark != nil {
		what, id = strings.ToUpper(string(d.Remark.Kind)), d.Remark.ID
	}
	if d.Notify && !w.notices[id] {
		w.notices[id] = true
		w.say("%s %s", what, d.Check)
		w.hear(d, event, outage)
		if event == string(events.Opened) && d.Remark == nil {
			w.notified(d.Check, outage)
		}
	}
	if d.Notify && w.dies {
		w.dies = false
		w.restart(w.n % len(w.books))
		return false
	}
	if d.Remark == nil || w.remarks[d.Remark.ID] {
		return true
	}
	if _, err := events.Encode(d.Remark); err != nil {
		w.t.Fatal(err)
	}
	w.remarks[d.Remark.ID] = true
	w.log = append(w.log, *d.Remark)
	if d.Remark.Kind == events.Suppressed {
		w.say("(%s %s: %s)", d.Remark.Event, d.Check, d.Remark.Cause)
	}
	for _, b := range w.books {
		b.Remark(w.garbled(*d.Remark))
	}
	return true
}

// garbled returns a remark without the words of a wait. It wants an older mailer to read from the words what the fields say.
func (w *world) garbled(r events.Remark) events.Remark {
	old := events.Remark{Reason: r.Reason}
	waits := r.Cause == events.ByFor && r.Event == events.Opened
	if remarkcode.IsFirst(&old) != (r.Code == remarkcode.First) || remarkcode.SaysWait(&old, r.For.Duration(), r.Code) != waits {
		w.t.Fatal("the words and the fields differ: ", r)
	}
	if waits {
		r.Reason = "nonsense"
	}
	return r
}

// hear records what people know after a notification.
func (w *world) hear(d Decision, event, outage string) {
	down := event == string(events.Opened)
	if d.Remark != nil {
		down, outage = d.Remark.Kind != events.Steady, d.Remark.Outage
	}
	w.believed[d.Check] = down
	if !down {
		return
	}
	least := SteadyAfter
	saysFlapping := func(entry any) bool {
		r, _ := entry.(events.Remark)
		return r.Outage == outage && r.Kind == events.Flapping
	}
	isFirstReminder := d.Remark != nil && d.Remark.Kind == events.Reminded && d.Remark.Step == 1
	if isFirstReminder && slices.ContainsFunc(w.log, saysFlapping) {
		least = 5 * time.Minute
	}
	if at, ok := w.heard[outage]; ok && w.now.Sub(at) < least {
		w.t.Errorf("%v: people were notified %v ago that %s is down", w.now, w.now.Sub(at), d.Check)
	}
	w.heard[outage] = w.now
}

func (w *world) say(format string, args ...any) {
	w.told = append(w.told, w.now.Format("15:04 ")+fmt.Sprintf(format, args...))
}

func (w *world) down(names ...string) {
	for _, n := range names {
		c := check(n)
		w.n++
		id := events.OutageID(c, fmt.Sprint(w.n))
		o := events.Outage{ID: events.EventID(id, events.Opened), Outage: id, Event: events.Opened, Check: c, Time: w.now, Opened: w.now}
		w.opened[c] = o
		w.happens(o)
	}
}

func (w *world) up(names ...string) {
	for _, n := range names {
		o := w.opened[check(n)]
		delete(w.opened, check(n))
		o.ID, o.Event, o.Time = events.EventID(o.Outage, events.Closed), events.Closed, w.now
		w.happens(o)
	}
}

// remove ends the outage of a check because it is removed from the configuration.
func (w *world) remove(name string) {
	w.configure(func(c events.Check) bool { return c != check(name) })
	o := w.opened[check(name)]
	delete(w.opened, check(name))
	o.ID, o.Event, o.Time = events.EventID(o.Outage, events.Removed), events.Removed, w.now
	w.happens(o)
}

// configure removes all other checks from the configuration.
func (w *world) configure(keep func(events.Check) bool) {
	now := events.Merge([]events.Contribution{w.conf})
	maps.DeleteFunc(now.Checks, func(c events.Check, _ events.Definition) bool { return !keep(c) })
	for _, b := range w.books {
		b.Catalog(now, w.now)
	}
}

func all(events.Check) bool { return true }

// wait lets time pass. All mailers do what is due at every moment that they have announced. No check of parents takes longer
// than ParentTimeout.
func (w *world) wait(d time.Duration) {
	for end := w.now.Add(d); ; {
		next := w.due()
		if len(w.open) > 0 {
			if at := w.open[0].Opened.Add(ParentTimeout); at.After(w.now) && (next.IsZero() || at.Before(next)) {
				next = at
			} else if !at.After(w.now) {
				w.looked()
				continue
			}
		}
		if next.IsZero() || next.After(end) {
			w.now = end
			w.due()
			return
		}
		if !next.After(w.now) {
			w.t.Fatalf("%v: due again at %v", w.now, next)
		}
		w.now = next
	}
}

func (w *world) due() (next time.Time) {
	for { // What is due may make more due, but not for ever.
		var all []Decision
		for _, b := range w.books {
			for _, c := range slices.SortedFunc(maps.Keys(b.checks), events.Check.Compare) {
				d, at := b.Due(c, w.now)
				if next = moment.Sooner(next, at); d.Remark != nil {
					all = append(all, d)
				}
			}
		}
		if len(all) == 0 {
			return next
		}
		for _, d := range all {
			w.carryOut(d, "", "")
		}
		next = time.Time{}
		if len(w.told) > 10_000 {
			w.t.Fatal("no end of it")
		}
	}
}

func (w *world) silence(pattern string, d time.Duration) events.Silence {
	s := events.Silence{ID: fmt.Sprintf("s%d", len(w.log)), Pattern: pattern, From: w.now, Until: w.now.Add(d), By: "ann", Because: "new firewall"}
	w.set(s)
	return s
}

func (w *world) set(s events.Silence) {
	w.log = append(w.log, s)
	for _, b := range w.books {
		b.Silence(s, w.now)
	}
}

func (w *world) acknowledge(name string) {
	w.remark(name, events.Acknowledged, w.acknowledged[check(name)]+1)
	w.acknowledged[check(name)]++
}

// unacknowledge undoes the latest acknowledgement.
func (w *world) unacknowledge(name string) {
	w.remark(name, events.Unacknowledged, w.acknowledged[check(name)])
}

// remark stores what an operator did about an open outage.
func (w *world) remark(name string, k events.RemarkKind, step int) {
	o := w.opened[check(name)]
	r := events.Remark{ID: events.RemarkID(o.Outage, k, step), Outage: o.Outage, Check: o.Check, Kind: k, Step: step, Time: w.now, By: "ann"}
	w.log = append(w.log, r)
	for _, b := range w.books {
		b.Remark(r)
	}
}

// restart makes a mailer lose its book and read the logs again.
func (w *world) restart(i int) {
	old := w.books[i]
	b := New(old.by, FlapsAfter)
	b.Catalog(old.catalog, w.now)
	w.books[i] = b
	for _, m := range w.log {
		switch m := m.(type) {
		case events.Outage:
			b.Outage(m)
		case events.Remark:
			b.Remark(m)
		case events.Silence:
			b.Silence(m, w.now)
		case notice:
			b.Notified(m.check, m.outage, m.at)
		}
	}
}

func (w *world) want(lines ...string) {
	w.t.Helper()
	if !slices.Equal(w.told, lines) {
		w.t.Errorf("people were notified of\n%s\nwant\n%s", strings.Join(w.told, "\n"), strings.Join(lines, "\n"))
	}
}
