package outbox

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (w *world) remove(address string) {
	w.edit(func(c *events.Contribution) {
		c.Recipients = slices.DeleteFunc(slices.Clone(c.Recipients), func(r events.Recipient) bool { return r.Address == address })
	})
}

func (w *world) wantGivenUp(n int) {
	w.t.Helper()
	got := 0
	for _, d := range w.deliveries {
		if delivery.ToRemoved(&d) {
			got++
		}
	}
	w.expect(got == n, "%d notifications are recorded as given up, want %d", got, n)
}

func TestNoticesToARemovedChannelLeaveTheQueue(t *testing.T) {
	w := upgraded(t, to(ann), to(hook))
	w.putOff(hook)
	names := w.many(30, "h%d/ssh")
	for _, name := range names {
		w.down(name)
	}
	w.wait(hour)
	w.remove(hook)
	w.wait(minute + 20*second)
	w.wantGivenUp(len(names))
	w.wantSettled()
	w.up(names[0])
	w.wait(minute + 20*second)
	w.wantSettled()
}

func TestOutageOfARemovedRecipientGoesToTheOperators(t *testing.T) {
	for name, named := range map[string][]string{"its file matched the check": nil, "the check still names it": {hook}} {
		t.Run(name, func(t *testing.T) {
			w := upgraded(t, only("www", hook), operatorOf("gw", boss))
			w.edit(func(c *events.Contribution) { c.Checks[0].Recipients = named })
			w.putOff(hook)
			w.down(www)
			w.wait(minute)
			w.remove(hook)
			w.wait(minute + 20*second)
			w.want(boss, "DOWN www/ssh")
			w.wantGivenUp(1)
			w.wantSettled()
		})
	}
}

func TestNewMailersEndTheRetriesForARemovedRecipient(t *testing.T) {
	w := upgraded(t, to(ann), to(hook))
	w.edit(func(c *events.Contribution) { c.Checks[0].Recipients = []string{hook} })
	w.putOff(hook)
	w.down(www)
	w.wait(minute)
	w.remove(hook)
	w.a.restart()
	w.b.restart()
	w.wait(2 * minute)
	w.wantGivenUp(1)
	w.wantSettled()
}

func TestWhatIsNoRemoval(t *testing.T) {
	for name, happen := range map[string]func(*world){
		"the file moves to another source": func(w *world) {
			w.remove(hook)
			w.wait(30 * second)
			w.add(to(hook))
		},
		"the configuration is empty": func(w *world) {
			before := w.conf
			w.edit(func(c *events.Contribution) { *c = events.Contribution{Node: "a"} })
			w.wait(10 * minute)
			w.edit(func(c *events.Contribution) { *c = before })
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := upgraded(t, to(ann), to(hook))
			broken := w.putOff(hook)
			w.down(www)
			w.wait(minute)
			happen(w)
			w.wait(10 * minute)
			broken.end()
			w.wait(2 * minute)
			w.want(hook, "DOWN www/ssh")
		})
	}
}

// A mail address needs no file, so nobody has removed it if the only check that names it is deleted.
func TestMailAddressGetsTheEndOfADeletedCheck(t *testing.T) {
	const zed = "zed@example.com"
	w := upgraded(t, only("gw", ann))
	w.edit(func(c *events.Contribution) { c.Checks[0].Recipients = []string{zed} })
	w.down(www)
	w.wait(5 * minute)
	broken := w.putOff(zed)
	w.up(www)
	w.wait(minute)
	w.edit(func(c *events.Contribution) { c.Checks = c.Checks[1:] })
	w.wait(3 * minute)
	broken.end()
	w.wait(hour)
	w.want(zed, "DOWN www/ssh", "UP www/ssh")
}

// away takes the file of the failing channel hook away until its notices are given up, and brings it back.
func (w *world) away(file events.Recipient) {
	w.wait(minute)
	w.remove(hook)
	w.wait(3 * minute)
	w.wantSettled()
	w.add(file)
}

func TestChannelThatComesBackHearsOfTheOpenOutage(t *testing.T) {
	for name, meanwhile := range map[string]func(*world){
		"at once":             func(*world) {},
		"after a second time": func(w *world) { w.away(to(hook)) },
		"after a restart": func(w *world) {
			w.remove(hook)
			w.a.restart()
			w.b.restart()
			w.wait(5 * minute)
			w.add(to(hook))
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := upgraded(t, to(ann), to(hook))
			broken := w.putOff(hook)
			w.down(www)
			w.away(to(hook))
			meanwhile(w)
			broken.end()
			w.wait(10 * minute)
			w.up(www)
			w.wait(minute)
			w.want(hook, "STILL DOWN www/ssh", "UP www/ssh")
			w.wantSettled()
		})
	}
}

func TestChannelWhoseFileComesLateHearsOfTheOpenOutage(t *testing.T) {
	w := upgraded(t, to(ann))
	w.edit(func(c *events.Contribution) { c.Checks[0].Recipients = []string{hook} })
	broken := w.putOff(hook)
	w.down(www)
	w.wait(30 * minute)
	w.wantGivenUp(1)
	broken.end()
	w.add(to(hook))
	w.wait(2 * minute)
	w.want(hook, "STILL DOWN www/ssh")
}

func TestChannelThatComesBackGetsTheEndOfFlapping(t *testing.T) {
	w := upgraded(t, to(ann), to(pager))
	w.flap(www, 5, minute)
	w.wait(minute)
	w.expect(len(w.incidents()) == 1, "while it flaps: %q", w.incidents())
	broken := w.putOff(pager)
	w.remove(pager)
	w.wait(2 * hour)
	w.add(to(pager))
	broken.end()
	w.wait(hour)
	w.expect(len(w.incidents()) == 0, "at the end: %q", w.incidents())
}

// A chat has no incident that the repeated end of an outage could close. Only STEADY tells it that the flapping is over.
func TestChatThatComesBackGetsSteady(t *testing.T) {
	w := upgraded(t, to(ann), to(hook))
	w.flap(www, 5, minute)
	w.wait(minute)
	broken := w.putOff(hook)
	w.remove(hook)
	w.wait(2 * hour)
	w.add(to(hook))
	broken.end()
	w.wait(hour)
	w.want(hook, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh", "UP www/ssh", "FLAPPING www/ssh", "STEADY www/ssh")
}

func TestChannelThatComesBackGetsTheEndOfWhatItKnows(t *testing.T) {
	w := upgraded(t, to(ann), to(hook))
	w.down(www)
	w.wait(5 * minute)
	broken := w.putOff(hook)
	w.up(www)
	w.flap("db/ssh", 1, minute)
	w.away(to(hook))
	w.away(to(hook))
	broken.end()
	w.wait(hour)
	w.want(hook, "DOWN www/ssh", "UP www/ssh")
	w.wantSettled()
}

func TestChannelThatComesBackHearsOnceOfAFlappingCheck(t *testing.T) {
	w := upgraded(t, to(ann), to(hook))
	broken := w.putOff(hook)
	w.flap(www, 6, minute)
	w.down(www)
	w.away(to(hook))
	broken.end()
	w.wait(2 * minute)
	w.up(www)
	w.wait(minute)
	w.flap(www, 4, minute)
	w.want(hook, "STILL DOWN www/ssh", "UP www/ssh", "FLAPPING www/ssh")
}

func TestOperatorsChannelThatComesBackHearsOfTheOpenTrouble(t *testing.T) {
	w := upgraded(t, to(ann), operatorOf("gw", hook))
	broken := w.putOff(hook)
	w.commit(w.trouble(events.Began, 1))
	w.away(operatorOf("gw", hook))
	broken.end()
	w.wait(10 * minute)
	w.commit(w.trouble(events.Ended, 2))
	w.wait(minute)
	w.want(hook, "BEGAN x", "ENDED x")
	w.wantSettled()
}

func TestRemovalPlansALastAttemptOnlyForARecordThatWaits(t *testing.T) {
	o, x := oneOutage(t)
	o.Traits = func(string) Traits { return Traits{NeedsFile: true} }
	o.catalog = &events.Catalog{Recipients: []events.Recipient{to(bob)}}
	for _, waitsIn := range []*group{nil, {}} {
		r := &row{to: hook, story: x, step: 1, since: noon, tried: noon, group: waitsIn}
		o.rows[r.id] = r
		o.learnRemovals()
		if planned := !r.expiry.when().IsZero(); planned != (waitsIn != nil) {
			t.Errorf("it waits: %t, and its last attempt is planned: %t", waitsIn != nil, planned)
		}
	}
}

func TestRecipientIsRemovedDuringARetry(t *testing.T) {
	w := upgraded(t, to(ann), to(hook))
	w.putOff(hook).once()
	w.down(www)
	retry := w.hold(checked, sendTo(hook))
	for retry.hits == 0 && w.now.Before(noon.Add(hour)) {
		w.wait(second)
	}
	if retry.hits == 0 {
		t.Fatal("there was no retry")
	}
	w.remove(hook)
	w.wait(2 * minute)
	retry.end()
	w.wait(minute)
	w.want(hook, "DOWN www/ssh")
	w.wantGivenUp(0)
	w.wantSettled()
}
