package graph

import (
	"slices"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// phaseNames are in the order of events.PhaseSummary.Times.
var phaseNames = [...]string{"name", "connection", "TLS", "answer"}

// Phases returns the graph of the phases of successful runs, one on top of the other. It leaves out phases that no run had, and has no
// lines if the plugin measures fewer than two: a single phase is the response time.
func (p *Past) Phases() Plot {
	var layers []series
	var own [][]float64 // the times of each layer without those below
	for phase, name := range phaseNames {
		points := p.pointsOfPhase(phase)
		times := make([]float64, len(points))
		for i := range points {
			v := &points[i]
			times[i], v.least = v.mean, 0
			if len(layers) > 0 {
				v.least = layers[len(layers)-1].points[i].most
			}
			v.mean += v.least
			v.most = v.mean
		}
		if len(times) > 0 && slices.Max(times) > 0 {
			layers, own = append(layers, series{name: name, class: "phase" + strconv.Itoa(phase+1), points: points, filled: true}), append(own, times)
		}
	}
	if len(layers) < 2 {
		return Plot{}
	}
	plot, u := p.draw(layers, "s", nil, lowSteps)
	var words []string
	for i, times := range own {
		l := &plot.Lines[i]
		l.Last, l.Least, l.Most, l.End = u.text(times[len(times)-1]), u.text(slices.Min(times)), u.text(slices.Max(times)), Mark{}
		words = append(words, l.words())
	}
	plot.Words = "Phases: " + strings.Join(words, "; ")
	return plot
}

// pointsOfPhase returns the mean times of a phase. All phases have their points at the same times.
func (p *Past) pointsOfPhase(phase int) []point {
	seconds := func(s events.PhaseSummary) float64 { return s.Times()[phase].Duration().Seconds() }
	if p.Period.Of != "" {
		return p.pointsOfSummaries(func(s *events.Summary) (point, bool) { return point{mean: seconds(s.Phases)}, s.Phases.Count > 0 })
	}
	return p.pointsOfRuns(func(r board.Measured) (float64, bool) {
		s := r.Probe.Phases()
		return seconds(s), r.Up && s.Count > 0
	})
}
