package outbox

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
)

// rule returns the alerts of one rule on many hosts.
func (w *world) rule(name string, hosts int) (names []string) {
	for i := range hosts {
		names = append(names, w.alert(fmt.Sprintf("h%d/%s-alert-%012x", i, name, i)))
	}
	return names
}

// stream lets something happen to so many of the names each second.
func (w *world) stream(happen func(...string), names []string, perSecond int) {
	for some := range slices.Chunk(names, perSecond) {
		happen(some...)
		w.wait(second)
	}
}

// arrivals returns when somebody has got messages, from a moment on. Several in one second count once.
func (w *world) arrivals(to string, from time.Time) string {
	var all []string
	for _, m := range w.mails(to) {
		if !m.at.Before(from) {
			all = append(all, m.at.Sub(from).Round(second).String())
		}
	}
	return strings.Join(slices.Compact(all), " ")
}

func TestPausesGrowWhileAStormLasts(t *testing.T) {
	testrun.Long(t, "computes for long")
	for name, names := range map[string]func(*world) []string{
		"alerts": func(w *world) []string { return w.rule("nodedown", 800) },
		"checks": func(w *world) []string { return w.many(800, "h%d/ssh") },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3)
			all := names(w)
			for _, happen := range []func(...string){w.down, w.up} {
				began := w.now
				w.stream(happen, all, 5)
				w.wait(3 * minute)
				got := w.arrivals(ann, began)
				w.expect(got == "0s 5s 15s 35s 1m15s 2m15s 3m15s", "messages at %s", got)
			}
			n := w.wantEach(ann, all, "DOWN", "UP")
			w.expect(n <= 18, "%d messages", n)
			w.wantSettled()
		})
	}
}

func TestAFewOutagesAreNoStorm(t *testing.T) {
	w := newWorld(t, 2)
	names, began := w.many(batch.Trickle, "h%d/ssh"), w.now
	for _, happen := range []func(...string){w.down, w.up} {
		for _, name := range names {
			happen(name)
			w.wait(2 * second)
		}
	}
	w.expect(w.arrivals(ann, began) == "0s 2s 4s 6s 8s 10s", "messages at %s", w.arrivals(ann, began))
}

// After a storm, one host fails every 50 s. The first of them waits for the last pause, and no other.
func TestATrickleEndsAStorm(t *testing.T) {
	w := newWorld(t, 3)
	names := w.many(74, "h%d/ssh")
	w.stream(w.down, names[:70], 1)
	w.wait(30 * second)
	began := w.now
	for _, name := range names[70:] {
		w.down(name)
		w.wait(50 * second)
	}
	w.expect(w.arrivals(ann, began) == "38s 50s 1m40s 2m30s", "messages at %s", w.arrivals(ann, began))
}

func TestATrickleBecomesNoStorm(t *testing.T) {
	w := newWorld(t, 2)
	for _, name := range w.many(12, "h%d/ssh") {
		w.down(name)
		w.expect(w.lastMail().says() == "DOWN "+name, "%s waits", name)
		w.wait(6 * second)
	}
}

// The first pause gathers two of these, wherever it begins.
func TestASlowStreamIsAStorm(t *testing.T) {
	for _, apart := range []time.Duration{2 * second, 3 * second, 4 * second} {
		t.Run(apart.String(), func(t *testing.T) {
			w := newWorld(t, 2)
			names := w.many(30, "h%d/ssh")
			for _, name := range names {
				w.down(name)
				w.wait(apart)
			}
			w.wait(minute)
			n := w.wantEach(ann, names, "DOWN")
			w.expect(n <= 8, "%d messages at %s", n, w.arrivals(ann, noon))
		})
	}
}

// group returns the checks of a group of hosts.
func (w *world) group(hosts int) []string {
	w.edit(func(c *events.Contribution) {
		for i := range hosts {
			c.Hosts = append(c.Hosts, events.HostFile{Host: fmt.Sprint("api", i+1), Groups: []string{"api"}})
		}
	})
	return w.many(hosts, "api%d/http")
}

// The first two hosts fail at their interval, and the others run at once then.
func TestAGroupIsThreeMessages(t *testing.T) {
	w := newWorld(t, 3)
	names := w.group(15)
	began := w.now
	w.down(names[0])
	w.wait(20 * second)
	w.down(names[1])
	w.wait(2 * second)
	w.stream(w.down, names[2:], 5)
	w.wait(minute)
	n := w.wantEach(ann, names, "DOWN")
	w.expect(n == 3 && w.arrivals(ann, began) == "0s 20s 27s", "%d messages at %s", n, w.arrivals(ann, began))
}

func TestTheFirstMessageOfAGroupNeverWaits(t *testing.T) {
	w := newWorld(t, 1)
	names := w.group(15)
	w.down(names[0])
	w.wait(2 * second)
	w.down(names[1])
	w.wait(2 * second)
	clear(w.a.storms) // as if those two notices were still in the queue
	w.down(names[2])
	w.expect(w.lastMail().says() == "DOWN "+names[2], "%s waits", names[2])
}

func TestAnOldOutageOfAGroupMakesNoHostWait(t *testing.T) {
	w := newWorld(t, 2)
	names := w.group(3)
	w.down(names[0])
	w.wait(10 * minute)
	w.down(names[1])
	w.wait(2 * second)
	w.down(names[2])
	w.expect(w.lastMail().says() == "DOWN "+names[2], "%s waits", names[2])
}

func TestHostsOfAGroupThatFailApartDoNotWait(t *testing.T) {
	w := newWorld(t, 2)
	for _, name := range w.group(5) {
		w.down(name)
		w.expect(w.lastMail().says() == "DOWN "+name, "%s waits", name)
		w.wait(20 * second)
	}
}

func TestACheckWaitsForNoStormOfAlerts(t *testing.T) {
	w := newWorld(t, 2)
	w.stream(w.down, w.rule("nodedown", 200), 5)
	w.down(www)
	w.expect(w.lastMail().says() == "DOWN www/ssh", "the last message says %s", w.lastMail().says())
}

func TestProgramsGetNoPauses(t *testing.T) {
	w := newWorld(t, 2, to(ann), to(hook), to(pager))
	names := w.rule("nodedown", 50)
	w.stream(w.down, names, 5)
	w.wait(second)
	w.wantEach(hook, names, "DOWN")
	w.wantEach(pager, names, "DOWN")
	w.expect(len(w.records) > 0, "nothing waits for %s", ann)
}

func TestANewNameGoesAtOnce(t *testing.T) {
	w := newWorld(t, 3)
	all := w.rule("nodedown", 200)
	w.stream(w.down, all, 5)
	for i := range batch.NewNames + 2 {
		names := w.rule(fmt.Sprint("other", i), 2)
		all = append(all, names...)
		before := len(w.inbox)
		w.down(names[0])
		w.wait(2 * second)
		w.down(names[1])
		w.wait(second)
		if i < batch.NewNames {
			w.expect(len(w.inbox) == before+1 && w.lastMail().says() == "DOWN "+names[0], "%s: the last message says %s", names[0], w.lastMail().says())
		} else {
			w.expect(len(w.inbox) == before, "%s hasn't waited", names[0])
		}
	}
	w.wait(minute)
	w.wantEach(ann, all, "DOWN")
}

// The ends come while their beginnings wait.
func TestWhatEndsDuringAPauseIsOneLine(t *testing.T) {
	w := newWorld(t, 2)
	w.stream(w.down, w.rule("nodedown", 200), 5)
	w.wait(35 * second)
	w.inbox = nil
	short := w.rule("nodedown", 300)[200:]
	w.stream(w.down, short, 5)
	w.stream(w.up, short, 5)
	w.wait(minute)
	n := w.wantEach(ann, short, "WAS DOWN")
	w.expect(n == 1, "%d messages", n)
	w.wantSettled()
}

func TestAFullMessageIsFollowedAtOnce(t *testing.T) {
	w := newWorld(t, 2)
	names := w.rule("nodedown", 2*batch.MostHeld+100)
	w.down(names...)
	w.wait(10 * second)
	n := w.wantEach(ann, names, "DOWN")
	w.expect(n <= 5, "%d messages", n)
	w.wantSettled()
}

func TestAStormSurvivesItsMailer(t *testing.T) {
	w := newWorld(t, 3)
	names := w.rule("nodedown", 300)
	w.stream(w.down, names[:200], 5)
	w.a.kill()
	w.stream(w.down, names[200:], 5)
	w.wait(31 * second) // The pause is over after 15 s, and then the others wait for their turn.
	n := w.wantEach(ann, names, "DOWN")
	w.expect(n <= 8, "%d messages", n)
}

func TestEscalationsOfAStormHavePauses(t *testing.T) {
	w := newWorld(t, 2, to(ann), after(15*minute, boss))
	names := w.rule("nodedown", 300)
	w.stream(w.down, names, 5)
	w.wait(20 * minute)
	n := w.wantEach(boss, names, "DOWN")
	w.expect(n <= 8, "%d messages", n)
}

// It comes before the storm is one, and must not vanish among the others.
func TestANewNameAmongTheFirstHasItsOwnMessage(t *testing.T) {
	w := newWorld(t, 1)
	database := w.alert("db/databasedown-alert-000000000001")
	w.down(slices.Insert(w.rule("nodedown", 50), 1, database)...)
	w.wait(2 * second)
	w.want(ann, "DOWN h0/nodedown-alert-000000000000", "DOWN "+database)
}

// A sender that names no hosts has all its alerts on one.
func TestAStormOnOneHost(t *testing.T) {
	w := newWorld(t, 2)
	var names []string
	for i := range 400 {
		names = append(names, w.alert(fmt.Sprintf("prometheus/podcrashed-alert-%012x", i)))
	}
	w.stream(w.down, names, 25)
	w.wait(5 * minute)
	w.stream(w.up, names, 25)
	w.wait(2 * minute)
	n := w.wantEach(ann, names, "DOWN", "UP")
	w.expect(n <= 10, "%d messages at %s", n, w.arrivals(ann, noon))
}

func TestAPauseEndsWithoutAMajority(t *testing.T) {
	testrun.Long(t, "computes for long")
	for name, lose := range map[string]func(*world){
		"all mailers run":             func(*world) {},
		"the first mailers have died": func(w *world) { w.a.kill(); w.b.kill() },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3)
			names := w.rule("nodedown", 150)
			for _, step := range []struct {
				happen func(...string)
				words  []string
			}{{w.down, []string{"DOWN"}}, {w.up, []string{"DOWN", "UP"}}} {
				w.stream(step.happen, names, 5)
				w.expect(len(w.records) > 0, "nothing waits")
				w.noMajority = true
				lose(w)
				w.wait(90 * second)
				w.wantEach(ann, names, step.words...)
				w.start("a", nil)
				w.majorityIsBack()
				w.start("b", nil)
				w.wait(minute)
				n := w.wantEach(ann, names, step.words...)
				w.expect(n <= 12*len(step.words), "%d messages at %s", n, w.arrivals(ann, noon))
				w.expect(len(w.deliveries) == len(names)*len(step.words), "%d deliveries", len(w.deliveries))
				w.wantSettled()
			}
		})
	}
}

func TestAnElectionEndsNoPause(t *testing.T) {
	w := newWorld(t, 3)
	names := w.rule("nodedown", 400)
	w.stream(w.down, names, 5)
	w.wait(30 * second)
	w.noMajority = true
	w.wait(8 * second)
	w.majorityIsBack()
	w.wantEach(ann, names, "DOWN")
	w.expect(!slices.ContainsFunc(w.inbox, func(m mail) bool { return m.Turn }), "a message was sent by turn")
}

func TestNoticeGetsNoSecondPause(t *testing.T) {
	o, x := oneOutage(t)
	r := rowToAnn(x, 1, queued, noon)
	p := &parcel{rows: []*row{r}}
	r.hand = &hand{parcel: p, tasks: []Task{{}}}
	r.pause.until = noon.Add(-second)
	storm := o.storm(o.stormOf(r))
	storm.Held(o.Timing.Storm, "db", noon.Add(minute), noon)
	o.holdForStorm(p)
	if got := storm.Until(o.Timing.Storm, noon).Sub(noon); got != o.Timing.Storm.First {
		t.Errorf("it waits for %v more", got)
	}
}
