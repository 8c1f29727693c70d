package arbiter

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

func TestNewRefuses(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		if _, err := New(Options{Node: "fra"}); err == nil {
			t.Error("an arbiter without a bus was made")
		}
		b := faketime.Member(t).Bus(0)
		if _, err := New(Options{Bus: b, Node: "not a name"}); err == nil {
			t.Error("an arbiter was made that could not sign")
		}
	})
}

// TestLoneNode: a single node logs at the start that it can't declare outages, and the remedy.
func TestLoneNode(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 1)
		check := l.configure("www.example.com", 2)
		a := startArbiter(t, l.cluster.Bus(0), l.cluster.Name(0))
		l.all(check, events.Fail)
		testkit.Eventually(t, "the remedy is logged", func() bool {
			return a.logged("blind: 1 of 2 needed nodes; start or add a node")
		})
		testkit.Eventually(t, "the check is blind", func() bool { return a.view(check).Blind })
		testkit.Eventually(t, "it is down for one node only", func() bool { return a.logged("no agreement: only p0 reports DOWN") })
		nothingIn(t, l.cluster.Bus(0), check)
	})
}

// TestTrustOnePairOfEyes: with agree 1, a single node declares outages.
func TestTrustOnePairOfEyes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 1)
		check := l.configure("www.example.com", 1)
		startArbiter(t, l.cluster.Bus(0), l.cluster.Name(0))
		l.all(check, events.Fail)
		testkit.Eventually(t, "opened", lastIs(l.cluster.Bus(0), check, events.Opened))
		l.all(check, events.OK)
		testkit.Eventually(t, "closed", lastIs(l.cluster.Bus(0), check, events.Closed))
		wantEvents(t, l.cluster.Bus(0), check, events.Opened, events.Closed)
	})
}

// TestLateRecovery: a node was off for an hour, and a check that was down before is up now. The event says since when it may
// have been up, and the metrics show the arbiter's state.
func TestLateRecovery(t *testing.T) {
	for name, checksFirst := range map[string]bool{"the arbiter starts first": false, "checks run while the arbiter waits for the log": true} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) { lateRecovery(t, checksFirst) })
		})
	}
}

func lateRecovery(t *testing.T, checksFirst bool) {
	l := newLab(t, faketime.Member(t), 1)
	b, data, registry := l.cluster.Bus(0), t.TempDir(), prometheus.NewRegistry()
	check := l.configure("www.example.com", 1)
	a := startWith(t, Options{Bus: b, Node: "n0", Data: data, Metrics: registry})
	failing := time.Now()
	l.all(check, events.Fail)
	testkit.Eventually(t, "opened", lastIs(b, check, events.Opened))
	testkit.Eventually(t, "it is counted", func() bool { return gauge(t, registry, "dmonitor_outages_open") == 1 })
	stopping := time.Now()
	a.stop()
	l.probers[0].forget(check)
	if gap, err := slept(data, time.Now(), 0); err != nil || !gap.To.IsZero() {
		t.Fatalf("an arbiter that has just stopped left a gap of %+v (%v)", gap, err)
	}
	stopped := time.Now()
	gap, err := slept(data, stopped.Add(time.Hour), 0)
	if err != nil || gap.To.IsZero() || gap.From.Before(stopping) {
		t.Fatalf("the gap is %+v (%v), want one that begins when it stopped", gap, err)
	}
	// The outage is less than an hour old, but the check last ran longer ago than usual.
	time.Sleep(7 * time.Second)
	if err := markAlive(data, time.Now().Add(-time.Hour)); err != nil {
		t.Fatal(err)
	}
	a = startWith(t, Options{Bus: b, Node: "n0", Data: data}, func(*Arbiter) {
		if !checksFirst {
			return
		}
		l.all(check, events.OK)
		testkit.Eventually(t, "an OK is stored", func() bool {
			last, err := b.LastResults(t.Context())
			return err == nil && len(last) == 1 && last[0].Status == events.OK
		})
	})
	testkit.Eventually(t, "the gap is logged", func() bool { return a.logged("dmonitor did not run here for 1h0m") })
	l.all(check, events.OK)
	testkit.Eventually(t, "closed", lastIs(b, check, events.Closed))
	closed := history(t, b, check)[1]
	// The gap begins with the last known result, not an hour ago.
	if g := closed.Gap; g == nil || g.From.After(stopped.Add(time.Second)) || g.From.Before(failing) || !strings.Contains(closed.Reason, "no node ran the check") {
		t.Errorf("closed with %+v: %s", g, closed.Reason)
	}
	testkit.Eventually(t, "the mark is written anew", func() bool {
		gap, err := slept(data, time.Now(), 0)
		return err == nil && gap.To.IsZero()
	})
}

func gauge(t *testing.T, r *prometheus.Registry, name string) float64 {
	t.Helper()
	families, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() == name {
			return f.GetMetric()[0].GetGauge().GetValue()
		}
	}
	t.Fatalf("no metric %s", name)
	return 0
}

// TestMark: a file without a valid time means no gap, and is logged.
func TestMark(t *testing.T) {
	data := t.TempDir()
	for _, where := range []string{"", data} {
		if gap, err := slept(where, time.Now(), 0); err != nil || !gap.To.IsZero() {
			t.Errorf("%q: gap %+v (%v)", where, gap, err)
		}
	}
	if err := os.WriteFile(filepath.Join(data, aliveFile), []byte("yesterday"), 0o600); err != nil {
		t.Fatal(err)
	}
	if gap, err := slept(data, time.Now(), 0); err == nil || !gap.To.IsZero() || !strings.Contains(err.Error(), aliveFile) {
		t.Errorf("gap %+v (%v)", gap, err)
	}
	if err := markAlive(filepath.Join(data, "none"), time.Now()); err == nil {
		t.Error("a mark was written where there is no folder")
	}
}

// TestMarkAgain: a later time replaces the earlier one in the same file, whatever their digits. A file that was removed comes back.
func TestMarkAgain(t *testing.T) {
	data := t.TempDir()
	first := time.Date(2026, 3, 1, 12, 0, 0, 123456789, time.UTC)
	var file os.FileInfo
	for _, at := range []time.Time{first, first.Add(time.Minute).Truncate(time.Second), first.Add(2 * time.Minute)} {
		if err := markAliveAgain(data, at); err != nil {
			t.Fatal(err)
		}
		if gap, err := slept(data, first.Add(time.Hour), 0); err != nil || !gap.From.Equal(at) {
			t.Errorf("gap %+v (%v), want one from %v", gap, err, at)
		}
		now, err := os.Stat(filepath.Join(data, aliveFile))
		if err != nil || file != nil && !os.SameFile(file, now) {
			t.Fatalf("another file (%v)", err)
		}
		file = now
	}
}

// TestPowerCut: whenever the power fails, a reboot of 15 s is no gap, and a minute is one.
func TestPowerCut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := &Arbiter{data: t.TempDir()}
		ctx, stop := context.WithCancel(t.Context())
		go a.stayAlive(ctx)
		for range 100 {
			<-time.After(time.Second)
			synctest.Wait()
			for off, want := range map[time.Duration]bool{15 * time.Second: false, time.Minute: true} {
				if gap, err := slept(a.data, time.Now().Add(off), 0); err != nil || gap.To.IsZero() == want {
					t.Errorf("%v without power: gap %+v (%v)", off, gap, err)
				}
			}
		}
		stop()
		synctest.Wait()
	})
}

// TestLastRuns: a node that ran one check in the gap has also run its others.
func TestLastRuns(t *testing.T) {
	start := time.Now()
	at := func(node, host string, after time.Duration) bus.Arrived {
		return bus.Arrived{Node: node, Host: host, Test: "ssh", Time: start.Add(after)}
	}
	last := lastRuns([]bus.Arrived{
		at("fra", "a", time.Second), at("fra", "b", 61*time.Second), at("nyc", "b", 2*time.Second), at("sgp", "c", 61*time.Second),
	}, start.Add(time.Minute))
	for host, want := range map[string]time.Time{"a": start.Add(time.Second), "b": start.Add(2 * time.Second), "c": {}} {
		if got := last[events.Check{Host: host, Test: "ssh"}]; !got.Equal(want) {
			t.Errorf("the last run of %s was %v after the start, want %v", host, got.Sub(start), want.Sub(start))
		}
	}
}

// TestAttendance: a node that is silent for too long is down, unless this process itself was paused.
func TestAttendance(t *testing.T) {
	now := time.Now()
	var a attendance
	if !a.record(&events.Presence{Node: "fra", Site: "eu"}, now) || a.record(&events.Presence{Node: "fra", Site: "eu"}, now) {
		t.Error("it is news once that a node is there")
	}
	a.record(&events.Presence{Node: "ams", Site: "eu"}, now)
	a.record(&events.Presence{Node: "nyc", Site: "us"}, now)
	if a.sites() != 2 {
		t.Errorf("%d sites", a.sites())
	}
	a.silent(now)
	if got := a.silent(now.Add(10 * time.Second)); len(got) > 0 {
		t.Errorf("after a pause %v are silent", got)
	}
	a.record(&events.Presence{Node: "nyc", Site: "us"}, now.Add(10*time.Second))
	if got := a.silent(now.Add(11 * time.Second)); !slices.Equal(got, []string{"ams", "fra"}) {
		t.Errorf("%v are silent", got)
	}
	a.gone("ams")
	if got := a.silent(now.Add(12 * time.Second)); !slices.Equal(got, []string{"fra"}) {
		t.Errorf("%v are silent", got)
	}
}

// TestOldResultsAreNoVotes: a result that arrived while the arbiter was starting, or waited inside it, counts as its node's
// latest result, but not as a vote. With agree 1 a vote would lead to a proposal at once.
func TestOldResultsAreNoVotes(t *testing.T) {
	now := time.Now()
	check := events.Check{Host: "www.example.com", Test: "ssh"}
	for name, at := range map[string]time.Time{
		"while listening": now.Add(-time.Hour + time.Second/2),
		"waited too long": now.Add(-2 * round.MaxWait),
	} {
		t.Run(name, func(t *testing.T) {
			a := &Arbiter{state: round.New("fra"), troubles: trouble.New("fra", trouble.DefaultRules()), metrics: newMetrics(nil), statistics: newStatistics(Options{})}
			a.door = round.NewDoor(at.Add(-round.Listen / 2))
			if name == "waited too long" {
				a.door = round.NewDoor(at.Add(-round.Listen))
				a.now = now
			}
			ctx := context.Background()
			def := events.Definition{
				Check: check, Plugin: "ssh", Timeout: events.Millis(time.Second),
				Interval: events.Millis(time.Minute), Agree: 1,
			}
			a.handleInput(ctx, input{in: round.CatalogChanged{Checks: []events.Definition{def}}, at: at})
			r := &events.Result{ID: "1", Node: "nyc", Site: "nyc", Check: check, Status: events.Fail}
			a.handleInput(ctx, input{in: round.Arrived{Result: r}, at: at})
			v, _ := viewOf(a.state, check)
			if v.Pending != nil || v.Round != "" || len(v.Words) != 1 {
				t.Errorf("an old result led to %+v", v)
			}
		})
	}
}

// An arbiter that is behind finishes its rounds. It leaves a new one to the check's next result, if that comes soon.
func TestBehindBeginsNoRound(t *testing.T) {
	type scene struct {
		interval, waited time.Duration
		waiting, agree   int
		confirms         string
		hasRound         bool
	}
	for name, c := range map[string]struct {
		change func(*scene)
		counts bool
	}{
		"behind":          {func(*scene) {}, false},
		"a late answer":   {func(s *scene) { s.confirms = "a round" }, false},
		"a round is on":   {func(s *scene) { s.hasRound = true }, true},
		"a rare check":    {func(s *scene) { s.interval = time.Hour }, true},
		"a short queue":   {func(s *scene) { s.waiting = queue / 8 }, true},
		"a burst":         {func(s *scene) { s.waited = -time.Hour }, true},
		"a single node":   {func(s *scene) { s.agree = 1 }, true},
		"a parent is run": {func(s *scene) { s.confirms = events.TryPrefix + "1" }, true},
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				s := scene{interval: time.Minute, waited: 2 * time.Second, waiting: queue / 2, agree: 2}
				c.change(&s)
				at := time.Now().Add(-s.waited)
				a, err := New(Options{Bus: faketime.Member(t).Bus(0), Node: "fra"})
				if err != nil {
					t.Fatal(err)
				}
				a.door = round.NewDoor(at.Add(-round.Listen))
				a.writing.Add(allWriters)
				for range s.waiting {
					a.inputs <- input{}
				}
				check := events.Check{Host: "www.example.com", Test: "ssh"}
				def := events.Definition{
					Check: check, Plugin: "ssh", Timeout: events.Millis(time.Second),
					Interval: events.Millis(s.interval), Agree: s.agree,
				}
				round.Apply(a.state, round.CatalogChanged{Checks: []events.Definition{def}}, at)
				for _, node := range []string{"fra", "nyc"} {
					round.Apply(a.state, round.NodePresent{Presence: &events.Presence{Node: node, Site: node, Plugins: []string{"ssh"}}}, at)
				}
				if s.hasRound {
					round.Apply(a.state, round.Arrived{Result: &events.Result{ID: "1", Node: "fra", Site: "fra", Check: check, Status: events.Fail}}, at)
				}
				r := &events.Result{ID: "2", Confirms: s.confirms, Node: "nyc", Site: "nyc", Check: check, Status: events.Fail}
				a.handleInput(t.Context(), input{in: round.Arrived{Result: r}, at: at})
				v, _ := viewOf(a.state, check)
				counted := v.Pending != nil || v.Round == r.ID
				if counted != c.counts {
					t.Errorf("the vote has led to %+v", v)
				}
			})
		})
	}
}

// A node whose clock is a year ahead has stored the corrected time. Its restart is no gap of a year.
func TestRestartWithAFastClockIsNoGap(t *testing.T) {
	t.Parallel()
	const year = 365 * 24 * time.Hour
	data, right := t.TempDir(), time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	if err := markAlive(data, right); err != nil {
		t.Fatal(err)
	}
	if gap, err := slept(data, right.Add(year+time.Second), year); err != nil || !gap.To.IsZero() {
		t.Errorf("the gap is %+v (%v)", gap, err)
	}
}

func TestStoppingIsNoErrorOfTheConfiguration(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 1)
		check := l.configure("www.example.com", 1)
		a := startArbiter(t, l.cluster.Bus(0), "n0")
		testkit.Eventually(t, "it has the configuration", func() bool { return a.view(check).Configured })
		a.stop()
		if a.logged("can't follow the configuration") {
			t.Error("it logs an error")
		}
	})
}
