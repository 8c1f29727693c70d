package outbox

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestEscalationWaitsOnlyForItsRecipientsChecks(t *testing.T) {
	w := newWorld(t, 1, to(ann), after(5*minute, bob))
	w.checks("www/http")
	w.edit(func(c *events.Contribution) { c.Checks[len(c.Checks)-1].Recipients = []string{ann} })
	w.down(www, "www/http")
	w.wait(10 * minute)
	w.want(bob, "5m0s DOWN www/ssh")
}
