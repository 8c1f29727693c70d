package past

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	today = time.Date(2026, 12, 15, 0, 0, 0, 0, time.UTC)
	www   = events.Check{Host: "www", Test: "https"}
)

func hour(n int) time.Time { return today.Add(time.Duration(n) * time.Hour) }

func minutes(n int) events.Millis { return events.Millis(time.Duration(n) * time.Minute) }

func sum(of events.Period, from, up int) events.Summary {
	return events.Summary{Period: of, Check: www, From: hour(from), Up: minutes(up)}
}

func ups(all []events.Summary) (up []int) {
	for _, s := range all {
		up = append(up, int(s.Up/minutes(1)))
	}
	return up
}

// Neither the order of an outage's events matters, nor how often they come.
func TestPairing(t *testing.T) {
	event := func(e events.Event, at int) *events.Outage {
		return &events.Outage{Outage: "o", Check: www, Event: e, Opened: hour(1), Time: hour(at)}
	}
	opened := event(events.Opened, 1)
	for rule, c := range map[string]struct {
		log     []*events.Outage
		until   time.Time
		removed bool
	}{
		"it is open":                    {[]*events.Outage{opened}, time.Time{}, false},
		"its end is enough":             {[]*events.Outage{event(events.Closed, 2)}, hour(2), false},
		"the earlier of two ends":       {[]*events.Outage{opened, event(events.Closed, 2), event(events.Closed, 3)}, hour(2), false},
		"a recovery after the removal":  {[]*events.Outage{opened, event(events.Removed, 2), event(events.Closed, 3)}, hour(2), true},
		"from a node with a late clock": {[]*events.Outage{opened, event(events.Removed, 3), event(events.Closed, 2)}, hour(3), true},
	} {
		for range 2 {
			var o Outage
			for i, e := range slices.Concat(c.log, c.log) {
				var ends bool
				if o, ends = o.With(e); ends && (i >= len(c.log) || e == opened) {
					t.Errorf("%s: event %d has become the end", rule, i)
				}
			}
			if want := (Outage{"o", www, hour(1), c.until, c.removed}); o != want {
				t.Errorf("%s: %+v, want %+v", rule, o, want)
			}
			slices.Reverse(c.log)
		}
	}
}

// The first stored summary of a period counts, even if another one has seen more. Until there is one, the fullest answer counts.
func TestWhichSummaryCounts(t *testing.T) {
	var s Series
	for i, step := range []struct {
		add      func(events.Summary)
		up, want int
	}{{s.AddUnstored, 20, 20}, {s.AddUnstored, 50, 50}, {s.AddUnstored, 10, 50}, {s.Add, 40, 40}, {s.Add, 60, 40}, {s.AddUnstored, 60, 40}} {
		if step.add(sum(events.Hour, 0, step.up)); !slices.Equal(ups(s.Counting()), []int{step.want}) {
			t.Errorf("step %d: up for %v minutes, want %d", i, ups(s.Counting()), step.want)
		}
	}
}

// A day replaces its hours. A day without a summary is the sum of its hours, also before a day that has one.
func TestDaysAndHours(t *testing.T) {
	var s Series
	for _, one := range []events.Summary{
		sum(events.Hour, 1, 1), sum(events.Hour, -1, 2), sum(events.Day, -24, 4), sum(events.Hour, -25, 8), sum(events.Hour, -48, 16), sum(events.Day, -72, 32),
	} {
		s.Add(one)
	}
	if got := ups(s.AllDays()); !slices.Equal(got, []int{32, 24, 4, 1}) {
		t.Errorf("the days were up for %v minutes", got)
	}
	slots := make([]Times, 2)
	if AddUp(slots, events.Day, hour(-48), s.Counting(), Of); !slices.Equal(slots, []Times{{Up: minutes(24)}, {Up: minutes(4)}}) {
		t.Errorf("two of them are %v", slots)
	}
	if gap := s.Gap(hour(-72)); !gap.Equal(hour(-48)) {
		t.Errorf("the gap is at %v", gap)
	}
	if s.Forget(hour(-48)); !slices.Equal(ups(s.Hours), []int{16, 8, 1}) || !slices.Equal(ups(s.Days), []int{4}) {
		t.Errorf("left are %v and %v", ups(s.Hours), ups(s.Days))
	}
}

// On a status page, silenced time counts as down unless it was announced.
func TestPublic(t *testing.T) {
	s := events.Summary{Period: events.Hour, From: today, Up: minutes(30), Down: minutes(10), Silenced: minutes(20)}
	got := Public(&s, func(_, _ time.Time) time.Duration { return 15 * time.Minute })
	if want := (Times{Up: minutes(30), Down: minutes(15), Silenced: minutes(15)}); got != want || *Of(&s).Percent() != 75 {
		t.Errorf("%+v, want %+v; %v %% for operators", got, want, *Of(&s).Percent())
	}
}

// A percentage is rounded down, but an exact one stays as it is.
func TestPercent(t *testing.T) {
	for n := range events.Millis(10_001) {
		const step = events.Millis(777_599 * time.Millisecond) // 10,000 are nearly 90 days
		if got, want := *(Times{Up: n * step, Down: (10_000 - n) * step}).Percent(), float64(n)/100; got != want {
			t.Fatalf("%v %%, want %v", got, want)
		}
	}
	nearly := Times{Up: minutes(90 * 24 * 60), Down: events.Millis(time.Second)}
	if *nearly.Percent() != 99.99 || *nearly.PercentFor(99.999) != 99.999 || (Times{Silenced: 1, Blind: 1}).Percent() != nil {
		t.Errorf("%v and %v %%", *nearly.Percent(), *nearly.PercentFor(99.999))
	}
}

// A reader of all checks counts each part of a period once, and an hour only if that part of its day is missing.
func TestParts(t *testing.T) {
	p, n := Parts{}, events.SummaryPart(www)
	for i, c := range []struct {
		of         events.Period
		from, part int
		counts     bool
	}{
		{events.Day, -24, n, true},
		{events.Day, -24, n, false},
		{events.Hour, -1, n, false},
		{events.Hour, -1, n + 1, true},
		{events.Hour, 0, n, true},
		{events.Hour, 0, n, false},
	} {
		if p.Take(&events.Summaries{Period: c.of, From: hour(c.from), Part: c.part}) != c.counts {
			t.Errorf("message %d: want %v", i, c.counts)
		}
	}
	if p.Lacks(new(sum(events.Hour, -2, 1))) || p.Lacks(new(sum(events.Hour, 0, 1))) || !p.Lacks(new(sum(events.Hour, 1, 1))) || !p.Gap(hour(-24)).Equal(today) {
		t.Errorf("only the next hour and today are missing in %v", p)
	}
}

func TestTheLastPeriodIsThePresentOne(t *testing.T) {
	now := hour(5).Add(time.Minute)
	if hours, days := First(events.Hour, 3, now), First(events.Day, 1, now); !hours.Equal(hour(3)) || !days.Equal(today) {
		t.Errorf("three hours begin at %v, and one day at %v", hours, days)
	}
}

func TestASumHasAllKindsOfTime(t *testing.T) {
	got := Times{1, 2, 3, 4}.Plus(Times{10, 20, 30, 40})
	if got != (Times{11, 22, 33, 44}) || got.Monitored() != 110 {
		t.Errorf("%+v, monitored for %d", got, got.Monitored())
	}
}

func TestOfTwoAnswersThatHaveSeenAsMuchTheLaterCounts(t *testing.T) {
	var s Series
	s.AddUnstored(sum(events.Hour, 0, 20))
	s.AddUnstored(events.Summary{Period: events.Hour, Check: www, From: hour(0), Up: minutes(15), Down: minutes(5)})
	if got := ups(s.Hours); !slices.Equal(got, []int{15}) {
		t.Errorf("up for %v minutes", got)
	}
}

// An hour that is kept still gives way to its stored summary. One that is forgotten and read again doesn't.
func TestForgettingKeepsTrackOfWhatIsStored(t *testing.T) {
	var s Series
	s.AddUnstored(sum(events.Hour, 0, 1))
	s.AddUnstored(sum(events.Hour, 1, 2))
	s.Forget(hour(1))
	s.Add(sum(events.Hour, 0, 10))
	s.Add(sum(events.Hour, 0, 30))
	s.Add(sum(events.Hour, 1, 20))
	if got := ups(s.Hours); !slices.Equal(got, []int{10, 20}) {
		t.Errorf("up for %v minutes", got)
	}
}
