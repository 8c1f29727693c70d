package sim

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ssh is down until second 600. Ann is due together with another check of its host, and Cat just as it ends. Bob has no tie.
func TestTieExcusesOnlyItsOwnMessage(t *testing.T) {
	type messages = []backtest.Notification
	at := func(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }
	message := func(kind backtest.Kind) func(string, int) backtest.Notification {
		return func(to string, seconds int) backtest.Notification {
			return backtest.Notification{Kind: kind, To: to, Time: at(seconds)}
		}
	}
	down, reminder, end := message(backtest.Down), message(backtest.Reminder), message(backtest.End)
	ssh := failure{span: span{start, at(600)}, check: events.Check{Host: "www", Test: "ssh"}}
	http := failure{span: span{start, never}, check: events.Check{Host: "www", Test: "http"}}
	world := &lived{World: &World{}, fate: fate{failures: []failure{ssh, http}}}
	said := messages{down("ann", 60), down("bob", 60), down("cat", 599), end("ann", 600), end("bob", 600), end("cat", 600)}

	for name, c := range map[string]struct {
		arrived messages
		found   bool
	}{
		"only the ties":           {messages{down("bob", 60), down("ann", 75), end("ann", 600), end("bob", 600)}, false},
		"Bob is late, too":        {messages{down("bob", 75), down("ann", 75), end("ann", 600), end("bob", 600)}, true},
		"Bob gets nothing":        {messages{down("ann", 75), end("ann", 600)}, true},
		"Ann gets nothing":        {messages{down("bob", 60), end("bob", 600)}, true},
		"Ann is far too late":     {messages{down("bob", 60), down("ann", 200), end("ann", 600), end("bob", 600)}, true},
		"Ann gets no end":         {messages{down("bob", 60), down("ann", 75), end("bob", 600)}, true},
		"Ann also gets a message": {messages{down("bob", 60), down("ann", 75), reminder("ann", 300), end("ann", 600), end("bob", 600)}, true},
	} {
		e := examiner{stats: Stats{}}
		both := comparison{world, &ssh, said, map[string]messages{ssh.name(): c.arrived, http.name(): {down("ann", 60)}}}
		e.examineFailure(&backtest.Report{}, both, both)
		if found := len(e.wrongs) > 0; found != c.found {
			t.Errorf("%s: the examiner finds %q", name, e.wrongs)
		}
	}
}
