package expiry

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
)

// The text counts the days, but the problem stays the same one until the token is replaced.
func TestFactsOfAWarning(t *testing.T) {
	t.Parallel()
	now := time.Now()
	token := func(name string, left time.Duration) Entry {
		return Entry{Form: OperatorToken, Name: name, Expires: now.Add(left)}
	}
	w := token("ann", 9*day).warning(now)
	if w.Left != 9*day {
		t.Errorf("%v are left", w.Left)
	}
	if tomorrow := token("ann", 9*day).warning(now.Add(day)); !problem.Same(w.Problem(), tomorrow.Problem()) {
		t.Errorf("%+v differs from %+v", w, tomorrow)
	}
	for _, other := range []Entry{token("bob", 9*day), token("ann", 8*day)} {
		if problem.Same(w.Problem(), other.warning(now).Problem()) {
			t.Errorf("%+v is taken for the same token", other)
		}
	}
}
