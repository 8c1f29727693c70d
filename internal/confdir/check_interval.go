package confdir

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// domainInterval is the default for check_domain. Registries block clients that ask often, and a date changes once a year.
const domainInterval = 12 * time.Hour

// usualInterval lengthens the default interval for a plugin that must run rarely.
func (p *checkParser) usualInterval() {
	if _, own := p.at["interval"]; !own && p.def.Plugin == "domain" {
		p.def.Interval = max(p.def.Interval, events.Millis(domainInterval))
	}
}
