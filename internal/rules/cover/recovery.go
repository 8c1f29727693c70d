package cover

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// ResolveWithin is how long another tool may take to say that an alert is over. By default, Alertmanager sends changes every 5 minutes.
const ResolveWithin = 6 * time.Minute

// WaitAfterRecovery returns how long an outage that its parents have suppressed has to outlast theirs. Delays count from the end of that time.
func WaitAfterRecovery(catalog *events.Catalog, c events.Check) time.Duration {
	def, _ := catalog.Definition(c)
	if alert, isAlert := catalog.Alerts[c]; isAlert && !alert.Manual {
		return max(def.For.Duration(), ResolveWithin)
	}
	return def.For.Duration()
}
