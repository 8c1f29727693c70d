package access

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// MayAcknowledge returns MaySilence for the outages of many checks. That searches all hosts for those behind a check, which would take
// seconds for thousands of outages. So the function does it only for parents.
func (p Person) MayAcknowledge() func(events.Check) error {
	parents := map[string]bool{}
	if p.catalog != nil {
		for _, file := range p.catalog.Hosts {
			for _, parent := range file.Parents {
				name, _, _ := strings.Cut(strings.ToLower(parent), "/")
				parents[name] = true
			}
		}
	}
	return func(c events.Check) error {
		if parents[strings.ToLower(c.Host)] {
			return p.MaySilence(c.String(), "")
		}
		return p.May(Operator, c.String())
	}
}
