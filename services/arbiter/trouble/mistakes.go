package trouble

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Mistakes has the health of the processes that have answered. The caller passes it regularly.
type Mistakes struct{ All []events.Health }

func (Mistakes) input() {}

// setMistakes counts the checks as blind that don't run because of a mistake in a file. A node that doesn't answer may be rebooting, so
// its mistakes stay for a while.
func (c *blindChecks) setMistakes(all []events.Health, stay time.Duration, now time.Time) {
	for _, h := range all {
		for _, p := range h.Problems {
			if check, err := events.ParseCheck(p.Check); err == nil {
				c.addMistake(events.BlindCheck{Check: check, Agree: 1, Reason: "on " + h.Node + ", " + p.Text, MistakeOn: h.Node}, now)
			}
		}
	}
	for name, b := range c.blind {
		if b.MistakeOn == "" || b.reported.Equal(now) {
			continue
		}
		hasAnswered := slices.ContainsFunc(all, func(h events.Health) bool { return h.Node == b.MistakeOn })
		if hasAnswered || now.Sub(b.reported) > stay {
			c.drop(name, now)
		}
	}
}

// addMistake adds a check whose file has a mistake, unless the file has been corrected meanwhile.
func (c *blindChecks) addMistake(b events.BlindCheck, now time.Time) {
	if events.FindDefinition(c.definitions, b.Check) == nil {
		c.add(b, troublecode.Mistake, now)
		c.blind[b.Check].reported = now
	}
}
