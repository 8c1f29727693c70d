package trouble_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

func away(recipients ...string) trouble.Unreached {
	in := trouble.Unreached{Recipients: map[string]trouble.Quote{}}
	for _, r := range recipients {
		in.Recipients[r] = trouble.Quote{Reason: r + " is refused", Of: r}
	}
	return in
}

// TestReachIsReported: operators are notified once of each recipient who can't be reached, and when all can be reached again. A restart of
// the nodes, which then have to find out again, changes nothing.
func TestReachIsReported(t *testing.T) {
	w := newWorld(t, 3)
	there(w)
	w.all(away())
	w.pass(time.Hour)
	w.wantLog()
	w.all(away("slack/ops"))
	w.pass(time.Minute)
	w.wantLog("began reach")
	w.all(away())
	w.pass(time.Minute)
	w.all(away("slack/ops"))
	w.pass(time.Hour)
	w.wantLog("began reach")
	w.all(away("ann@example.com", "slack/ops"))
	w.pass(time.Minute)
	w.wantLog("began reach", "grew reach")
	if got := w.log[1]; len(got.Recipients) != 2 || got.Reason != "ann@example.com is refused" || got.Quotes != "ann@example.com" {
		t.Errorf("said %+v", got)
	}
	w.all(away("ann@example.com"))
	w.pass(time.Hour)
	w.all(away("slack/ops"))
	w.pass(time.Hour)
	w.wantLog("began reach", "grew reach")
	w.all(away())
	w.pass(time.Hour)
	w.wantLog("began reach", "grew reach", "ended reach")
}

// TestManyAreUnreached: an event lists only some of a thousand recipients. The operators are notified once all the same.
func TestManyAreUnreached(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3)
	there(w)
	many := make([]string, 0, 1000)
	for i := range cap(many) {
		many = append(many, fmt.Sprintf("user-%d@example.com", i))
	}
	w.all(away(many...))
	w.pass(time.Hour)
	w.wantLog("began reach")
	if n := len(w.log[0].Recipients); n != events.MaxList {
		t.Errorf("%d recipients are listed", n)
	}
}

// TestUnreachedOneByOne: if a service is down, its recipients are found one after the other. The operators don't get a mail for each.
func TestUnreachedOneByOne(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3)
	there(w)
	var all []string
	for i := range 8 {
		all = append(all, fmt.Sprintf("ntfy/user-%d", i))
		w.all(away(all...))
		w.pass(time.Minute)
	}
	w.wantLog("began reach")
	w.pass(time.Hour)
	w.wantLog("began reach", "grew reach")
}
