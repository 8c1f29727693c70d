package summary_test

import (
	"fmt"
	"iter"
	"maps"
	"reflect"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	ten = time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)
	www = events.Check{Host: "www.example.com", Test: "ssh"}
)

type standings map[events.Check]summary.Standing

func all(s standings) iter.Seq2[events.Check, summary.Standing] { return maps.All(s) }

func result(node string, s events.Status, took time.Duration) *events.Result {
	return &events.Result{Check: www, Node: node, Site: node, Status: s, Elapsed: events.Millis(took)}
}

// only returns the only summary, and fails unless the bus would accept it.
func only(t interface {
	Helper()
	Fatalf(string, ...any)
}, b *summary.Book,
) events.Summary {
	t.Helper()
	got := slices.Collect(b.Summaries("fra"))
	if len(got) != 1 {
		t.Fatalf("%d summaries, want 1", len(got))
	}
	if err := got[0].Validate(); err != nil {
		t.Fatalf("%v", err)
	}
	return got[0]
}

func total(s events.Summary) time.Duration {
	return (s.Up + s.Down + s.Silenced + s.Blind + s.Unseen).Duration()
}

// pass calls Pass every ten seconds between two times, and returns the last book.
func pass(b *summary.Book, from, to time.Time, s standings) *summary.Book {
	for at := from; !at.After(to); at = at.Add(summary.MaxPause) {
		b = b.Pass(at, all(s))
	}
	return b
}

// TestTimesAddUp: whatever happens, and however irregular the calls of Pass are, the five times of each check add up to the
// hour.
func TestTimesAddUp(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		hour := summary.NewHour(ten)
		now, want := ten, map[summary.Standing]time.Duration{}
		for next := hour; next == hour; {
			stands := standings{www: summary.Standing(rapid.IntRange(0, int(summary.Blind)).Draw(t, "stands"))}
			step := summary.MaxPause - time.Duration(rapid.IntRange(1000, 9_999_999).Draw(t, "µs less"))*time.Microsecond
			want[stands[www]] += min(step, ten.Add(time.Hour).Sub(now))
			now = now.Add(step)
			next = hour.Pass(now, all(stands))
			for rapid.Bool().Draw(t, "nothing changes") && hour.Wait(now.Add(step)) {
				want[stands[www]] += step
				now = now.Add(step)
				if got := only(t, hour); total(got) != hour.Seen().Truncate(time.Millisecond) {
					t.Fatalf("%+v: %v in all, %v seen", got, total(got), hour.Seen())
				}
			}
		}
		got := only(t, hour)
		if total(got) != time.Hour || hour.Seen() != time.Hour {
			t.Fatalf("%+v: %v in all, %v seen", got, total(got), hour.Seen())
		}
		for s, d := range map[summary.Standing]events.Millis{
			summary.Up: got.Up, summary.Down: got.Down, summary.Silenced: got.Silenced, summary.Blind: got.Blind, summary.Unseen: got.Unseen,
		} {
			if off := d.Duration() - want[s]; off.Abs() > time.Second { // The rest of a millisecond counts for the next standing.
				t.Fatalf("%d: %v, want %v", s, d, want[s])
			}
		}
	})
}

// TestHours tests the rules about what counts as seen.
func TestHours(t *testing.T) {
	up, down := standings{www: summary.Up}, standings{www: summary.Down}
	at := func(d time.Duration) time.Time { return ten.Add(d) }
	for name, c := range map[string]struct {
		play func() *summary.Book
		want events.Summary
	}{
		"who begins in the middle has not seen the rest": {
			func() *summary.Book {
				return pass(summary.NewHour(at(time.Minute)), at(time.Minute), at(3*time.Minute), up)
			},
			events.Summary{Up: events.Millis(2 * time.Minute)},
		},
		"a long pause is not seen, and is not down": {
			func() *summary.Book {
				b := pass(summary.NewHour(ten), ten, at(time.Minute), down)
				return pass(b, at(11*time.Minute), at(12*time.Minute), down)
			},
			events.Summary{Down: events.Millis(2 * time.Minute)},
		},
		"a check that is taken out after a wait": {
			func() *summary.Book {
				b := pass(summary.NewHour(ten), ten, at(time.Minute), down)
				b.Wait(at(time.Minute + 5*time.Second))
				b.Wait(at(time.Minute + 10*time.Second))
				return pass(b, at(70*time.Second), at(3*time.Minute), standings{})
			},
			events.Summary{Down: events.Millis(70 * time.Second), Unseen: events.Millis(110 * time.Second)},
		},
		"a check of which something is seen during a wait": {
			func() *summary.Book {
				b := pass(summary.NewHour(ten), ten, at(time.Minute), standings{www: summary.Unseen})
				b.Wait(at(65 * time.Second))
				if !b.Begin(www) {
					return nil
				}
				b.Wait(at(70 * time.Second))
				return pass(b, at(70*time.Second), at(2*time.Minute), up)
			},
			events.Summary{Up: events.Millis(55 * time.Second), Unseen: events.Millis(65 * time.Second)},
		},
		"a wait after a check was taken out": {
			func() *summary.Book {
				b := pass(summary.NewHour(ten), ten, at(time.Minute), down)
				b = pass(b, at(time.Minute), at(2*time.Minute), standings{})
				b.Wait(at(2*time.Minute + 5*time.Second))
				b.Wait(at(2*time.Minute + 10*time.Second))
				return pass(b, at(2*time.Minute+10*time.Second), at(3*time.Minute), standings{})
			},
			events.Summary{Down: events.Millis(time.Minute), Unseen: events.Millis(2 * time.Minute)},
		},
		"a pause during a wait": {
			func() *summary.Book {
				b := pass(summary.NewHour(ten), ten, at(time.Minute), up)
				b.Wait(at(time.Minute + 5*time.Second))
				if b.Wait(at(time.Minute + 30*time.Second)) {
					return nil
				}
				return pass(b, at(time.Minute+30*time.Second), at(2*time.Minute), down)
			},
			events.Summary{Up: events.Millis(65 * time.Second), Down: events.Millis(30 * time.Second)},
		},
		"a check that is new was not seen before": {
			func() *summary.Book {
				b := pass(summary.NewHour(ten), ten, at(time.Minute), standings{})
				return pass(b, at(time.Minute), at(3*time.Minute), up)
			},
			events.Summary{Up: events.Millis(2 * time.Minute), Unseen: events.Millis(time.Minute)},
		},
		"a check that is taken out isn't seen any more": {
			func() *summary.Book {
				b := pass(summary.NewHour(ten), ten, at(time.Minute), down)
				return pass(b, at(time.Minute), at(3*time.Minute), standings{})
			},
			events.Summary{Down: events.Millis(time.Minute), Unseen: events.Millis(2 * time.Minute)},
		},
		"a clock that is set back a little is waited for": {
			func() *summary.Book {
				b := pass(summary.NewHour(ten), ten, at(time.Minute), up)
				return pass(b, at(30*time.Second), at(2*time.Minute), up)
			},
			events.Summary{Up: events.Millis(2 * time.Minute)},
		},
	} {
		t.Run(name, func(t *testing.T) {
			got := only(t, c.play())
			c.want.Period, c.want.Check, c.want.From, c.want.By = events.Hour, www, ten, "fra"
			got.First, got.Downtimes = time.Time{}, nil // See TestDowntimes.
			if !reflect.DeepEqual(got, c.want) {
				t.Errorf("got  %+v\nwant %+v", got, c.want)
			}
		})
	}
}

// TestNextHour: the next hour begins where the last one ended, or after a long pause when it is noticed.
func TestNextHour(t *testing.T) {
	up := standings{www: summary.Up}
	for name, c := range map[string]struct {
		now  time.Duration
		from time.Duration
		seen time.Duration
	}{
		"at once":                {time.Hour - time.Second, 0, time.Hour - time.Second},
		"after a pause":          {2*time.Hour + time.Minute, 2 * time.Hour, 0},
		"a clock that was wrong": {-24 * time.Hour, -24 * time.Hour, 0},
		"at the end of the hour": {time.Hour, time.Hour, 0},
	} {
		t.Run(name, func(t *testing.T) {
			b := pass(summary.NewHour(ten), ten, ten.Add(time.Hour-summary.MaxPause), up)
			b = b.Pass(ten.Add(c.now), all(up))
			if !b.From().Equal(ten.Add(c.from)) || b.Seen() != c.seen {
				t.Errorf("it goes on with the hour of %v, of which %v are seen; want %v and %v", b.From(), b.Seen(), ten.Add(c.from), c.seen)
			}
		})
	}
}

// TestCarriedOn: if an hour is interrupted, and its stored summaries are added again, the result is that of an uninterrupted
// hour without the time of the interruption.
func TestCarriedOn(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		whole, broken := summary.NewHour(ten), summary.NewHour(ten)
		stands := standings{www: summary.Up}
		whole.Pass(ten, all(stands))
		broken.Pass(ten, all(stands))
		for i := range 60 {
			stands[www] = summary.Standing(rapid.IntRange(0, int(summary.Blind)).Draw(t, "stands"))
			now := ten.Add(time.Duration(i+1) * time.Second)
			whole.Pass(now, all(stands))
			broken.Pass(now, all(stands))
			r := result(rapid.SampledFrom([]string{"fra", "nyc"}).Draw(t, "node"), rapid.SampledFrom(events.Statuses).Draw(t, "status"), drawTime(t))
			whole.AddResult(r)
			broken.AddResult(r)
			if rapid.IntRange(0, 9).Draw(t, "restart") == 0 {
				again := summary.NewHour(now)
				for s := range broken.Clone().Summaries("fra") {
					again.Add(s)
					again.Add(s) // What is added twice counts once.
				}
				broken = again
			}
		}
		if a, b := only(t, whole), only(t, broken); !reflect.DeepEqual(a, b) {
			t.Fatalf("got  %+v\nwant %+v", b, a)
		}
	})
}

// TestDay: a day is the sum of its hours, in any order, each counted once, and of no others.
func TestDay(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var hours []events.Summary
		var times []time.Duration
		up := events.Millis(0)
		for h := range 24 {
			from := ten.Truncate(24 * time.Hour).Add(time.Duration(h) * time.Hour)
			stands := standings{www: summary.Standing(rapid.IntRange(0, int(summary.Blind)).Draw(t, "stands"))}
			b := summary.NewHour(from)
			b.Pass(from, all(stands))
			for range rapid.IntRange(0, 5).Draw(t, "results") {
				times = append(times, drawTime(t))
				b.AddResult(result("fra", events.OK, times[len(times)-1]))
			}
			pass(b, from, from.Add(time.Hour), stands)
			hours = append(hours, only(t, b))
			up += hours[h].Up
		}
		day := summary.NewDay(ten)
		other := hours[0]
		other.From = other.From.Add(-time.Hour)
		for _, s := range append(rapid.Permutation(hours).Draw(t, "order"), hours[3], other) {
			day.Add(s)
		}
		got := only(t, day)
		if got.Period != events.Day || total(got) != 24*time.Hour || got.Up != up {
			t.Fatalf("%+v: %v in all, want 24h with %v up", got, total(got), up)
		}
		if len(times) > 0 {
			mustFit(t, got.Nodes[0], times)
		}
	})
}

// TestNodes: the results of each node are counted separately. Those of checks that aren't configured, or of too many nodes,
// take no memory.
func TestNodes(t *testing.T) {
	b := summary.NewHour(ten)
	b.AddResult(result("fra", events.OK, time.Second))
	b.Pass(ten, all(standings{www: summary.Up}))
	other := result("fra", events.OK, time.Second)
	other.Host = "unknown.example.com"
	for _, r := range []*events.Result{
		other, result("nyc", events.Fail, time.Second), result("fra", events.Warning, time.Second), result("fra", events.Timeout, time.Second), result("fra", events.Unknown, 0),
	} {
		b.AddResult(r)
	}
	got := only(t, b).Nodes
	if len(got) != 2 || got[0].Node != "fra" || got[0].Up != 1 || got[0].Down != 1 || got[0].None != 1 || got[1].Down != 1 || got[1].Up != 0 || got[1].Max != 0 {
		t.Errorf("%+v", got)
	}
	for i := range 2 * events.MaxVotes {
		b.AddResult(result(fmt.Sprintf("n%d", i), events.OK, time.Second))
	}
	if got := only(t, b).Nodes; len(got) != events.MaxVotes {
		t.Errorf("%d nodes", len(got))
	}
}
