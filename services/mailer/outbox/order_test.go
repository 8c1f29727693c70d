package outbox

import (
	"fmt"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The last message is true, and what we open, we close.

// Each recipient gets one message when an outage begins and one when it ends, at once, however many mailers there are.
func TestDownAndUp(t *testing.T) {
	w := newWorld(t, 3, to(ann), to(hook), events.Recipient{Address: bob, Hosts: []string{"db"}})
	w.flap(www, 1, minute)
	w.want(ann, "0s DOWN www/ssh", "1m0s UP www/ssh")
	w.want(hook, "0s DOWN www/ssh", "1m0s UP www/ssh")
	w.want(bob)
	w.wantSettled()
	w.expect(len(w.deliveries) == 4, "%d deliveries", len(w.deliveries))
}

// An end waits while another mailer is sending its beginning to a slow server.
func TestDownAfterUp(t *testing.T) {
	w := newWorld(t, 2)
	slow := w.hold(before, sendTo(ann)).once()
	w.down(www)
	w.wait(3 * second)
	w.taker = w.b
	w.up(www)
	w.wait(12 * second)
	slow.end()
	w.wait(hour)
	w.want(ann, "15s DOWN www/ssh", "UP www/ssh")
	w.wantSettled()
}

// An outage that began and ended while the mail server was away is one message.
func TestDownAfterUpServerWasAway(t *testing.T) {
	w := newWorld(t, 3)
	away := w.serverAway()
	w.flap(www, 1, 2*second)
	away.end()
	w.wait(hour)
	w.want(ann, "WAS DOWN www/ssh")
	w.wantSettled()
}

// Whoever takes over the beginning from a frozen mailer says that it is over, and the frozen one sends nothing afterwards.
func TestDownAfterUpTakenOver(t *testing.T) {
	w := newWorld(t, 3, to(hook))
	slow := w.hold(before, sendTo(hook)).once()
	w.down(www)
	w.a.freeze()
	w.wait(3 * second)
	w.up(www)
	w.wait(minute)
	w.a.thaw()
	slow.end()
	w.wait(hour)
	w.want(hook, "WAS DOWN www/ssh")
	w.wantSettled()
}

// A stale DOWN that a frozen mailer had on its way is followed by one correction.
func TestCorrectionAfterStaleDown(t *testing.T) {
	w := newWorld(t, 3)
	slow := w.hold(checked, sendTo(ann)).once()
	w.down(www)
	w.a.freeze()
	w.up(www)
	w.wait(minute)
	slow.end()
	w.a.thaw()
	w.wait(hour)
	w.want(ann, "WAS DOWN www/ssh", "DOWN www/ssh", "UP www/ssh (correction)")
	w.wantSettled()
}

// If the check has had another outage since, the correction is about that one.
func TestCorrectionIsTheLatestNews(t *testing.T) {
	w := newWorld(t, 3)
	slow := w.hold(checked, sendTo(ann)).once()
	w.down(www)
	w.a.freeze()
	w.up(www)
	w.wait(minute)
	w.down(www)
	w.wait(minute)
	slow.end()
	w.a.thaw()
	w.wait(hour)
	w.want(ann, "WAS DOWN www/ssh", "DOWN www/ssh", "DOWN www/ssh", "DOWN www/ssh (correction)")
}

// So is a stale UP, if the check is down again.
func TestCorrectionAfterStaleUp(t *testing.T) {
	w := newWorld(t, 2)
	w.down(www)
	w.wait(minute)
	slow := w.hold(checked, sendTo(ann)).once()
	w.up(www)
	w.a.freeze()
	w.wait(minute)
	w.down(www)
	w.wait(minute)
	slow.end()
	w.a.thaw()
	w.wait(hour)
	w.want(ann, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh (correction)")
}

// A message that was slow, but is still true, needs no correction.
func TestNoCorrectionOfWhatIsTrue(t *testing.T) {
	w := newWorld(t, 2)
	slow := w.hold(done, sendTo(ann)).once()
	w.down(www)
	w.wait(minute)
	slow.end()
	w.wait(minute)
	w.up(www)
	w.wait(hour)
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
}

// The end of one outage doesn't arrive after the beginning of the next, and isn't taken for its end.
func TestAnotherOutageSince(t *testing.T) {
	w := newWorld(t, 2)
	away := w.serverAway()
	w.flap(www, 1, minute)
	w.down(www)
	w.wait(minute)
	away.end()
	w.wait(hour)
	w.want(ann, "WAS DOWN www/ssh, DOWN www/ssh")
	w.wantSettled()
}

// The end goes to those who got the beginning, whatever the files say by then, also after a restart.
func TestRecipientsChangedWhileDown(t *testing.T) {
	w := newWorld(t, 1, to(pager))
	w.down(www)
	w.edit(func(c *events.Contribution) {
		c.Recipients = []events.Recipient{{Address: pager, Hosts: []string{"db"}}, to(bob)}
	})
	w.wait(30 * hour)
	w.a.restart()
	w.wait(minute)
	w.up(www)
	w.wait(minute)
	w.want(pager, "DOWN www/ssh", "UP www/ssh")
	w.want(bob)
}

// So does the news that the check was removed.
func TestRemovalIsToldToWhoeverWasNotified(t *testing.T) {
	w := newWorld(t, 2, to(ann), after(hour, boss))
	w.down(www)
	w.wait(minute)
	w.edit(func(c *events.Contribution) {
		c.Checks, c.Recipients = c.Checks[1:], []events.Recipient{to(bob), to(boss)}
	})
	w.commit(w.decide(www, events.Removed))
	w.wait(2 * hour)
	w.want(ann, "DOWN www/ssh", "1m0s REMOVED www/ssh")
	w.want(bob)
	w.want(boss)
	w.wantSettled()
}

// Only operators are notified of a trouble; one with a delay only if it lasts.
func TestLaterOperators(t *testing.T) {
	w := newWorld(t, 2, to(ann), events.Recipient{Address: boss, Operator: true, After: events.Millis(10 * minute)}, events.Recipient{Address: bob, Hosts: []string{"*"}})
	w.commit(w.trouble(events.Began, 1))
	w.wait(hour)
	w.commit(w.trouble(events.Ended, 2))
	w.wait(hour)
	w.want(ann, "0s BEGAN x", "1h0m0s ENDED x")
	w.want(boss, "10m0s BEGAN x", "1h0m0s ENDED x")
	w.want(bob)
}

// A channel's message about the end follows its first one, which another mailer has sent, also while the logs have no leader.
func TestReferenceOfFirstMessage(t *testing.T) {
	w := newWorld(t, 2, to(hook))
	w.down(www)
	w.wait(minute)
	w.fail(every[Find])
	w.taker = w.b
	w.up(www)
	w.wait(minute)
	w.want(hook, "DOWN www/ssh", "UP www/ssh")
	got := w.lastMail().letter().Previous
	w.expect(got == "message 1", "it follows %q", got)
}

// However long a check flaps, it is one incident, which ends when the check is steady.
func TestFlappingLeavesIncidents(t *testing.T) {
	w := newWorld(t, 2, to(pager))
	w.remind(hour)
	for i := range 25 {
		if w.flap(www, 1, 4*minute); i == 12 {
			w.a.restart()
		}
		w.expect(len(w.incidents()) <= 1, "after %d outages: %q", i+1, w.incidents())
	}
	w.want(pager, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh", "UP www/ssh",
		"24m0s FLAPPING www/ssh", "FLAPPING www/ssh", "FLAPPING www/ssh")
	w.wait(hour)
	w.expect(len(w.incidents()) == 0, "at the end: %q", w.incidents())
}

// Flapping that ends in a lasting outage is the same incident, and ends with that outage.
func TestFlappingEndsInAnOutage(t *testing.T) {
	w := newWorld(t, 2, to(pager))
	w.flap(www, 5, minute)
	w.down(www)
	w.wait(hour)
	w.expect(len(w.incidents()) == 1 && len(w.inbox) == 8, "while it is down: %q after %d messages", w.incidents(), len(w.inbox))
	w.up(www)
	w.wait(hour)
	w.expect(len(w.incidents()) == 0 && len(w.inbox) == 9, "at the end: %q after %d messages", w.incidents(), len(w.inbox))
}

// Mailers of an older version open an incident with each notification of flapping, under the id of its outage. All of them are ended.
func TestIncidentsOfOlderMailers(t *testing.T) {
	w := newWorld(t, 1, to(pager))
	w.remind(hour)
	w.flap(www, 21, 4*minute)
	for _, m := range w.inbox {
		m.Items[0].Incident = ""
	}
	w.expect(len(w.incidents()) == 3, "the older mailer has left %q", w.incidents())
	w.a.restart()
	w.wait(hour)
	w.expect(len(w.incidents()) == 0, "at the end: %q", w.incidents())
}

// An acknowledgement goes once to the incident managers that have the outage, and to nobody else.
func TestAcknowledgementReachesIncidentManagers(t *testing.T) {
	w := newWorld(t, 3, to(ann), to(hook), to(pager))
	w.silence("db", 0, hour)
	w.down(www, db)
	w.wait(minute)
	w.acknowledge(www)
	w.acknowledge(db)
	w.wait(minute)
	w.up(www, db)
	w.wait(2 * hour)
	w.want(pager, "DOWN www/ssh", "1m0s ACKNOWLEDGED www/ssh", "UP www/ssh")
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
	w.want(hook, "DOWN www/ssh", "UP www/ssh")
}

// While a check flaps, the acknowledgement names the incident of the flapping.
func TestAcknowledgementWhileFlapping(t *testing.T) {
	w := newWorld(t, 2, to(pager))
	w.flap(www, 5, minute)
	w.down(www)
	w.acknowledge(www)
	w.wait(minute)
	last := w.lastMail().says()
	w.expect(last == "ACKNOWLEDGED www/ssh" && len(w.incidents()) == 1, "%s; incidents %q", last, w.incidents())
}

// The incident is also ended if the outage in which the flapping ends was acknowledged, so that there was no reminder.
func TestAcknowledgedFlappingEnds(t *testing.T) {
	w := newWorld(t, 2, to(pager))
	w.flap(www, 5, minute)
	w.down(www)
	w.acknowledge(www)
	w.wait(30 * hour)
	w.up(www)
	w.wait(hour)
	w.expect(len(w.incidents()) == 0, "at the end: %q", w.incidents())
}

// While a check is down again, WAS DOWN waits for no undecided outage: it would hold up the DOWN, or follow it.
func TestWasDownHoldsUpNoDown(t *testing.T) {
	for taker := range 2 {
		t.Run(fmt.Sprint("mailer ", taker), func(t *testing.T) {
			w := newWorld(t, 3)
			w.taker = w.nodes[taker]
			w.silence("www", 0, 2*second)
			w.flap(www, 1, second+second/2)
			away := w.serverAway()
			w.flap(www, 1, second)
			w.down(www)
			w.wait(second)
			away.end()
			w.wait(5 * minute)
			w.want(ann, "WAS DOWN www/ssh, DOWN www/ssh")
		})
	}
}

// Nothing else would set the alarm of the new parcel.
func TestRowThatLeavesItsParcelIsLookedAtAgain(t *testing.T) {
	o, x := oneOutage(t)
	rowToAnn(x, 1, queued, noon)
	up := rowToAnn(x, 2, queued, noon)
	other := rowToAnn(o.storyOf(topicKey{check: check(db)}, "other", noon), 1, queued, noon)
	p := &parcel{rows: []*row{up, other}, since: noon}
	up.hand = &hand{parcel: p}
	other.hand = &hand{parcel: p}
	o.t.dirty = false
	if _, goes := o.keepOrder(p); !goes || up.hand.parcel == p || !o.t.dirty {
		t.Errorf("the parcel goes: %t, with the UP: %t; its topic is looked at: %t", goes, up.hand.parcel == p, o.t.dirty)
	}
}
