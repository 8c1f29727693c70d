package outbox

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Who is owed what, and when.

// Whoever is on call is notified at once and the boss if the outage lasts: once, by whichever mailer. Both get the end.
func TestLaterStep(t *testing.T) {
	w := newWorld(t, 3, to("rota/ops"), after(15*minute, boss))
	w.flap(db, 1, minute)
	w.flap(www, 1, hour)
	w.want(ann, "0s DOWN db/ssh", "UP db/ssh", "2m0s DOWN www/ssh", "UP www/ssh")
	w.want(boss, "17m0s DOWN www/ssh", "1h2m0s UP www/ssh")
	w.want(bob)
}

// Nobody is notified later of an outage that somebody has acknowledged, nor of its end, unless the acknowledgement is undone.
func TestAcknowledgedInTime(t *testing.T) {
	w := newWorld(t, 2, to(ann), after(15*minute, boss))
	w.down(www, db)
	w.acknowledge(www)
	w.acknowledge(db)
	w.wait(hour)
	w.up(www)
	w.remark(db, events.Unacknowledged)
	w.wait(hour)
	w.want(boss, "1h0m0s DOWN db/ssh")
}

// The delay of the boss counts from the end of the silence, when the first person was notified.
func TestBossWokenWithFirst(t *testing.T) {
	w := newWorld(t, 2, to(ann), after(15*minute, boss))
	w.silence("www", 0, hour)
	w.flap(www, 1, 2*hour)
	w.want(ann, "1h0m0s STILL DOWN www/ssh", "UP www/ssh")
	w.want(boss, "1h15m0s DOWN www/ssh", "UP www/ssh")
}

// If the first notification fails, the delay counts from its first attempt.
func TestEscalationCountsFromAFailedAttempt(t *testing.T) {
	w := newWorld(t, 2, to(ann), after(2*minute, boss))
	w.putOff(ann)
	w.down(www)
	w.wait(3 * minute)
	w.want(boss, "2m0s DOWN www/ssh")
}

// A notice that is handed out again has had no attempt, if its first mailer died at once.
func TestEscalationCountsFromTheAttemptAfterADeath(t *testing.T) {
	w := newWorld(t, 2, to(ann), after(2*minute, boss))
	w.checks("www/http")
	w.silence("www", 0, minute)
	w.down(www, "www/http")
	w.putOff(ann)
	w.hold(before, every[Store]).on(w.a) // The notices are to wait for each other.
	w.wait(minute + second)
	w.a.kill()
	w.wait(5 * minute)
	w.want(boss, "3m25s DOWN www/ssh, DOWN www/http")
}

// If nobody is due at once, it counts from the moment at which somebody could have been notified.
func TestStepsAfterSilence(t *testing.T) {
	w := newWorld(t, 2, after(15*minute, boss), events.Recipient{Address: bob, When: []events.Window{between(hour, 3*hour)}})
	w.silence("www", 0, 5*minute)
	w.flap(www, 1, 5*hour)
	w.want(boss, "20m0s STILL DOWN www/ssh", "UP www/ssh")
	w.want(bob, "1h0m0s DOWN www/ssh", "5h0m0s UP www/ssh")
}

// A silence postpones a step, and somebody whose hours it covers isn't notified after them.
func TestSteps(t *testing.T) {
	w := newWorld(t, 2, to(ann), after(15*minute, boss), events.Recipient{Address: bob, When: []events.Window{between(hour, 2*hour), between(48*hour, 50*hour)}})
	w.down(www)
	w.wait(5 * minute)
	w.silence("*", 5*minute, 3*hour)
	w.wait(5 * hour)
	w.want(ann, "DOWN www/ssh")
	w.want(boss, "3h0m0s DOWN www/ssh")
	w.want(bob)
}

// A new file doesn't notify of an outage that is days old.
func TestNewFileForAnOldOutage(t *testing.T) {
	w := newWorld(t, 1)
	w.down(db)
	w.wait(25 * hour)
	w.down(www)
	w.wait(hour)
	w.edit(func(c *events.Contribution) {
		c.Recipients = append(c.Recipients, events.Recipient{Address: boss, After: events.Millis(15 * minute), Edited: w.now})
	})
	w.wait(hour)
	w.want(boss, "26h0m0s DOWN www/ssh")
}

// A mail to the boss that had to wait says that the outage has been acknowledged meanwhile.
func TestEscalationAfterAcknowledgement(t *testing.T) {
	w := newWorld(t, 2, to(ann), after(minute, boss))
	later := w.putOff(boss)
	w.down(www)
	w.wait(2 * minute)
	w.acknowledge(www)
	later.end()
	w.wait(hour)
	w.want(boss, "DOWN www/ssh (acknowledged)")
}

// With next, one more person of the rota is notified each time, until somebody acknowledges.
func TestRotaNext(t *testing.T) {
	w := newWorld(t, 3, events.Recipient{Address: "rota/ops", Next: events.Millis(10 * minute)})
	w.down(db)
	w.wait(15 * minute)
	w.acknowledge(db)
	w.down(www)
	w.wait(2 * hour)
	w.up(db)
	w.wait(minute)
	w.want(ann, "0s DOWN db/ssh", "15m0s DOWN www/ssh", "UP db/ssh")
	w.want(bob, "10m0s DOWN db/ssh", "25m0s DOWN www/ssh", "UP db/ssh")
	w.want(cat, "35m0s DOWN www/ssh")
}

// Whoever comes on call hears of the open outages that nobody has acknowledged, and whoever was on call gets the end.
func TestSwapDuringOutage(t *testing.T) {
	w := newWorld(t, 2, to("rota/ops"))
	w.down(www)
	w.wait(minute)
	w.down(db)
	w.acknowledge(db)
	w.edit(func(c *events.Contribution) {
		c.Rotas[0].Turns = slices.Insert(c.Rotas[0].Turns, 0, events.Turn{Window: between(5*minute, 9*hour), People: []string{bob}})
	})
	w.wait(hour)
	w.up(www)
	w.wait(minute)
	w.want(bob, "5m0s DOWN www/ssh", "UP www/ssh")
	w.want(ann, "DOWN www/ssh", "DOWN db/ssh", "UP www/ssh")
}

// If no mailer ran until the next turn began, whoever is on call then is notified, too.
func TestRotaAfterALongPause(t *testing.T) {
	w := newWorld(t, 1, to("rota/ops"))
	w.edit(func(c *events.Contribution) {
		c.Rotas[0].Turns = slices.Insert(c.Rotas[0].Turns, 0, events.Turn{Window: between(5*minute, 9*hour), People: []string{bob}})
	})
	w.a.kill()
	w.down(www)
	w.wait(hour)
	w.a.restart()
	w.wait(minute)
	w.want(ann, "DOWN www/ssh")
	w.want(bob, "DOWN www/ssh")
}

// Flapping withholds an outage only from people who were notified of the flapping.
func TestFlappingHidesRealOutage(t *testing.T) {
	w := newWorld(t, 2, to(bob), after(5*minute, ann))
	w.flap(www, 4, minute)
	w.down(www)
	w.wait(4 * minute)
	w.want(ann, "9m0s FLAPPING www/ssh")
	w.up(www)
	w.wait(hour)
	w.want(ann, "FLAPPING www/ssh", "42m0s STEADY www/ssh")
}

// One of the mailers sends each reminder, until somebody has acknowledged the outage.
func TestReminders(t *testing.T) {
	w := newWorld(t, 3, to(ann))
	w.remind(hour)
	w.down(www)
	w.wait(150 * minute)
	w.acknowledge(www)
	w.wait(3 * hour)
	w.want(ann, "DOWN www/ssh", "1h0m0s STILL DOWN www/ssh", "2h0m0s STILL DOWN www/ssh")
}

// A reminder that was due outside somebody's hours comes when they begin.
func TestReminderFallsOutsideHours(t *testing.T) {
	w := newWorld(t, 2, to(bob), events.Recipient{Address: ann, When: []events.Window{between(0, hour), between(5*hour, 6*hour), between(48*hour, 50*hour)}})
	w.remind(4 * hour)
	w.down(www)
	w.wait(9 * hour)
	w.want(ann, "0s DOWN www/ssh", "5h0m0s STILL DOWN www/ssh")
}

// If the mailer that has stored a reminder has reminded only mail addresses, as the first release does, the others remind the channels.
func TestRemarkOfOlderMailer(t *testing.T) {
	w := newWorld(t, 2, to(hook))
	w.down(www)
	w.wait(hour)
	w.remark(www, events.Reminded)
	w.wait(hour)
	w.want(hook, "DOWN www/ssh", "1h0m0s STILL DOWN www/ssh")
}

// People hear of an outage in a silence only if it lasts until that is removed, and of an end if they heard of the beginning.
func TestSilence(t *testing.T) {
	w := newWorld(t, 3)
	w.silence("*", 0, hour)
	w.flap(db, 1, minute)
	w.down(www)
	w.wait(8 * minute)
	w.silence("*", 0, 10*minute)
	w.wait(minute)
	w.silence("www", 11*minute, hour)
	w.up(www)
	w.wait(2 * hour)
	w.want(ann, "10m0s STILL DOWN www/ssh", "11m0s UP www/ssh")
	w.wantSettled()
}

// The check runs before anybody is woken at the end of a silence.
func TestRepairedBeforeSilenceEnds(t *testing.T) {
	w := newWorld(t, 2)
	w.silence("www", 0, 10*minute)
	w.down(www)
	w.wait(10*minute - second)
	w.broken[check(www)] = false
	w.wait(50 * second)
	w.up(www)
	w.wait(hour)
	w.want(ann)
}

// If that run gives no answer, people are woken a few seconds later.
func TestWokenWithoutAnAnswer(t *testing.T) {
	w := newWorld(t, 1)
	w.hold(before, every[RunCheck])
	w.silence("www", 0, 10*minute)
	w.down(www)
	w.wait(hour)
	w.want(ann, "10m5s STILL DOWN www/ssh")
}

// The check also runs before a mailer that has just started sends what was queued long ago.
func TestRepairedBeforeTheStart(t *testing.T) {
	w := newWorld(t, 1)
	w.hold(before, sendTo(ann)).once()
	w.down(www)
	w.a.kill()
	w.wait(hour)
	w.broken[check(www)] = false
	w.a.restart()
	w.wait(40 * second)
	w.up(www)
	w.wait(hour)
	w.want(ann, "WAS DOWN www/ssh")
}

// An acknowledgement doesn't say that the check is down, so a mailer that has just started sends it without running the check.
func TestAcknowledgementFromBeforeTheStartWaitsForNoCheck(t *testing.T) {
	w := newWorld(t, 1, to(pager))
	w.down(www)
	w.wait(minute)
	w.hold(before, sendTo(pager)).once()
	w.acknowledge(www)
	w.a.kill()
	w.wait(hour)
	w.broken[check(www)] = false
	w.a.restart()
	w.wait(10 * second)
	w.want(pager, "DOWN www/ssh", "ACKNOWLEDGED www/ssh")
}

// The mailer offers a warning when Covered says that its silence is over; the state has to know until when.
func TestWarningDuringSilence(t *testing.T) {
	w := newWorld(t, 1)
	w.silence("www", 0, hour)
	w.a.restart()
	w.wait(minute)
	until, covered := w.a.Covered(check(www), nil, w.now)
	w.expect(covered && until.Equal(noon.Add(hour)), "covered %t, until %v", covered, until)
	w.silence("www", 0, minute)
	_, covered = w.a.Covered(check(www), nil, w.now)
	w.expect(!covered, "covered after the silence was removed")
}

func (w *world) behindGateway() {
	w.edit(func(c *events.Contribution) { c.Hosts = []events.HostFile{{Host: "www", Parents: []string{"gw"}}} })
}

// If a run shows that the parent is up, people are notified of the child at once.
func TestChildOfHealthyParent(t *testing.T) {
	w := newWorld(t, 2)
	w.behindGateway()
	w.down(www)
	w.wait(minute)
	w.want(ann, "0s DOWN www/ssh")
}

// A child that is committed before its parent waits for it and delays no other; if it stays down alone, people are notified.
func TestParentAndChild(t *testing.T) {
	w := newWorld(t, 2)
	w.behindGateway()
	w.broken[check("gw/ping")] = true
	w.down(www, db)
	w.wait(10 * second)
	w.down("gw/ping")
	w.wait(590 * second)
	w.up("gw/ping")
	w.wait(hour)
	w.want(ann, "0s DOWN db/ssh", "10s DOWN gw/ping", "10m0s UP gw/ping", "11m10s STILL DOWN www/ssh")
}

// The prober is away, so the node may declare the parent down alone. The child waits for that.
func TestChildWaitsForItsParentWithoutTheProber(t *testing.T) {
	w := newWorld(t, 1)
	w.behindGateway()
	w.edit(func(c *events.Contribution) {
		for i := range c.Checks {
			c.Checks[i].Agree = 2
			c.Checks[i].Fallback = []string{"a"}
		}
	})
	w.broken[check("gw/ping")] = true
	w.down(www)
	w.wait(10 * second)
	w.down("gw/ping")
	w.wait(minute)
	w.want(ann, "10s DOWN gw/ping")
}

// Somebody whose hours begin while the parent is down isn't notified of the hosts behind it when it recovers.
func TestStepsAfterTheParentRecovers(t *testing.T) {
	w := newWorld(t, 1, to(ann), events.Recipient{Address: bob, When: []events.Window{between(5*minute, 9*hour)}})
	w.behindGateway()
	w.down("gw/ping", www)
	w.wait(10 * minute)
	w.up("gw/ping")
	w.wait(minute)
	w.up(www)
	w.wait(hour)
	w.want(bob, "DOWN gw/ping", "UP gw/ping")
}

// If the person on call is refused for good, the next one of the rota is notified, also of the end.
func TestOnCallUnreachable(t *testing.T) {
	w := newWorld(t, 2, to("rota/ops"))
	w.refuse(sendTo(ann), Failure{Fault: BadAddress})
	w.flap(www, 1, hour)
	w.want(bob, "0s DOWN www/ssh", "UP www/ssh")
	w.want(cat)
	w.wantSettled()
}

// Whom the files name is notified once instead of those who can't be reached, and these get one message when they can.
func TestOthersAreNotifiedInstead(t *testing.T) {
	w := newWorld(t, 2, events.Recipient{Address: ann, Else: []string{hook, bob}}, events.Recipient{Address: hook, Else: []string{ann, bob}})
	mails, hooks := w.putOff(ann), w.putOff(hook)
	w.flap(www, 1, 10*minute)
	mails.end()
	hooks.end()
	w.wait(hour)
	w.want(bob, "5m1s DOWN www/ssh", "10m0s UP www/ssh")
	w.want(ann, "WAS DOWN www/ssh")
	w.want(hook, "WAS DOWN www/ssh")
	w.wantSettled()
}

// While no mail can be sent, only a channel stands in, and only for outages that last.
func TestOthersFor(t *testing.T) {
	w := newWorld(t, 2, events.Recipient{Address: ann, Else: []string{bob, hook}})
	away := w.serverAway()
	w.down(www)
	w.flap(db, 1, 4*minute)
	away.end()
	w.wait(hour)
	w.want(hook, "5m1s DOWN www/ssh")
	w.want(bob)
}

// Everybody gets a bulletin once, when it is due, however often the mailers offer it.
func TestBulletinReachesEachOnce(t *testing.T) {
	w := newWorld(t, 2)
	w.fail(every[Queue]).once()
	b := events.Bulletin{Key: "digest-1", Kind: events.BulletinDigest, Title: "warnings", Text: "none", Time: noon}
	for range 4 {
		w.tell(Bulletin{Bulletin: b, To: ann})
		w.tell(Bulletin{Bulletin: b, To: hook, Due: noon.Add(90 * minute)})
		w.wait(hour)
		w.b.restart()
		clear(w.ids)
	}
	w.want(ann, "0s BULLETIN digest-1")
	w.want(hook, "1h30m0s BULLETIN digest-1")
	w.wantSettled()
}

// failOneByOne makes checks of a host fail, a second apart.
func (w *world) failOneByOne(names []string) {
	for _, name := range names {
		w.down(name)
		w.wait(second)
	}
}

// If several checks of a host fail, people get the first at once, then the others together, and one message when all have recovered.
func TestHostFails(t *testing.T) {
	w := newWorld(t, 3, to(ann), to(pager))
	names := w.many(3, "h/%d")
	w.failOneByOne(names)
	w.wait(minute)
	for i, name := range names {
		w.taker = w.nodes[i]
		w.up(name)
		w.wait(second)
	}
	w.wait(hour)
	w.want(ann, "0s DOWN h/1", "15s DOWN h/2, DOWN h/3", "UP h/1, UP h/2, UP h/3")
	w.wantEach(pager, names, "DOWN", "UP")
	w.wantSettled()
	w.expect(len(w.deliveries) == 12, "%d deliveries", len(w.deliveries))
}

// A check that stays down delays the news of the others only for a short time, also if the mailer that held it is gone.
func TestHostRecoversInPart(t *testing.T) {
	w := newWorld(t, 2)
	w.failOneByOne(w.many(2, "h/%d"))
	w.wait(58 * second)
	w.up("h/1")
	w.a.kill()
	w.wait(hour)
	w.want(ann, "DOWN h/1", "DOWN h/2", "1m45s UP h/1")
	host := w.lastMail().Host
	w.expect(host != nil && len(host.Down) == 1, "the mail says of the host: %+v", host)
}

// The news of a recovery that waits for the host doesn't come last if the check is down again.
func TestDownAgainWhileOthersRecover(t *testing.T) {
	w := newWorld(t, 2)
	w.failOneByOne(w.many(2, "h/%d"))
	w.wait(58 * second)
	w.up("h/1")
	w.wait(5 * second)
	w.down("h/1")
	w.wait(hour)
	w.want(ann, "DOWN h/1", "DOWN h/2", "1m5s UP h/1, DOWN h/1")
}

// The second outage of a host doesn't wait if the notification of the first has failed.
func TestHostIsNotKnown(t *testing.T) {
	w := newWorld(t, 1)
	w.refuse(sendTo(ann), Failure{Fault: BadAddress}).once()
	w.failOneByOne(w.many(2, "h/%d"))
	w.wait(minute)
	w.want(ann, "1s DOWN h/2")
}

// Nothing waits for its host if that can't be stored.
func TestRecoveryWithoutLogs(t *testing.T) {
	w := newWorld(t, 1)
	w.fail(every[Store])
	w.failOneByOne(w.many(2, "h/%d"))
	w.wait(minute)
	w.want(ann, "0s DOWN h/1", "1s DOWN h/2")
}

// Escalations and reminders about one host are merged like first notifications.
func TestEscalationAboutOneHost(t *testing.T) {
	w := newWorld(t, 3, to(ann), after(5*minute, boss))
	names := w.many(5, "h/%d")
	w.remind(hour)
	w.failOneByOne(names)
	w.wait(10 * minute)
	n := w.wantEach(boss, names, "DOWN")
	w.expect(n <= 2, "%d mails to the boss", n)
	w.wait(hour)
	n = w.wantEach(ann, names, "DOWN", "STILL DOWN")
	w.expect(n <= 4, "%d mails to ann", n)
}

// A merged message has the note of each check, and the runbook.
func TestMergedMailKeepsRunbooks(t *testing.T) {
	w := newWorld(t, 2)
	names := w.many(4, "h/%d")
	w.edit(func(c *events.Contribution) {
		c.Hosts = []events.HostFile{{Host: "h", Runbook: "https://example.com/h"}}
		for i := range c.Checks {
			c.Checks[i].Note = "note of " + c.Checks[i].Check.String()
		}
	})
	w.failOneByOne(names)
	w.wait(minute)
	w.expect(w.wantEach(ann, names, "DOWN") == 2, "%d mails", len(w.inbox))
	for _, m := range w.inbox {
		text := m.letter().Text
		for _, i := range m.Items {
			w.expect(strings.Contains(text, "note of "+i.Outage.Check.String()) && strings.Contains(text, "https://example.com/h"), "%s:\n%s", i.Outage.Check, text)
		}
	}
}

// A channel's message about the second outage of a host replies to the first one.
func TestHostInOneThread(t *testing.T) {
	w := newWorld(t, 2, to(hook))
	w.failOneByOne(w.many(2, "h/%d"))
	w.wait(minute)
	w.want(hook, "DOWN h/1", "DOWN h/2")
	got := w.lastMail().Thread[w.open[check("h/2")].Outage]
	w.expect(got == "message 1", "it replies to %q", got)
}

func TestDoubtedSilenceIsJudgedAgainAfterAnElection(t *testing.T) {
	o, _ := oneOutage(t)
	o.others = true
	o.gap = noon
	o.book.Silence(events.Silence{ID: "s", Pattern: "www", From: noon.Add(-hour), Until: noon.Add(hour)}, noon)
	if doubts := o.doubtsSilence(); !doubts || !o.next.Equal(noon.Add(o.Timing.Election)) {
		t.Errorf("it doubts: %t, until %v", doubts, o.next)
	}
}

func TestSteadyIsNotOwedWithoutTheLastOutageOfItsEpisode(t *testing.T) {
	o, _ := oneOutage(t)
	o.steady(&events.Remark{Kind: events.Steady, Check: check(www), Outage: "unknown", Time: noon}, ann, true)
	if len(o.wants) > 0 {
		t.Errorf("%d notices are owed", len(o.wants))
	}
}
