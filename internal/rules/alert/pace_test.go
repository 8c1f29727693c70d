package alert_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// drain lets time pass until the log has so many events. It fails if they come faster or much slower than the pace, or seem late.
func (w *world) drain(total int) {
	w.t.Helper()
	from := len(w.log)
	for seconds := 1; len(w.log) < total; seconds++ {
		w.pass(time.Second, time.Second)
		if n := len(w.log) - from; n > len(w.nodes)*alert.AtOnce+seconds*alert.PerSecond || n < (seconds-5)*alert.PerSecond {
			w.t.Fatalf("%d events in %d s", n, seconds)
		}
		for _, n := range w.nodes {
			if n.there() && n.book.Summary(w.now).Late > 0 {
				w.t.Fatalf("after %d s, %s has %+v", seconds, n.name, n.book.Summary(w.now))
			}
		}
	}
}

func TestAFloodAndItsEndArePaced(t *testing.T) {
	testrun.Long(t, "computes for long")
	t.Parallel()
	const many = 900
	for name, send := range map[string]func(*world, []alert.Report){
		"to one node": func(w *world, all []alert.Report) { w.send(w.nodes[0], all...) },
		"to all nodes": func(w *world, all []alert.Report) {
			for _, n := range w.nodes {
				w.send(n, all...)
			}
		},
		"to each node a part": func(w *world, all []alert.Report) {
			for i, n := range w.nodes {
				w.send(n, all[i*many/3:(i+1)*many/3]...)
			}
		},
		"to a node that dies": func(w *world, all []alert.Report) {
			w.start(w.nodes[0])
			w.send(w.nodes[0], all...)
			w.nodes[0].book = nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, 1, alert.DefaultLimits)
			for i, report := range []func(string) alert.Report{fire, resolve} {
				send(w, flood("prom", 0, many, report))
				w.drain((i + 1) * many)
				w.pass(10*time.Second, time.Second)
			}
			if len(w.log) != 2*many || len(w.announced) > 0 {
				t.Errorf("%d events, and %d were announced", len(w.log), len(w.announced))
			}
		})
	}
}

func TestOthersOvertakeAFlood(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	if w.accept(flood("prom", 0, alert.AtOnce, fire)...); len(w.log) != alert.AtOnce {
		t.Fatalf("of a usual burst, %d are committed at once", len(w.log))
	}
	w.accept(flood("prom", 0, 2500, fire)...)
	w.pass(5*time.Second, time.Second)
	manual := fire("m")
	manual.Sender, manual.Alert.Manual = "ann", true
	w.accept(flood("zabbix", 0, 1, fire)[0], manual, alert.Report{Action: alert.Close, Check: w.log[0].Check, By: "bob"})
	for _, reason := range []string{"reported by zabbix", "reported by ann", "closed by bob"} {
		if !slices.ContainsFunc(w.log, func(o events.Outage) bool { return o.Reason == reason }) {
			t.Errorf("not among %d events: %s", len(w.log), reason)
		}
	}
	if !slices.ContainsFunc(w.log, func(o events.Outage) bool { return o.Alert.Title == "At least 500 more alerts from prom" }) {
		t.Error("the overflow waits")
	}
}

// What waits for its pace is announced like any other event if nothing can be committed. Afterwards it is paced again.
func TestAFloodWithoutAMajority(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	w.lost = true
	w.accept(flood("prom", 0, 300, fire)...)
	w.pass(events.UncommittedAfter+time.Second, time.Second)
	if s := w.nodes[0].book.Summary(w.now); s.Late != 300 || len(w.announced) < 300 {
		t.Errorf("%+v, and %d were announced", s, len(w.announced))
	}
	w.lost = false
	if w.pass(2*time.Second, time.Second); len(w.log) == 0 || len(w.log) > 150 {
		t.Errorf("%d events", len(w.log))
	}
	w.pass(20*time.Second, time.Second)
	w.wantOpen("prom", "The disk is full:300")
}

func TestAnIntakeThatNeedsTheRecordsWaitsForNoPace(t *testing.T) {
	t.Parallel()
	w, all := newWorld(t, 1, alert.DefaultLimits), flood("prom", 0, 300, fire)
	for i := range all {
		all[i].Node, all[i].Received = "a", w.now
	}
	w.nodes[0].book.Take(all, true, w.now)
	if w.pass(time.Second, time.Second); len(w.records) != len(all) || len(w.log) != alert.AtOnce {
		t.Errorf("%d records, %d events", len(w.records), len(w.log))
	}
}

// The database fails while the alerts about 2,000 hosts wait. If all alerts have other names, only five of them overtake.
func TestANewNameOvertakesItsSendersFlood(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	w.accept(flood("prom", 0, 1500, fire)...)
	w.pass(5*time.Second, time.Second)
	more := flood("prom", 1500, 1600, fire)
	for i := 80; i < len(more); i++ {
		more[i].Name = "Other" + more[i].Key
	}
	w.accept(more...)
	w.pass(2*time.Second, time.Second)
	others := slices.DeleteFunc(slices.Clone(w.log), func(o events.Outage) bool { return alert.NameOf(o.Check) == "diskfull" })
	if len(others) != 5 {
		t.Errorf("%d of %d events have a new name, want 5", len(others), len(w.log))
	}
}

// offer is accept, but the arbiter looks at the reports before its next Tick, as a real one does.
func (w *world) offer(reports ...alert.Report) {
	w.send(w.nodes[0], reports...)
	w.work(w.nodes[0])
	w.pass(time.Second, time.Second)
}

// ofTeam returns the reports of a flood with a label for a rule.
func ofTeam(team string, all []alert.Report) []alert.Report {
	for i := range all {
		all[i].Alert.Labels = []events.AlertLabel{{Name: "team", Value: team}}
	}
	return all
}

// logged counts the events of a kind about a team's alerts.
func (w *world) logged(team string, e events.Event) (n int) {
	for _, o := range w.log {
		if o.Event == e && slices.Contains(o.Alert.Values("team"), team) {
			n++
		}
	}
	return n
}

func newWorldOfTeams(t *testing.T, further ...string) *world {
	t.Helper()
	w := newWorld(t, 1, alert.DefaultLimits)
	var file events.Inbound
	for _, team := range append(further, "db", "web") {
		match := events.LabelMatch{Name: "team", Patterns: []string{team}}
		file.Rules = append(file.Rules, events.AlertRule{Labels: []events.LabelMatch{match}, Recipients: []string{"rota/" + team}})
	}
	w.files["prom"] = file
	w.pass(time.Second, time.Second)
	return w
}

// The alerts of both teams have one sender and one name.
func TestATeamWaitsForNoFloodOfAnotherTeam(t *testing.T) {
	t.Parallel()
	w := newWorldOfTeams(t)
	w.offer(ofTeam("web", flood("prom", 0, 900, fire))...)
	w.pass(5*time.Second, time.Second)
	w.offer(ofTeam("db", flood("prom", 900, 905, fire))...)
	if n := w.logged("db", events.Opened); n != 5 {
		t.Errorf("%d of 5 alerts have begun", n)
	}
	w.offer(flood("prom", 900, 905, resolve)...)
	if n := w.logged("db", events.Closed); n != 5 {
		t.Errorf("%d of 5 alerts have ended", n)
	}
}

func TestQuietTeamsKeepNoShare(t *testing.T) {
	testrun.Long(t, "computes for long")
	t.Parallel()
	quiet := strings.Split("a b c d e f g h i j k l m", " ")
	w := newWorldOfTeams(t, quiet...)
	w.offer(ofTeam("web", flood("prom", 0, 900, fire))...)
	for i, team := range quiet {
		w.offer(ofTeam(team, flood("prom", 1000+i, 1001+i, fire))...)
	}
	w.pass(5*time.Second, time.Second)
	w.offer(ofTeam("db", flood("prom", 900, 940, fire))...)
	w.pass(5*time.Second, time.Second)
	if n := w.logged("db", events.Opened); n != 40 {
		t.Errorf("%d of 40 alerts have begun after 5 s", n)
	}
}

func TestTheFloodsOfTwoTeamsShareOnePace(t *testing.T) {
	testrun.Long(t, "computes for long")
	t.Parallel()
	w := newWorldOfTeams(t)
	w.offer(ofTeam("web", flood("prom", 0, 600, fire))...)
	w.offer(ofTeam("db", flood("prom", 600, 1200, fire))...)
	w.drain(700)
	if n := w.logged("db", events.Opened); n < 280 || n > 350 {
		t.Errorf("the second team has %d of %d events", n, len(w.log))
	}
}

// People would get DOWN for what is over: the mailers learn of an end only from the log.
func TestEndsWaitForNoFloodOfBeginnings(t *testing.T) {
	testrun.Long(t, "computes for long")
	t.Parallel()
	w := newWorldOfTeams(t)
	w.offer(ofTeam("web", flood("prom", 0, 900, fire))...)
	w.pass(5*time.Second, time.Second)
	var ends []alert.Report
	for _, r := range flood("prom", 0, 900, resolve) {
		isOpen := slices.ContainsFunc(w.log, func(o events.Outage) bool { return o.AlertID() == r.ID() })
		if isOpen && len(ends) < 75 {
			ends = append(ends, r)
		}
	}
	w.offer(ends...)
	w.pass(6*time.Second, time.Second)
	if n := w.logged("web", events.Closed); n != 75 {
		t.Errorf("%d of 75 alerts have ended", n)
	}
}

func TestWhatIsOverBeforeItsTurnEndsAsItBegins(t *testing.T) {
	testrun.Long(t, "computes for long")
	t.Parallel()
	w := newWorldOfTeams(t)
	w.offer(ofTeam("web", flood("prom", 0, 400, fire))...)
	open := len(w.log)
	w.offer(flood("prom", 0, 400, resolve)...)
	for seconds := 1; len(w.log) < 800 && seconds < 40; seconds++ {
		w.pass(time.Second, time.Second)
		began := map[events.Check]bool{}
		for _, o := range w.log[open:] {
			began[o.Check] = o.Event == events.Opened
		}
		if slices.Contains(slices.Collect(maps.Values(began)), true) {
			t.Fatalf("after %d s, an alert is open that began after its resolve", seconds)
		}
		if len(w.log) > open+2*alert.AtOnce+seconds*alert.PerSecond {
			t.Fatalf("%d events in %d s", len(w.log)-open, seconds)
		}
	}
	w.wantOpen("prom", "")
}
