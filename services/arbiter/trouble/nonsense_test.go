package trouble_test

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// The remedy is that of the first blind check, whatever its reason says.
func TestNonsenseKeepsTheRemedy(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	first := blind("a")
	first.Check.Reason = "nonsense"
	first.Code = troublecode.Overload
	w.all(blind("b"))
	w.all(blind("a"))
	w.all(first)
	w.pass(time.Hour)
	if len(w.log) != 1 || !strings.Contains(w.log[0].Remedy(events.RoleUnknown), "OVERLOAD") {
		t.Errorf("got %+v", w.log)
	}
}

// A trouble is known to repeat a problem, however the node words that by now.
func TestNonsenseKeepsTheQuote(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	p := events.Problem{Code: "refused", Subject: "a.test", Text: "a.test has no certificate"}
	w.all(trouble.Uncertified{Problems: []events.Problem{p}})
	w.pass(time.Hour)
	p.Text = "nonsense"
	if len(w.log) != 1 || !troublecode.Quotes(w.log[0], p) {
		t.Errorf("got %+v", w.log)
	}
}
