package outbox

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// setFor gives checks a `for`. A cluster that may use it also has the safety net.
func (w *world) setFor(d time.Duration, names ...string) {
	w.format = events.Format
	w.edit(func(c *events.Contribution) {
		for i := range c.Checks {
			if slices.Contains(names, c.Checks[i].Check.String()) {
				c.Checks[i].For = events.Millis(d)
			}
		}
	})
}

// downWithFor returns a world in which www has `for: 2m`, and has failed at noon.
func downWithFor(t *testing.T, recipients ...events.Recipient) *world {
	w := newWorld(t, 3, recipients...)
	w.setFor(2*minute, www)
	w.down(www)
	return w
}

func (w *world) restartAll() {
	for _, n := range slices.Clone(w.nodes) {
		n.restart()
	}
}

func TestForShortOutageNotifiesNobody(t *testing.T) {
	w := downWithFor(t, to(ann), to(pager), to("rota/ops"), after(minute, boss))
	w.wait(119 * second)
	w.up(www)
	w.wait(hour)
	w.expect(len(w.inbox) == 0, "%d messages", len(w.inbox))
	w.wantSettled()
	w.expect(!w.a.probing, "the bus is still probed")
	next := w.a.topics[topicKey{check: check(www)}].alarm.when()
	w.expect(next.Sub(w.now) > hour, "the check needs work again in %v", next.Sub(w.now))
}

// The message is an ordinary first one, and delays and reminders count from it.
func TestForLongOutage(t *testing.T) {
	w := downWithFor(t, to(ann), to(pager), after(5*minute, boss))
	w.remind(hour)
	w.wait(10 * minute)
	subject := letter.WriteGroup(w.mails(ann)[0].Items, letter.Options{Now: noon.Add(2 * minute)}).Subject
	w.expect(strings.HasPrefix(subject, "DOWN ssh on www"), "the subject is %q", subject)
	w.expect(len(w.incidents()) == 1, "incidents: %v", w.incidents())
	w.expect(!w.a.probing, "the bus is still probed")
	w.wait(hour)
	w.up(www)
	w.wait(minute)
	w.want(ann, "2m0s DOWN www/ssh", "1h2m0s STILL DOWN www/ssh", "UP www/ssh")
	w.want(boss, "7m0s DOWN www/ssh", "STILL DOWN www/ssh", "UP www/ssh")
	w.expect(len(w.incidents()) == 0, "incidents: %v", w.incidents())
	w.wantSettled()
}

func TestForRunsTheCheckOnceMore(t *testing.T) {
	w := downWithFor(t)
	w.wait(119 * second)
	w.broken[check(www)] = false
	w.wait(5 * second)
	w.up(www)
	w.wait(hour)
	w.want(ann)
}

// Whoever is added later isn't notified of an old outage, and a restart repeats nothing when the deliveries have expired.
func TestForNotifiesOnce(t *testing.T) {
	w := downWithFor(t)
	w.wait(hour)
	w.edit(func(c *events.Contribution) { c.Recipients = append(c.Recipients, to(bob)) })
	w.wait(hour)
	clear(w.deliveries)
	w.restartAll()
	w.wait(hour)
	w.want(ann, "2m0s DOWN www/ssh")
	w.want(bob)
}

func TestForCheckThatIsMostlyDown(t *testing.T) {
	w := newWorld(t, 3)
	w.setFor(2*minute, www)
	for range 60 {
		w.down(www)
		w.wait(50 * second)
		w.up(www)
		w.wait(10 * second)
	}
	w.wait(hour)
	const down, up = "DOWN www/ssh", "UP www/ssh"
	w.want(ann, "2m20s "+down, up, down, up, down, up, "FLAPPING www/ssh", "STEADY www/ssh")
}

func TestForLongOutagesFlap(t *testing.T) {
	w := newWorld(t, 3, to(ann), to(pager), to("rota/ops"))
	w.setFor(2*minute, www)
	w.flap(www, 8, 3*minute)
	w.wait(hour)
	const down, up = "DOWN www/ssh", "UP www/ssh"
	w.want(ann, down, up, down, up, down, up, "20m0s FLAPPING www/ssh", "STEADY www/ssh")
	w.expect(len(w.incidents()) == 0, "incidents: %v", w.incidents())
}

func TestForMeetsOtherThings(t *testing.T) {
	for _, c := range []struct {
		name string
		then func(w *world) // after a minute
		want []string
	}{
		{"a silence that ends first", func(w *world) { w.silence(www, minute, 90*second) }, []string{"2m0s DOWN www/ssh"}},
		{"a silence that lasts longer", func(w *world) { w.silence(www, minute, 10*minute) }, []string{"10m0s STILL DOWN www/ssh"}},
		{"an acknowledgement", func(w *world) { w.acknowledge(www); w.wait(hour); w.up(www) }, nil},
		{"an acknowledgement that is undone", func(w *world) {
			w.acknowledge(www)
			w.wait(9 * minute)
			w.remark(www, events.Unacknowledged)
		}, []string{"10m0s DOWN www/ssh"}},
		{"the check is removed", func(w *world) { w.happens(events.Removed, []string{www}) }, nil},
		{"for is removed", func(w *world) { w.setFor(0, www) }, []string{"1m0s DOWN www/ssh"}},
		{"for gets longer", func(w *world) { w.setFor(5*minute, www) }, []string{"5m0s DOWN www/ssh"}},
		{"for gets longer too late", func(w *world) {
			w.wait(2 * minute)
			w.setFor(hour, www)
			w.up(www)
		}, []string{"2m0s DOWN www/ssh", "UP www/ssh"}},
		{"all nodes restart", (*world).restartAll, []string{"2m0s DOWN www/ssh"}},
		{"the node dies that committed it", func(w *world) { w.a.dead = true }, []string{"DOWN www/ssh"}},
		{"no mailer runs until it is over", func(w *world) {
			w.a.dead, w.b.dead, w.c.dead = true, true, true
			w.wait(10 * minute)
			w.up(www)
			w.restartAll()
		}, []string{"WAS DOWN www/ssh"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := downWithFor(t)
			w.wait(minute)
			c.then(w)
			w.wait(2 * hour)
			w.want(ann, c.want...)
		})
	}
}

// If `for` is added while only a delay keeps people from being notified, the outage waits like any other.
func TestForIsAddedDuringAnOutage(t *testing.T) {
	w := newWorld(t, 3, after(5*minute, boss))
	w.down(www)
	w.wait(minute)
	w.setFor(10*minute, www)
	w.wait(hour)
	w.want(boss, "15m0s DOWN www/ssh")
}

func TestForBehindAParent(t *testing.T) {
	const gw = "gw/ping"
	for _, c := range []struct {
		name          string
		parent, child time.Duration
		want          []string
	}{
		{"the same for: the parent stands for both", 2 * minute, 2 * minute, []string{"2m5s DOWN gw/ping"}},
		{"the child's is longer", 0, 2 * minute, []string{"5s DOWN gw/ping"}},
		{"the child's is shorter: it doesn't wait for its parent", 5 * minute, minute, []string{"1m0s DOWN www/ssh", "5m5s DOWN gw/ping"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, 3)
			w.edit(func(conf *events.Contribution) {
				conf.Hosts = []events.HostFile{{Host: "www", Parents: []string{"gw"}}}
			})
			w.setFor(c.parent, gw)
			w.setFor(c.child, www)
			w.down(www)
			w.wait(5 * second)
			w.down(gw)
			w.wait(hour)
			w.want(ann, c.want...)
		})
	}
}

// As without `for`, the first check of a host is sent at once, and the others share a message.
func TestForChecksOfOneHostShareAMessage(t *testing.T) {
	for name, apart := range map[string]time.Duration{"together": 0, "one by one": second} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3)
			names := w.many(5, "h/%d")
			w.setFor(2*minute, names...)
			for _, name := range names {
				w.down(name)
				w.wait(apart)
			}
			w.wait(10 * minute)
			n := w.wantEach(ann, names, "DOWN")
			w.expect(n == 2 && w.inbox[0].at.Equal(noon.Add(2*minute)), "%d messages, the first at %v", n, w.inbox[0].at)
		})
	}
}

func TestForStormIsAFewMessages(t *testing.T) {
	w := newWorld(t, 3)
	names := w.many(100, "h%d/ssh")
	w.setFor(2*minute, names...)
	for _, name := range names {
		w.down(name)
		w.wait(second / 2)
	}
	w.wait(10 * minute)
	n := w.wantEach(ann, names, "DOWN")
	w.expect(n <= 8, "%d messages", n)
}

func TestForIsIgnoredWithoutAMajority(t *testing.T) {
	w := newWorld(t, 3)
	w.setFor(hour, www)
	e := w.uncommitted(www, events.Opened)
	w.wait(minute)
	w.majorityIsBack(e)
	w.up(www)
	w.wait(2 * hour)
	w.want(ann, "31s DOWN www/ssh", "UP www/ssh")
}

// Whenever the majority is lost, people are notified once, get the end, and the log of deliveries says so afterwards.
func TestForMajorityIsLostWhileItWaits(t *testing.T) {
	for name, meanwhile := range map[string]func(w *world){
		"all mailers run":     func(*world) {},
		"one mailer is left":  func(w *world) { w.a.dead, w.b.dead = true, true },
		"all mailers restart": (*world).restartAll,
	} {
		for _, lost := range []time.Duration{0, minute, 10*minute - second} {
			t.Run(name+" after "+lost.String(), func(t *testing.T) {
				w := newWorld(t, 3, to(ann), to(pager))
				w.setFor(10*minute, www)
				w.down(www)
				w.wait(lost)
				w.noMajority = true
				meanwhile(w)
				w.wait(90 * second)
				w.want(ann, "DOWN www/ssh")
				w.wait(minute)
				w.majorityIsBack()
				w.expect(len(w.deliveries) == 2, "%d deliveries", len(w.deliveries))
				w.up(www)
				w.wait(minute)
				w.want(ann, "DOWN www/ssh", "UP www/ssh")
				w.want(pager, "DOWN www/ssh", "UP www/ssh")
				w.wantSettled()
			})
		}
	}
}

func TestForSurvivesAnElection(t *testing.T) {
	w := downWithFor(t)
	w.wait(minute)
	w.noMajority = true
	w.wait(25 * second)
	w.noMajority = false
	w.wait(20 * second)
	w.up(www)
	w.wait(hour)
	w.want(ann)
}

func TestForWithoutAMajorityKeepsOtherReasons(t *testing.T) {
	for name, reason := range map[string]func(w *world){
		"acknowledged": func(w *world) { w.acknowledge(www) },
		"silenced":     func(w *world) { w.silence(www, 0, hour) },
	} {
		t.Run(name, func(t *testing.T) {
			w := downWithFor(t)
			w.wait(10 * second)
			reason(w)
			w.noMajority = true
			w.wait(10 * minute)
			w.want(ann)
		})
	}
}

func TestForHoldsForAlerts(t *testing.T) {
	const alert = "www/alert-load"
	w := newWorld(t, 3)
	w.alerts = map[events.Check]*events.Alert{check(alert): {Title: "load"}}
	w.edit(func(c *events.Contribution) {
		c.Inbound = []events.Inbound{{Name: "prometheus", Recipients: []string{ann}, For: events.Millis(2 * minute)}}
	})
	w.flap(alert, 1, minute)
	w.wait(8 * minute)
	w.down(alert)
	w.wait(10 * minute)
	w.want(ann, "12m0s DOWN "+alert)
	w.expect(!strings.Contains(w.lastMail().letter().Text, "late"), "%s", w.lastMail().letter().Text)
}
