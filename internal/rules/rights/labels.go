package rights

import (
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Narrowed returns the pattern of a silence by label that names no hosts as one within the person's hosts. Other patterns stay as they are.
func (g Grant) Narrowed(pattern string) string {
	labels, err := events.ParseLabelPattern(pattern)
	host, test, _ := strings.Cut(labels.Pattern, "/")
	namesHosts := host != Everything || len(labels.Hosts) > 0
	limit := g.Hosts
	switch {
	case err != nil, namesHosts, len(limit) == 0, g.operates(Everything):
		return pattern
	case len(limit) == 1:
		labels.Pattern = limit[0] + "/" + test
	default:
		labels.Hosts = limit
	}
	return labels.String()
}

// maySilenceAlerts is May for a silence by label. An alert is no parent, so the hosts behind it don't matter.
func (g Grant) maySilenceAlerts(labels events.LabelPattern) error {
	if len(labels.Hosts) == 0 || g.operates(labels.Pattern) {
		return g.May(events.Operator, labels.Pattern)
	}
	return g.May(events.Operator, labels.Hosts...)
}
