package outbox

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The deliveries of an old outage may have expired, but its remarks say that there were none. To a clock that is ahead, every outage is old.
func TestForOldOutageThatNobodyHeardOfGetsNoBareEnd(t *testing.T) {
	w := downWithFor(t)
	w.wait(minute)
	w.a.dead, w.b.dead, w.c.dead = true, true, true
	w.wait(keep + hour)
	w.up(www)
	w.restartAll()
	w.wait(hour)
	w.want(ann, "WAS DOWN www/ssh")
}

// A turn sends the usual notice, and the queue has the same news as a reminder.
func TestForFirstReminderWaitsForATurn(t *testing.T) {
	for name, c := range map[string]struct {
		isSent bool
		want   []string
	}{
		"the turn sends it":   {true, nil},
		"its mailer has died": {false, []string{"STILL DOWN www/ssh"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1)
			w.setFor(minute, www)
			w.silence(www, 0, 5*minute)
			e := w.decide(www, events.Opened)
			w.commit(e)
			w.wait(5*minute - second)
			w.claimsElsewhere(e, 5*second)
			w.want(ann)
			if c.isSent {
				sent := e.told()
				w.tell(Told{events.Told{By: "0", About: sent.About, Event: sent.ID, Recipients: []string{ann}, Decided: sent.Decided, Time: w.now}})
			}
			w.wait(2 * minute)
			w.want(ann, c.want...)
		})
	}
}

// That a turn has reached one recipient says nothing about the others.
func TestForOutageEndsAfterATurnHasReachedOnlySome(t *testing.T) {
	w := downWithFor(t, to(ann), to(bob))
	refused := w.putOff(bob)
	w.noMajority = true
	w.wait(10 * minute)
	w.want(ann, "DOWN www/ssh")
	end := w.uncommitted(www, events.Closed)
	w.wait(2 * minute)
	w.majorityIsBack(end)
	w.wait(minute)
	refused.end()
	w.wait(hour)
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
	w.want(bob, "WAS DOWN www/ssh")
}
