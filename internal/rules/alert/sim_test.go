package alert_test

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var seeds = flag.Uint64("seeds", 60, "how many stories the simulator runs")

// told is a report, and the number of the firing that its sender means; 0 if it has no times.
type told struct {
	alert.Report
	firing int
}

// referee follows the manual for one alert. It hears each accepted report once, in order, with the time of its receipt.
type referee struct {
	level            string // "", "down" or "warning"
	firing, resolved int
	starts, heard    time.Time // of the present firing: when it began by the sender's clock, and when it was last received
	ended            time.Time // when the last resolve was received
	fired            time.Time // when the last outage was due
	events           []string
	warnings         int
	waiting          *told // a late firing
}

func (j *referee) hear(r told, at time.Time) {
	level, end := "", "removed"
	switch r.Action {
	case alert.Fire:
		isLate := r.firing > 0 && r.firing <= j.resolved && at.Sub(j.ended) < 4*time.Minute
		if isLate && j.level == "" {
			j.waiting = &r
		}
		if isLate && (j.level == "" || r.firing < j.firing) {
			return
		}
		if r.Starts.Sub(j.heard) > time.Minute && r.Starts.Sub(j.starts) > time.Minute {
			j.become("", end, at) // It has begun anew.
		}
		if j.level == "" {
			j.firing, j.starts = 0, time.Time{}
		}
		j.starts, j.heard = moment.Later(j.starts, r.Starts), moment.Later(j.heard, at)
		j.firing, j.waiting, level = max(j.firing, r.firing), nil, "down"
		if r.Warning && j.level != "down" {
			level = "warning"
		}
	case alert.Resolve:
		if j.resolved, j.ended, end = max(j.resolved, r.firing), moment.Later(j.ended, at), "closed"; r.firing < j.firing {
			return // the resolve of an earlier firing
		}
	case alert.Acknowledge:
		return
	case alert.Close:
	}
	j.become(level, end, at)
}

func (j *referee) become(level, end string, at time.Time) {
	switch {
	case level == j.level:
		return
	case j.level == "down":
		j.events = append(j.events, end)
	case level == "down":
		j.events, j.fired = append(j.events, "opened"), at
	}
	if j.level = level; level == "warning" {
		j.warnings++
	}
}

// sender invents the reports about one alert.
type sender struct {
	key    string
	timed  bool
	firing int
	starts time.Time
	over   bool
	sent   []told
	turns  []turn
	ahead  time.Duration // its clock
	referee
}

func (s *sender) next(w *world) told {
	r, clock := told{Report: fire(s.key)}, w.now.Add(s.ahead)
	switch dice := w.rand.IntN(12); {
	case dice < 3 && len(s.sent) > 0:
		return s.sent[w.rand.IntN(len(s.sent))] // a duplicate, however late
	case dice == 3:
		return told{Action: alert.Close, Check: alert.CheckOf(r.Report), By: "ann"}
	case dice == 4:
		r.Action = alert.Acknowledge
		return r
	case dice < 8 && s.firing > 0 && !s.over:
		if r.Report, s.over = resolve(s.key), true; s.timed {
			r.Ends = clock
		}
	case s.over || s.firing == 0 || dice == 8: // With 8, the resolve was never sent.
		s.firing, s.starts, s.over = s.firing+1, clock, false
		fallthrough
	default:
		r.Warning = w.rand.IntN(5) == 0
		r.Name += strings.Repeat("x", w.rand.IntN(2)) // The key is what counts.
	}
	if s.timed {
		r.firing, r.Starts = s.firing, s.starts
	}
	if s.sent = append(s.sent, r); s.timed && w.rand.IntN(8) == 0 { // The next one overtakes it.
		w.now = w.now.Add(time.Millisecond)
		return s.next(w)
	}
	return r
}

// settle ends the wait of a late firing: its resolve follows, or time passes.
func (s *sender) settle(w *world) {
	late := *s.waiting
	s.waiting = nil
	if w.rand.IntN(2) == 0 {
		i := slices.IndexFunc(s.sent, func(r told) bool { return r.Action == alert.Resolve && r.firing >= late.firing })
		w.retry(s.sent[i].Report)
		s.hear(s.sent[i], w.received)
		return
	}
	heard, ended := s.heard, s.ended
	s.ended = time.Time{}
	s.hear(late, w.received)
	s.heard, s.ended = moment.Later(heard, w.received.Add(time.Minute)), ended
	w.pass(7*time.Minute, 5*time.Second)
}

// retry sends a report to any node until it is accepted.
func (w *world) retry(r alert.Report) {
	for !w.send(w.nodes[w.rand.IntN(len(w.nodes))], r) {
		w.disturb()
		w.pass(time.Second, time.Second)
	}
}

// heal ends all disturbances.
func (w *world) heal() {
	w.faulty, w.lost = false, false
	for _, n := range w.nodes {
		if n.cut = false; n.book == nil {
			w.start(n)
		}
	}
}

func (w *world) disturb() {
	switch n := w.nodes[w.rand.IntN(len(w.nodes))]; w.rand.IntN(14) {
	case 0:
		if w.gaps {
			n.book = nil
		}
	case 1:
		n.cut = w.gaps
	case 2:
		w.lost = !w.lost
	case 3, 4, 5, 6:
		if n.cut = false; n.book == nil {
			w.start(n)
		}
	case 7:
		w.start(n)
	}
}

// Whatever happens to the nodes, the log gets exactly the events that one perfect node would have made of the accepted reports. If nodes
// miss reports, the limits in the package comment apply; but the last firing has an outage, and the last event is true. The log
// never has two open outages of one alert: see commit.
func TestSimulation(t *testing.T) {
	testrun.Long(t, "plays many stories")
	t.Parallel()
	var extra uint64
	for seed := range *seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { extra += simulate(t, seed) })
	}
	t.Logf("%d outages too many in %d stories", extra, *seeds)
	if extra > *seeds/200 {
		t.Error("that is more than the package comment says")
	}
}

// simulate returns how many outages were too many.
func simulate(t *testing.T, seed uint64) (extra uint64) {
	w := newWorld(t, seed, alert.DefaultLimits)
	if w.faulty, w.gaps = seed%4 > 0, seed%4 > 1; !w.faulty { // A node that misses a report can't know that its clock is behind.
		w.nodes[0].ahead, w.nodes[1].ahead = 5*time.Second, -3*time.Second
	}
	senders := []*sender{{key: "timed", timed: true, ahead: time.Duration(seed/4%3)*time.Hour - time.Hour}, {key: "timeless"}}
	for range 24 {
		s := senders[w.rand.IntN(len(senders))]
		w.now = w.now.Add(time.Millisecond)
		r := s.next(w)
		now := turn{told: r, from: w.now}
		w.retry(r.Report)
		for s.hear(r, w.received); w.rand.IntN(3) == 0; {
			if w.send(w.nodes[w.rand.IntN(len(w.nodes))], r.Report) {
				s.hear(r, w.received)
			}
		}
		s.note(now, w.now)
		if s.waiting != nil {
			s.settle(w)
		}
		if w.faulty {
			w.disturb()
		}
		w.pass(time.Duration([]int{0, 0, 1, 2, 5, 40, 130}[w.rand.IntN(7)])*time.Second, time.Second)
	}
	w.heal()
	w.nodes[seed%3].book = nil // for good, with its disk
	w.pass(7*time.Minute, 2*time.Second)
	for _, s := range senders {
		if extra += w.wantLastOutage(s); !w.gaps {
			w.want(fire(s.key), strings.Join(s.events, " "))
		}
		w.wantWarnings(s)
	}
	for _, n := range w.nodes {
		if n.book != nil && (n.book.Summary(w.now).Waiting > 0 || len(n.journal) > 0) {
			t.Errorf("%s doesn't come to rest: %+v", n.name, n.book.Summary(w.now))
		}
	}
	return extra
}

func (w *world) wantLastOutage(s *sender) (extra uint64) {
	id, n, open := new(fire(s.key)).ID(), 0, 0
	var last time.Time
	for _, o := range w.log {
		if o.AlertID() != id {
			continue
		}
		if n, last, open = n+1, moment.Later(last, o.Time), open-1; o.Event == events.Opened {
			open += 2
		}
	}
	if open != len(s.events)%2 || w.gaps && open == 0 && last.Before(s.fired) {
		w.t.Errorf("%s: got %s, the last at %v; want %v, the last opened at %v", s.key, w.story(fire(s.key)), last, s.events, s.fired)
	}
	return uint64(max(n-len(s.events), 0) / 2)
}

func (w *world) wantWarnings(s *sender) {
	id := new(fire(s.key)).ID()
	began, excused := 0, 0
	var before events.Finding
	for _, f := range w.warned {
		if f.AlertID() != id {
			continue
		}
		if f.Ended.IsZero() {
			began++
		}
		if f.Ended.IsZero() && (w.repeatsMissedOutage(s, f) || w.resumesAfterLateCopy(s, before, f)) {
			excused++
		}
		before = f
	}
	open := false
	for c, f := range w.findings {
		open = open || c.AlertID() == id && f.is.Ended.IsZero()
	}
	if began != s.warnings && !w.gaps || began-excused > s.warnings || open != (s.level == "warning") {
		w.t.Errorf("%s: %d warnings, %d of them excused, open: %t; want %d, and the level %q", s.key, began, excused, open, s.warnings, s.level)
	}
}
