package alert_test

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
)

// admits reports whether a firing is within the limits.
func (a *arbiter) admits(r alert.Report) bool {
	before := a.Summary(a.now).Refused
	a.take(r)
	return a.Summary(a.now).Refused == before
}

// over returns reports of n alerts that have begun and ended.
func over(sender string, n int) []alert.Report {
	var all []alert.Report
	for i := range n {
		all = slices.Concat(all, flood(sender, i, i+1, fire), flood(sender, i, i+1, resolve))
	}
	return all
}

var tiny = alert.Limits{Each: alert.Count{Open: 3, Daily: 5}, All: alert.Count{Open: 4, Daily: 7}, Sure: alert.Count{Open: 1, Daily: 2}, Flaps: 3}

func TestWhoHasRoom(t *testing.T) {
	t.Parallel()
	one := flood("prom", 9, 10, fire)
	for rule, c := range map[string]struct {
		before []alert.Report
		full   bool
		next   alert.Report
		want   bool
	}{
		"below its own limit":                     {flood("prom", 0, 2, fire), false, fire("new"), true},
		"at its own limit":                        {flood("prom", 0, 3, fire), false, fire("new"), false},
		"a repetition always":                     {flood("prom", 0, 3, fire), true, fire("0"), true},
		"below its daily limit":                   {over("prom", 4), false, fire("new"), true},
		"at its daily limit":                      {over("prom", 5), false, fire("new"), false},
		"all together have too many open":         {append(flood("zabbix", 0, 3, fire), one...), false, fire("new"), false},
		"all together have had too many today":    {append(over("zabbix", 5), over("prom", 2)...), false, fire("new"), false},
		"all together have had one less":          {append(over("zabbix", 4), over("prom", 2)...), false, fire("new"), true},
		"warnings count apart":                    {append(flood("zabbix", 0, 3, warn), one...), false, fire("new"), true},
		"it holds too much of the history":        {one, true, fire("new"), false},
		"it is sure of a few all the same":        {nil, true, fire("new"), true},
		"warnings leave nothing in the history":   {flood("prom", 0, 1, warn), true, warn("new"), true},
		"an alert that has ended needs room, too": {append(over("prom", 1), flood("prom", 1, 4, fire)...), false, fire("0"), false},
	} {
		a := newArbiter(t, tiny)
		a.take(c.before...)
		if c.full {
			a.Pruned([]string{"prom"})
		}
		if got := a.admits(c.next); got != c.want {
			t.Errorf("%s: admitted: %t", rule, got)
		}
	}
}

func TestAllPeopleShareOneLimit(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, tiny)
	for _, name := range []string{"ann", "bob", "cy", "di"} {
		r := fire("a")
		r.Sender = name
		r.Alert.Manual = true
		a.commit(r)
	}
	o := a.last("opened").Outage
	a.want(o.Host+": "+o.Alert.Title, "people: At least 1 more alert from people")
}

func TestAnAlertThatBeginsAnewKeepsItsPlaceButCountsForTheDay(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, tiny)
	a.take(flood("prom", 0, 3, fire)...)
	for i, want := range []bool{true, true, false} {
		a.jump(2 * time.Minute)
		r := flood("prom", i, i+1, fire)[0]
		r.Starts = a.now
		if got := a.admits(r); got != want {
			t.Errorf("alert %d: admitted: %t", i, got)
		}
	}
}

func TestALateFiringNeedsRoomBeforeItWaits(t *testing.T) {
	t.Parallel()
	a, late := newArbiter(t, tiny), fire("a")
	late.Starts = start
	a.take(late, resolve("a"), late, fire("b"), resolve("b"))
	a.Pruned([]string{"prom"})
	if !a.admits(late) {
		t.Error("it waits already, but its repetition is refused")
	}
	a.take(resolve("a"))
	if a.admits(late) {
		t.Error("it waits without room")
	}
}

func TestTheDailyLimitCountsWholeHours(t *testing.T) {
	t.Parallel()
	for after, want := range map[time.Duration]bool{-2 * time.Hour: true, -time.Hour: false, 24*time.Hour - time.Second: false, 24 * time.Hour: true} {
		a := newArbiter(t, tiny)
		a.take(over("prom", 5)...)
		a.now = a.now.Add(after)
		for _, key := range []string{"new", "next"} {
			if got := a.admits(fire(key)); got != want {
				t.Errorf("after %v, %s is admitted: %t", after, key, got)
			}
		}
	}
}

func TestWhatBeganADayAgoDoesNotCountAfterARestart(t *testing.T) {
	t.Parallel()
	for age, want := range map[time.Duration]bool{alert.Memory - 1: false, alert.Memory: true} {
		a := newArbiter(t, tiny)
		for _, r := range newArbiter(t, tiny).take(over("prom", 5)...) {
			a.now = r.Marks[0].At.Add(age)
			a.Stored(r, 1, a.now)
		}
		if got := a.admits(fire("new")); got != want {
			t.Errorf("after %v, admitted: %t", age, got)
		}
	}
}

// With three beginnings in 24 hours, an alert may begin once an hour.
func TestWhenAnAlertFlaps(t *testing.T) {
	t.Parallel()
	const h = time.Hour
	for rule, c := range map[string]struct {
		begins []time.Duration // the last one is tried
		want   bool
	}{
		"the third time":             {[]time.Duration{0, 1e9, 2e9}, true},
		"the fourth within an hour":  {[]time.Duration{0, h, 2 * h, 3*h - 1}, false},
		"the fourth after an hour":   {[]time.Duration{0, h, 2 * h, 3 * h}, true},
		"the fifth within an hour":   {[]time.Duration{0, h, 2 * h, 3 * h, 4*h - 1}, false},
		"the first was within a day": {[]time.Duration{0, 22 * h, 24*h - 2e9, 24*h - 1}, false},
		"the first was a day ago":    {[]time.Duration{0, 22 * h, 24*h - 2e9, 24 * h}, true},
	} {
		a, got := newArbiter(t, alert.Limits{Each: small.Each, All: small.All, Flaps: 3}), false
		for _, at := range c.begins {
			a.now = start.Add(at)
			got = a.admits(fire("a"))
			a.take(resolve("a"))
		}
		if got != c.want {
			t.Errorf("%s: admitted: %t", rule, got)
		}
	}
}

// A source may leave as many records as it may have open and daily alerts, and all sources twice their limits. A few always fit.
func TestHowManyResolvesOfNothingAreRemembered(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, tiny)
	for i, want := range []int{8, 16, 22, 24} {
		a.take(flood(string(rune('a'+i)), 0, 10, resolve)...)
		if s := a.Summary(a.now); s.Known != want || s.Refused > 0 {
			t.Errorf("after source %d: %+v, want %d known", i, s, want)
		}
	}
	a.work()
	a.jump(alert.Memory + 1)
	a.take(flood("a", 0, 8, resolve)...)
	a.take(flood("a", 0, 10, resolve)...)
	if got := a.Summary(a.now).Known; got != 8 {
		t.Errorf("a day later: %d known", got)
	}
}
