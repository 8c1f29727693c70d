package alert_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
)

// passing does the jobs that are due, and returns how many events of a kind they commit.
func (a *arbiter) passing(event string) int { return strings.Count(a.work(), event) }

func (a *arbiter) wantPassing(event string, want int) {
	a.t.Helper()
	a.want(fmt.Sprint(a.passing(event), " ", event), fmt.Sprint(want, " ", event))
}

// flooded returns an arbiter that has committed the first events of a flood. Sixty more wait.
func flooded(t *testing.T) *arbiter {
	t.Helper()
	a := newArbiter(t, alert.DefaultLimits)
	a.take(flood("prom", 0, alert.AtOnce+60, fire)...)
	a.wantPassing("opened", alert.AtOnce)
	return a
}

// ofOneTeam returns firings for the recipients of a team.
func ofOneTeam(team string, n int) []alert.Report {
	return flood("prom", 0, n, func(key string) alert.Report {
		r := forTeam(team)
		r.Key += key
		return r
	})
}

func TestTheRestOfAFloodPassesEachSecond(t *testing.T) {
	t.Parallel()
	a := flooded(t)
	for _, want := range []int{alert.PerSecond, alert.PerSecond, 10} {
		a.jump(time.Second)
		a.wantPassing("opened", want)
	}
	for range 5 { // A source that rests saves up nothing.
		a.jump(time.Second)
	}
	a.take(flood("prom", 200, 260, fire)...)
	a.wantPassing("opened", alert.AtOnce)
}

func TestAnArbiterThatFollowsLetsFewerPass(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, alert.DefaultLimits)
	a.take(flood("prom", 0, 30, func(key string) alert.Report {
		r := via("b", forTeam(key))
		r.Name = key
		return r
	})...)
	a.jump(3 * time.Second)
	a.wantPassing("opened", alert.PerSecond)
}

func TestTheEventsOfOtherArbitersCountForThePace(t *testing.T) {
	t.Parallel()
	a, other := newArbiter(t, alert.DefaultLimits), newArbiter(t, alert.DefaultLimits)
	other.commit(flood("prom", 0, 20, fire)...)
	a.take(flood("prom", 0, 60, fire)...)
	for _, job := range other.done {
		if job.Outage != nil {
			a.Logged(job.Outage, 1, a.now)
		}
	}
	a.wantPassing("opened", alert.AtOnce-20)
}

func TestAnotherTeamHasItsPartOfThePace(t *testing.T) {
	t.Parallel()
	a := flooded(t)
	a.take(ofOneTeam("db", 30)...)
	a.wantPassing("opened", alert.PerSecond/2)
}

func TestWhatWaitsBehindEventsThatAreCommittedIsNotLate(t *testing.T) {
	t.Parallel()
	a := flooded(t)
	for range 2 {
		a.jump(20 * time.Second)
		a.work()
	}
	if s := a.Summary(a.now); s.Waiting != 10 || s.Late > 0 {
		t.Errorf("%+v", s)
	}
}

func TestWhatOvertakesAFlood(t *testing.T) {
	t.Parallel()
	named := func(name func(key string) string) []alert.Report {
		return flood("prom", 200, 210, func(key string) alert.Report {
			r := fire(key)
			r.Name = name(key)
			return r
		})
	}
	closing := func(key string) alert.Report {
		return alert.Report{Action: alert.Close, Check: alert.CheckOf(fire(key))}
	}
	for rule, c := range map[string]struct {
		reports []alert.Report
		event   string
		want    int
	}{
		"the first alert with a new name": {named(func(string) string { return "Load" }), "opened", 1},
		"at most five new names":          {named(func(key string) string { return key }), "opened", 5},
		"ends have a share of their own":  {flood("prom", 0, 20, resolve), "closed", alert.PerSecond / 2},
		"all that a person closes":        {flood("ann", 0, 20, closing), "removed", 20},
	} {
		a := flooded(t)
		a.take(c.reports...)
		if got := a.passing(c.event); got != c.want {
			t.Errorf("%s: %d have passed, want %d", rule, got, c.want)
		}
	}
}

func TestAnEndFollowsItsBeginningWithoutWaiting(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, alert.DefaultLimits)
	a.take(over("prom", 100)...)
	for _, want := range []int{alert.AtOnce / 2, alert.PerSecond/2 + 1, alert.PerSecond / 2} { // The ends count, too.
		jobs := a.work()
		if opened, closed := strings.Count(jobs, "opened"), strings.Count(jobs, "closed"); opened != want || closed != want {
			t.Fatalf("%d opened and %d closed, want %d of each", opened, closed, want)
		}
		a.jump(time.Second)
	}
}

// Another arbiter may have stored a newer record while the event waited.
func TestAfterWaitingForThePaceTheRecordGoesFirstAgain(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, alert.DefaultLimits)
	a.commit(flood("prom", 0, alert.AtOnce, fire)...)
	a.Take([]alert.Report{a.received(fire("a"))}, true, a.now)
	a.want(a.work(), "record")
	a.take(fire("a"))
	a.jump(time.Second)
	a.want(a.work(), "record opened")
}

func TestAnAcknowledgementWaitsForNoFlood(t *testing.T) {
	t.Parallel()
	a := flooded(t)
	a.take(flood("prom", 0, 20, acknowledge)...)
	a.wantPassing("remark", 20)
}

func TestATeamGetsItsPartAgainEachSecond(t *testing.T) {
	t.Parallel()
	a := flooded(t)
	a.take(flood("prom", 200, 400, fire)...)
	a.commit(ofOneTeam("db", 60)...)
	for range 3 {
		a.jump(time.Second)
		a.work()
	}
	n := 0
	for _, o := range a.Outages() {
		n += len(o.Alert.Recipients)
	}
	if want := 4 * (alert.PerSecond / 2); n < want {
		t.Errorf("%d of the team's alerts are open, want %d", n, want)
	}
}

func TestNamesAreNewAgainInTheNextFlood(t *testing.T) {
	t.Parallel()
	a := newArbiter(t, alert.DefaultLimits)
	for i := range 2 {
		all := flood("prom", 100*i, 100*i+alert.AtOnce+1, fire)
		all[alert.AtOnce].Name = "Load"
		a.take(all...)
		a.wantPassing("opened", len(all))
		a.pass(time.Minute)
	}
}
