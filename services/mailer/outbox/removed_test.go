package outbox

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/delivery"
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

func TestNoticesToARemovedRecipientLeaveTheQueue(t *testing.T) {
	for _, gone := range []string{hook, "left@example.com"} {
		t.Run(gone, func(t *testing.T) {
			w := upgraded(t, to(ann), events.Recipient{Address: gone})
			w.putOff(gone)
			names := w.many(30, "h%d/ssh")
			for _, name := range names {
				w.down(name)
			}
			w.wait(hour)
			w.remove(gone)
			w.wait(minute + 20*second)
			w.wantGivenUp(len(names))
			w.wantSettled()
			w.up(names[0])
			w.wait(minute)
			w.wantSettled()
		})
	}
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
	t.Run("a check names a channel whose file isn't in force yet", func(t *testing.T) {
		w := upgraded(t, to(ann))
		w.edit(func(c *events.Contribution) { c.Checks[0].Recipients = []string{hook} })
		broken := w.putOff(hook)
		w.down(www)
		w.wait(hour)
		broken.end()
		w.wait(2 * minute)
		w.want(hook, "DOWN www/ssh")
	})
}
