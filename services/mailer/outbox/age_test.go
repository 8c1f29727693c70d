package outbox

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment/momenttest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (w *world) refuseLogin() *fault {
	return w.refuse(every[Send], Failure{Fault: BadSettings, Waits: events.ForServer})
}

func (w *world) wantGivenUpIn(d time.Duration) {
	w.t.Helper()
	w.wait(d - 20*minute)
	w.expect(len(w.deliveries) == 0, "it is given up too soon: %v", w.deliveries)
	w.wait(40 * minute)
	w.expect(len(w.deliveries) == 1 && w.deliveries[0].Outcome == events.Failed, "it isn't given up: %v", w.deliveries)
}

// A notice has been tried for ten hours when its only mailer restarts. It gets fourteen more.
func TestAgeIsTheTimeOfTrying(t *testing.T) {
	for name, c := range map[string]struct{ ahead, off time.Duration }{
		"the clock is right": {}, "it is a day ahead": {ahead: 16 * hour}, "it is behind": {ahead: -26 * hour}, "no mailer ran": {off: 15 * hour},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1)
			w.putOff(ann)
			w.down(www)
			w.wait(10 * hour)
			w.sleep(c.off)
			w.ahead = map[string]time.Duration{"a": c.ahead}
			w.a.restart()
			w.wantGivenUpIn(14 * hour)
		})
	}
}

func TestRecordWithoutAnAgeGetsItsDayInSpiteOfAStepOfTheClock(t *testing.T) {
	t.Parallel()
	waited := &events.Waited{Round: 9, Attempts: 5, Since: noon.Add(-26 * hour), Failure: "451"}
	n := events.Notice{ID: "n", Recipient: ann, Bulletin: &events.Bulletin{Key: "k"}, Waited: waited}
	start, later := momenttest.Reading(noon, 0), momenttest.Reading(noon.Add(26*hour), second)
	s := New(Options{Node: "a", Timing: DefaultTiming}, start)
	s.Step(Waits{events.Waiting{Notice: n, For: events.ForRecipient, Due: noon.Add(minute), Tried: noon, By: "b"}, true}, start)
	s.Step(Tick{}, later)
	if left := s.lastAttemptAt(s.rows[n.ID]).Sub(later); left != day-second {
		t.Errorf("it has %v left", left)
	}
}

func TestPasswordThatExpiresOnFridayLosesNothing(t *testing.T) {
	for name, onMonday := range map[string]func(*world){
		"it is renewed":             func(*world) {},
		"the nodes restart for it":  (*world).restartAll,
		"the first mail is put off": func(w *world) { w.restartAll(); w.putOff(ann).once() },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3)
			w.remind(4 * hour)
			w.down(gateway)
			w.wait(hour)
			w.inbox = nil
			login := w.refuseLogin()
			w.up(gateway)
			w.down(www)
			w.flap(db, 1, hour)
			w.wait(70 * hour)
			onMonday(w)
			login.end()
			w.wait(30 * minute)
			var got []string
			for _, m := range w.mails(ann) {
				got = append(got, strings.Split(m.says(), ", ")...)
			}
			slices.Sort(got)
			w.expect(slices.Equal(got, []string{"DOWN www/ssh", "UP gw/ping", "WAS DOWN db/ssh"}), "ann has got %q", got)
			w.wantSettled()
		})
	}
}

func TestRefusedLoginHasAnEnd(t *testing.T) {
	for recipient, limit := range map[string]time.Duration{ann: 7 * day, hook: day} {
		t.Run(recipient, func(t *testing.T) {
			w := newWorld(t, 1, to(recipient))
			w.refuseLogin()
			w.down(www)
			w.wantGivenUpIn(limit)
		})
	}
}
