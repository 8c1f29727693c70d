package graph

import (
	"math"
	"slices"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Plugins also print the response time and its phases as values. Those get no second graph.
var (
	responseLabels = []string{"time", "rta"}
	phaseLabels    = []string{"dns", "connect", "tls", "first_byte"}
)

// isRepeated reports whether another graph shows a value. The stacked phases can't show a threshold, so a phase that has one is drawn alone.
func (p *Past) isRepeated(v events.ValueSummary) bool {
	if slices.Contains(phaseLabels, v.Label) {
		return p.hasPhases() && len(p.limitsOf(v)) == 0
	}
	return p.isResponseTime(v)
}

// isResponseTime reports whether a value is the response time. In somebody's own plugin, "time" may be how long a backup took.
func (p *Past) isResponseTime(v events.ValueSummary) bool {
	seconds, isTime := secondsIn[v.Unit]
	if !isTime || !slices.Contains(responseLabels, v.Label) {
		return false
	}
	return p.hasPhases() || slices.ContainsFunc(p.Runs, func(r board.Measured) bool {
		number, ok := numberIn(r, v)
		return ok && math.Abs(number*seconds-r.Response.Duration().Seconds()) <= 1e-6
	})
}

// hasPhases reports whether the check's plugin measures phases, as the included ones do.
func (p *Past) hasPhases() bool {
	return slices.ContainsFunc(p.Runs, func(r board.Measured) bool { return r.Probe.Phases().Count > 0 }) ||
		slices.ContainsFunc(p.Hours, func(s events.Summary) bool { return s.Phases.Count > 0 })
}

// responseLimits returns the thresholds of the response time, in seconds.
func (p *Past) responseLimits() (all []limit) {
	for _, v := range p.kinds() {
		if !p.isResponseTime(v) {
			continue
		}
		for _, l := range p.limitsOf(v) {
			l.at *= secondsIn[v.Unit]
			all = append(all, l)
		}
	}
	return all
}

// limitsOf returns the thresholds that the plugin or a web check's conditions give a value.
func (p *Past) limitsOf(v events.ValueSummary) []limit {
	return append(limitsOf(v), limitsOfConditions(v, p.Steps)...)
}
