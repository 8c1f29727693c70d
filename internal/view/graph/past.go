package graph

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// How many steps the vertical axes have.
const (
	tallSteps = 5
	lowSteps  = 3
)

// Past has what is known about one check.
type Past struct {
	Period   Period
	Now      time.Time
	Interval time.Duration
	Nodes    []string         // sorted; so each node has the same colour in all periods
	Runs     []board.Measured // of the last hour, oldest first
	Hours    []events.Summary // oldest first
	Days     []events.Summary // oldest first, with today
	Outages  []board.Span     // newest first
	Steps    []board.WebStep  // of a web check; its conditions give values their thresholds
}

func (p *Past) from() time.Time { return p.Now.Add(-p.Period.Length) }

// summaries returns those of the period.
func (p *Past) summaries() []events.Summary {
	all := p.Hours
	if p.Period.Of == events.Day {
		all = p.Days
	}
	return slices.DeleteFunc(slices.Clone(all), func(s events.Summary) bool { return !s.From.Add(s.Period.Length()).After(p.from()) })
}

// middle returns the middle of the hour or day that began at a time. The last one isn't over.
func (p *Past) middle(from time.Time) time.Time {
	if p.Period.Of == "" {
		return from
	}
	return from.Add(min(p.Period.Of.Length(), p.Now.Sub(from)) / 2)
}

// ResponseTimes returns the graph of the response times: of each run, or the median of each hour or day.
func (p *Past) ResponseTimes() Plot {
	chart := board.LatencyOfRuns(p.Runs, p.Interval, p.from(), p.Now)
	if p.Period.Of != "" {
		chart = board.Latency(p.summaries(), p.from().Add(-p.Period.Of.Length()), p.Now)
	}
	var all []series
	nodes := slices.Clone(p.Nodes)
	for _, l := range chart.Lines {
		if !slices.Contains(nodes, l.Node) {
			nodes = append(nodes, l.Node)
		}
		n := slices.Index(nodes, l.Node)
		s := series{name: l.Node, class: "node" + strconv.Itoa(n%colours+1)}
		if n >= colours {
			s.class += " dashed"
		}
		for _, v := range l.Points {
			took := v.P50.Duration().Seconds()
			s.points = append(s.points, point{p.middle(v.From), took, took, took, v.Apart})
		}
		all = append(all, s)
	}
	plot, _ := p.draw(all, "s", p.responseLimits(), tallSteps)
	var words []string
	for _, l := range plot.Lines {
		words = append(words, l.words())
	}
	plot.Title, plot.Words = "Response time", "Response times: "+strings.Join(words, "; ")
	return plot
}

// Values returns a graph for each value of the performance data that no other graph shows, events.MaxValues at most.
func (p *Past) Values() (all []Plot) {
	kinds := slices.DeleteFunc(p.kinds(), p.isRepeated)
	for _, v := range kinds[:min(len(kinds), events.MaxValues)] {
		s := series{points: p.pointsOfRuns(func(r board.Measured) (float64, bool) { return numberIn(r, v) })}
		if p.Period.Of != "" {
			s.points = p.pointsOfSummaries(func(s *events.Summary) (point, bool) { return valueIn(s, v) })
		}
		if len(s.points) == 0 {
			continue
		}
		limits := p.limitsOf(v)
		plot, u := p.draw([]series{s}, v.Unit, limits, lowSteps)
		least := slices.MinFunc(s.points, func(a, b point) int { return cmp.Compare(a.least, b.least) }).least
		most := slices.MaxFunc(s.points, func(a, b point) int { return cmp.Compare(a.most, b.most) }).most
		plot.Title, plot.Rules = v.Label, rules(limits, v.Unit)
		plot.Words = fmt.Sprintf("%s: %s to %s", v.Label, u.text(least), u.text(most))
		if now, ok := p.latest(v); ok {
			plot.Now, plot.Status = unitFor(v.Unit, max(now, -now)).text(now), judge(limits, now)
			plot.Words += ", now " + plot.Now
		}
		all = append(all, plot)
	}
	return all
}

// kinds returns the values with their newest thresholds. The summaries decide which are shown; without any, the results do.
func (p *Past) kinds() (all []events.ValueSummary) {
	most := events.MaxValues + len(responseLabels) + len(phaseLabels)
	add := func(v events.ValueSummary) {
		if len(all) < most && !slices.ContainsFunc(all, func(o events.ValueSummary) bool { return o.Label == v.Label }) {
			all = append(all, v)
		}
	}
	for _, s := range slices.Backward(p.summaries()) {
		for _, v := range s.Values {
			add(v)
		}
	}
	for _, r := range slices.Backward(p.Runs) {
		for _, v := range r.Perf {
			add(events.ValueSummary{Label: v.Label, Unit: v.Unit, Warn: v.Warn, Crit: v.Crit})
		}
	}
	return all
}

func numberIn(r board.Measured, kind events.ValueSummary) (float64, bool) {
	i := slices.IndexFunc(r.Perf, func(v events.Perf) bool { return v.Label == kind.Label && v.Unit == kind.Unit })
	if i < 0 || !drawable(r.Perf[i].Value) {
		return 0, false
	}
	return r.Perf[i].Value, true
}

// drawable reports whether sums and differences of such numbers are finite.
func drawable(v float64) bool { return -1e100 <= v && v <= 1e100 }

// latest returns the newest number of a value, unless the last turn of all nodes lacked it.
func (p *Past) latest(kind events.ValueSummary) (float64, bool) {
	for _, r := range slices.Backward(p.Runs) {
		if v, ok := numberIn(r, kind); ok {
			return v, p.Now.Sub(r.At) <= 2*p.Interval+10*time.Second
		}
	}
	return 0, false
}

// pointsOfRuns returns one point for each turn of the nodes, or for several if they are too close together.
func (p *Past) pointsOfRuns(number func(board.Measured) (float64, bool)) (points []point) {
	step, n := p.step(), 0.0
	for _, r := range p.Runs {
		v, ok := number(r)
		if !ok {
			continue
		}
		since := time.Duration(1<<63 - 1)
		if len(points) > 0 {
			since = r.At.Sub(points[len(points)-1].at)
		}
		if since >= step*9/10 {
			points, n = append(points, point{r.At, v, v, v, since > 5*step/2}), 1
			continue
		}
		last := &points[len(points)-1]
		n++
		last.least, last.mean, last.most = min(last.least, v), last.mean+(v-last.mean)/n, max(last.most, v)
	}
	return points
}

func valueIn(s *events.Summary, kind events.ValueSummary) (point, bool) {
	for _, v := range s.Values {
		if v.Label == kind.Label && v.Unit == kind.Unit && drawable(v.Min) && drawable(v.Max) {
			return point{least: v.Min, mean: v.Mean, most: v.Max}, true
		}
	}
	return point{}, false
}

// pointsOfSummaries returns one point for each hour or day that has the numbers.
func (p *Past) pointsOfSummaries(numbers func(*events.Summary) (point, bool)) (points []point) {
	var before time.Time
	for _, s := range p.summaries() {
		if v, ok := numbers(&s); ok {
			v.at, v.apart = p.middle(s.From), s.From.Sub(before) > max(s.Period.Length(), 2*p.Interval)
			points, before = append(points, v), s.From
		}
	}
	return points
}
