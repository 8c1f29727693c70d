package prober

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// FuzzClaim: whatever another process with this node's name publishes about itself, the two never both yield, and neither does
// before it has received the other's presence for a while. A process that says goodbye, and this one's own presence, make
// nobody yield.
func FuzzClaim(f *testing.F) {
	now := time.Unix(1_800_000_000, 0)
	f.Add(newInstance(now), newInstance(now.Add(time.Second)), false)
	f.Add("0", "", false)
	f.Add("\xff", "~", true)
	f.Add("same", "same", false)
	f.Fuzz(func(t *testing.T, one, other string, leaving bool) {
		mine, theirs := nameConflict{instance: one}, nameConflict{instance: other}
		givesUp := func(c *nameConflict, from string, at time.Time) bool {
			yield, err := c.observe(events.Presence{Node: "n", Instance: from, Leaving: leaving}, at)
			if yield && err == nil {
				t.Error("gives up without a reason")
			}
			if yield && (leaving || from == c.instance) {
				t.Errorf("%q gives up because of %q (leaving: %t)", c.instance, from, leaving)
			}
			return yield
		}
		if givesUp(&mine, other, now) || givesUp(&theirs, one, now) {
			t.Error("gives up at the first message")
		}
		later := now.Add(events.PresenceTimeout)
		if a, b := givesUp(&mine, other, later), givesUp(&theirs, one, later); a && b {
			t.Errorf("both %q and %q give up", one, other)
		} else if !a && !b && one != other && !leaving {
			t.Errorf("neither %q nor %q gives up", one, other)
		}
	})
}
