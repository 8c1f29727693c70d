package arbiter

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// wallClock decides for some arbiters when an hour has ended. It runs at normal speed, and can be set.
type wallClock struct{ ahead atomic.Int64 }

func clockAt(at time.Time) *wallClock {
	c := &wallClock{}
	c.set(at)
	return c
}

func (c *wallClock) set(at time.Time) { c.ahead.Store(int64(time.Until(at))) }
func (c *wallClock) now() time.Time   { return time.Now().Add(time.Duration(c.ahead.Load())) }

// by makes an arbiter use this clock for its statistics, and on the real clock write each hour as soon as it has ended.
func (c *wallClock) by(a *Arbiter) {
	a.statistics.now = c.now
	if testrun.InFakeTime() {
		return
	}
	a.statistics.again = time.Second
	a.statistics.delay = func(time.Duration) time.Duration { return 0 }
}

// hoursOf returns the summaries of a check by their beginning, including the current hour.
func hoursOf(t *testing.T, b *bus.Bus, c events.Check, p events.Period) map[time.Time]events.Summary {
	t.Helper()
	ctx, stop := context.WithTimeout(context.Background(), testrun.Patience())
	defer stop()
	all := map[time.Time]events.Summary{}
	err := b.SummariesOf(ctx, c, p, time.Time{}, func(s events.Summary) error {
		all[s.From] = s
		return nil
	})
	if err != nil {
		t.Log(err) // An election may be under way.
	}
	return all
}

// stored reports whether the log has an hour or a day.
func stored(b *bus.Bus, p events.Period, from time.Time) bool {
	ctx, stop := context.WithTimeout(context.Background(), testrun.Patience())
	defer stop()
	found := false
	err := b.Summaries(ctx, p, time.Time{}, func(s events.Summaries) error {
		found = found || s.From.Equal(from)
		return nil
	})
	return err == nil && found
}

// savedHours counts the hours in a data folder.
func savedHours(t *testing.T, data string) int {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(data, hourPattern))
	if err != nil {
		t.Fatal(err)
	}
	return len(files)
}

func seconds(d events.Millis) float64 { return d.Duration().Seconds() }

// A restart in the middle of an hour loses nothing. Time down during a silence is counted separately. After the last hour, the
// day is written.
func TestStatisticsOfOneNode(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 1)
		b, data, check := l.cluster.Bus(0), t.TempDir(), l.configure("www.example.com", 1)
		day := time.Now().UTC().Truncate(24*time.Hour).AddDate(0, 0, -2)
		ten, eleven := day.Add(22*time.Hour), day.Add(23*time.Hour)
		clock := clockAt(ten.Add(30 * time.Minute))
		now := func(hour time.Time) events.Summary { return hoursOf(t, b, check, events.Hour)[hour] }

		a := startWith(t, Options{Bus: b, Node: "n0", Data: data}, clock.by)
		testkit.Eventually(t, "the hour has begun", func() bool { // A pause of the process adds seconds, but no results.
			s := now(ten)
			return seconds(s.Up) >= 2 && len(s.Nodes) == 1 && s.Nodes[0].Up >= 10
		})
		testkit.Eventually(t, "a power cut doesn't cost all of it", func() bool { return savedHours(t, data) == 1 })
		a.stop()
		if len(hoursOf(t, b, check, events.Hour)) > 0 {
			t.Error("without an arbiter nobody knows the hour that is under way")
		}
		clock.set(ten.Add(50 * time.Minute))
		startWith(t, Options{Bus: b, Node: "n0", Data: data}, clock.by)
		testkit.Eventually(t, "the hour is known again", func() bool {
			s, known := hoursOf(t, b, check, events.Hour)[ten]
			if known && seconds(s.Up) < 2 {
				t.Fatalf("after a restart the hour begins anew: %+v", s)
			}
			return known
		})
		testkit.Eventually(t, "the hour goes on", func() bool { return seconds(now(ten).Up) >= 4 })
		clock.set(eleven)
		testkit.Eventually(t, "the hour is written", func() bool { return stored(b, events.Hour, ten) })
		first := now(ten)
		if up := seconds(first.Up); up < 4 || up > 60 || first.Down > 0 || first.Nodes[0].Node != "p0" || first.Nodes[0].Up < 10 {
			t.Errorf("an hour with a restart in it: %+v", first)
		}

		l.all(check, events.Fail)
		testkit.Eventually(t, "it counts as down", func() bool { return seconds(now(eleven).Down) >= 1 })
		ctx, stop := context.WithTimeout(context.Background(), testrun.Patience())
		defer stop()
		if err := b.PutSilence(ctx, events.Silence{ID: "s", Pattern: "www.*", From: clock.now(), Until: clock.now().Add(time.Hour), By: "bob"}); err != nil {
			t.Fatal(err)
		}
		l.all(check, events.OK) // The silence excuses only the next outage.
		up := now(eleven).Up
		testkit.Eventually(t, "it counts as up", func() bool { return seconds(now(eleven).Up-up) >= 2 })
		l.all(check, events.Fail)
		testkit.Eventually(t, "it counts as silenced", func() bool { return seconds(now(eleven).Silenced) >= 1 })

		clock.set(day.AddDate(0, 0, 1))
		testkit.Eventually(t, "the day is written", func() bool { return stored(b, events.Day, day) })
		second, whole := now(eleven), hoursOf(t, b, check, events.Day)[day]
		if whole.Up != first.Up+second.Up || whole.Down != second.Down || whole.Silenced != second.Silenced || whole.Nodes[0].Up != first.Nodes[0].Up+second.Nodes[0].Up {
			t.Errorf("the day is %+v\nits hours are %+v\nand %+v", whole, first, second)
		}
		testkit.Eventually(t, "the written hour is deleted from the disk", func() bool { return savedHours(t, data) == 1 })
	})
}

// Two of three nodes stop before an hour has ended, so there is no majority. The hour is written when there is one again, with the
// results of all three.
func TestStatisticsWithoutMajority(t *testing.T) {
	t.Parallel()
	l := newLab(t, bustest.New(t, 3), 3)
	check := l.configure("www.example.com", 2)
	hour := time.Now().UTC().Truncate(time.Hour).Add(-48 * time.Hour)
	clock := clockAt(hour.Add(30 * time.Minute))
	var arbiters []*runningArbiter
	for i := range 3 {
		arbiters = append(arbiters, startWith(t, Options{Bus: l.cluster.Bus(i), Node: l.cluster.Name(i), Data: t.TempDir()}, clock.by))
	}
	stays := arbiters[2] // On the bus any arbiter may answer, and another one may have counted for longer.
	testkit.Eventually(t, "all three nodes have a part in the hour", func() bool {
		var s events.Summary
		err := stays.do(t.Context(), func() { s, _ = stays.statistics.book.Summary(check, "") })
		return err == nil && seconds(s.Up) >= 2 && len(s.Nodes) == 3
	})
	for i := range 2 {
		arbiters[i].stop()
		l.probers[i].stop()
		l.cluster.Stop(i)
	}
	clock.set(hour.Add(time.Hour))
	testkit.Eventually(t, "the log can't take it", func() bool { return stays.logged("can't store the hourly statistics") })
	l.cluster.Start(0)
	testkit.Eventually(t, "the hour is written", func() bool { return stored(l.cluster.Bus(0), events.Hour, hour) })
	s := hoursOf(t, l.cluster.Bus(0), check, events.Hour)[hour]
	if len(s.Nodes) != 3 || s.Nodes[0].Up == 0 || seconds(s.Up) < 2 || s.Down > 0 || s.By != "n2" {
		t.Errorf("%+v", s)
	}
}

// What the log has first counts for ever, so a saved hour waits until it is certainly over. One that a fast clock has counted is dropped.
func TestHourWaitsForTheClock(t *testing.T) {
	t.Parallel()
	ten := time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		now       time.Time
		confirmed bool
		want      error
	}{
		"the clock may be ahead": {ten.AddDate(1, 0, 0), false, errNotOver},
		"it was corrected":       {ten.Add(time.Minute), true, errNotOver},
		"it may be behind":       {ten.AddDate(-1, 0, 0), false, errNotOver},
		"it was ahead":           {ten.AddDate(-1, 0, 0), true, nil},
	} {
		s := statistics{now: func() time.Time { return c.now }, confirmed: func() bool { return c.confirmed }} // It has no bus to write to.
		text, err := encodeHour(summary.NewHour(ten), "n0")
		if err == nil {
			err = s.writeHour(t.Context(), savedHour{from: ten, text: text}, false)
		}
		if !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", name, err, c.want)
		}
	}
}

// An arbiter that has seen the whole hour writes it at least a minute before all others.
func TestWriteDelay(t *testing.T) {
	for range 1000 {
		if whole, part := writeDelay(time.Hour-30*time.Second), writeDelay(50*time.Minute); part-whole < time.Minute {
			t.Fatalf("%v after the hour, and %v", whole, part)
		}
	}
	if last := writeDelay(0); last > 5*time.Minute {
		t.Errorf("%v after the hour", last)
	}
}

// Time counts as down only if the check was seen down, outside silences and maintenance windows.
func TestStanding(t *testing.T) {
	for _, c := range []struct {
		brief   round.Brief
		planned bool
		want    summary.Standing
	}{
		{round.Brief{}, false, summary.Unseen},
		{round.Brief{Open: true, Blind: true}, true, summary.Blind},
		{round.Brief{Looked: true}, true, summary.Up},
		{round.Brief{Looked: true, Blind: true}, false, summary.Blind},
		{round.Brief{Looked: true, Blind: true, Open: true}, true, summary.Blind},
		{round.Brief{Looked: true, Open: true}, true, summary.Silenced},
		{round.Brief{Looked: true, Open: true}, false, summary.Down},
	} {
		if got := standing(c.brief, c.planned); got != c.want {
			t.Errorf("%+v, planned %v: %d, want %d", c.brief, c.planned, got, c.want)
		}
	}
}

// BenchmarkResult measures one result among 2,000 checks, with and without statistics.
func BenchmarkResult(b *testing.B) {
	now, ctx := time.Now(), context.Background()
	a := &Arbiter{state: round.New("fra"), troubles: trouble.New("fra", trouble.DefaultRules()), metrics: newMetrics(nil), statistics: newStatistics(Options{})}
	a.door = round.NewDoor(now.Add(-round.Listen))
	checks := map[events.Check]events.Definition{}
	var results []*events.Result
	for i := range 2000 {
		c := events.Check{Host: fmt.Sprintf("www%d.example.com", i), Test: "ssh"}
		checks[c] = events.Definition{Check: c, Plugin: "ssh", Timeout: events.Millis(time.Second), Interval: events.Millis(time.Minute), Agree: 2}
		for j, n := range []string{"fra", "nyc", "sgp"} {
			results = append(results, &events.Result{Node: n, Site: n, Check: c, Status: events.OK, Elapsed: events.Millis((20 + 30*j + i%7) * int(time.Millisecond))})
		}
	}
	a.handleInput(ctx, input{in: round.CatalogChanged{Checks: events.Catalog{Checks: checks}.Sorted()}, at: now})
	a.logRead = true
	ids := strings.Split("abcdefghijklmnopqrstuvwxyz", "")
	for _, counted := range []bool{false, true} {
		b.Run(fmt.Sprintf("counted=%v", counted), func(b *testing.B) {
			if counted {
				a.countHour()
			}
			for n := 0; b.Loop(); n++ {
				r := results[n%len(results)]
				r.ID = ids[n/len(results)%len(ids)] // more than are known again
				now = now.Add(time.Microsecond)
				a.handleInput(ctx, input{in: round.Arrived{Result: r}, at: now})
			}
		})
	}
}

// An arbiter that knows nothing of a check, because it stands by, leaves the answer to those that do: the first one counts.
func TestUnknownHoursAnswerLate(t *testing.T) {
	t.Parallel()
	if hours, late := newStatistics(Options{Node: "fra"}).unstored(events.Check{Host: "www.example.com", Test: "ssh"}); len(hours) > 0 || !late {
		t.Errorf("hours %v, late %v", hours, late)
	}
}
