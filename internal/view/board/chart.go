package board

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The size of a chart's curves, in SVG units.
const (
	ChartWidth  = 720
	ChartHeight = 120
)

// Chart has the response times of a check on each node. Results that don't count as up have no response time.
type Chart struct {
	Most  events.Millis `json:"most_ms"` // the highest point
	Lines []Line        `json:"lines"`

	scale scale
	long  time.Duration // the length of the horizontal axis
}

// Line has the response times of one node.
type Line struct {
	Node   string        `json:"node"`
	Last   events.Millis `json:"last_ms"`
	Points []Point       `json:"points"`
	Path   string        `json:"-"` // for SVG
}

// Point is one hour, or one run of the check.
type Point struct {
	From time.Time     `json:"from"`
	P50  events.Millis `json:"p50_ms"` // the median
	P95  events.Millis `json:"p95_ms"`

	apart bool // there was no response between the previous point and this one
}

// Latency draws the median of each hour between two times.
func Latency(hours []events.Summary, from, until time.Time) Chart {
	lines := map[string][]Point{}
	for _, h := range hours {
		if h.Period != events.Hour || h.From.Before(from) || !h.From.Before(until) {
			continue
		}
		for _, n := range h.Nodes {
			if n.Up > 0 {
				p := Point{From: h.From, P50: n.P50, P95: n.P95}
				if before := lines[n.Node]; len(before) > 0 {
					p.apart = h.From.Sub(before[len(before)-1].From) > time.Hour
				}
				lines[n.Node] = append(lines[n.Node], p)
			}
		}
	}
	return draw(lines, from, until, time.Hour)
}

// mostPoints is the approximate maximum number of points of a node.
const mostPoints = 240

// Measured is the result of one run of a check.
type Measured struct {
	Node    string
	At      time.Time
	Up      bool
	Elapsed events.Millis
}

// LatencyOfRuns draws the runs of a check between two times. It combines runs that are too close together into one point, their
// median.
func LatencyOfRuns(runs []Measured, interval time.Duration, from, until time.Time) Chart {
	step := max(interval, until.Sub(from)/mostPoints)
	lines, apart := map[string][]Point{}, map[string]bool{}
	var near []events.Millis // the runs of the present point
	runs = slices.Clone(runs)
	slices.SortStableFunc(runs, func(a, b Measured) int { return cmp.Or(strings.Compare(a.Node, b.Node), a.At.Compare(b.At)) })
	for _, r := range runs {
		if r.At.Before(from) || !r.At.Before(until) {
			continue
		}
		if !r.Up {
			apart[r.Node] = true
			continue
		}
		line := lines[r.Node]
		if n := len(line); n > 0 && !apart[r.Node] && r.At.Sub(line[n-1].From) < step*3/4 {
			near = append(near, r.Elapsed)
			slices.Sort(near)
			line[n-1].P50, line[n-1].P95 = near[len(near)/2], near[len(near)*95/100]
			continue
		}
		p := Point{From: r.At, P50: r.Elapsed, P95: r.Elapsed, apart: apart[r.Node]}
		if n := len(line); n > 0 && r.At.Sub(line[n-1].From) > 5*step/2 {
			p.apart = true
		}
		lines[r.Node], apart[r.Node], near = append(line, p), false, append(near[:0], r.Elapsed)
	}
	return draw(lines, from, until, 0)
}

// draw returns the chart. Each point stands for a period that begins at its time, and is drawn in the middle of that period.
func draw(lines map[string][]Point, from, until time.Time, length time.Duration) Chart {
	c := Chart{Lines: []Line{}, Most: events.Millis(time.Millisecond), long: until.Sub(from)}
	for node, points := range lines {
		for _, p := range points {
			c.Most = max(c.Most, p.P50)
		}
		c.Lines = append(c.Lines, Line{Node: node, Points: points, Last: points[len(points)-1].P50})
	}
	slices.SortFunc(c.Lines, func(a, b Line) int { return cmp.Compare(a.Node, b.Node) })
	c.scale = scaleFor(c.Most.Duration())
	for i := range c.Lines {
		var path strings.Builder
		for j, p := range c.Lines[i].Points {
			middle := p.From.Add(min(length, until.Sub(p.From)) / 2) // the last hour isn't over
			x := ChartWidth * float64(middle.Sub(from)) / float64(until.Sub(from))
			y := ChartHeight * (1 - float64(p.P50)/float64(c.scale.top()))
			if j == 0 || p.apart {
				fmt.Fprintf(&path, "M%.1f %.1fh.1", x, y) // so a point without neighbours is a dot
			} else {
				fmt.Fprintf(&path, "L%.1f %.1f", x, y)
			}
		}
		c.Lines[i].Path = path.String()
	}
	return c
}

// scale is the vertical axis.
type scale struct {
	step  time.Duration
	steps int
}

func (s scale) top() time.Duration { return s.step * time.Duration(s.steps) }

// scaleFor returns an axis of two to five steps of a round length that reaches at least as high as most.
func scaleFor(most time.Duration) scale {
	for unit := 500 * time.Microsecond; ; unit *= 10 {
		for _, step := range []time.Duration{unit, 2 * unit, 4 * unit, 10 * unit} {
			if 5*step >= most {
				return scale{step, max(2, int((most+step-1)/step))}
			}
		}
	}
}

// The position of the curves in the whole drawing, in percent. The rest is for the labels.
const (
	curvesTop, curvesHeight = 8, 78
	curvesWidth             = 88
	labelHeight             = 10
)

// Tick is a label on an axis. At is its position in percent of the whole drawing, and Line that of its line in SVG units.
type Tick struct {
	At   string
	Line string
	Text string
}

// Ticks returns the labels of the vertical axis.
func (c Chart) Ticks() (all []Tick) {
	for i := range c.scale.steps + 1 {
		part, at := float64(i)/float64(c.scale.steps), c.scale.step*time.Duration(i)
		text := fmt.Sprintf("%g ms", float64(at)/float64(time.Millisecond))
		if c.scale.top() >= 2*time.Second {
			text = fmt.Sprintf("%g s", at.Seconds())
		}
		all = append(all, Tick{fmt.Sprintf("%.1f%%", curvesTop+curvesHeight*(1-part)), fmt.Sprintf("%.1f", ChartHeight*(1-part)), text})
	}
	return all
}

// Times returns the labels of the horizontal axis.
func (c Chart) Times() (all []Tick) {
	const parts = 4
	for i := range parts {
		ago := c.long * time.Duration(parts-i) / parts
		text := fmt.Sprintf("%g min", ago.Minutes())
		if ago > 2*time.Hour {
			text = fmt.Sprintf("%g h", ago.Hours())
		}
		all = append(all, Tick{At: fmt.Sprintf("%d%%", i*curvesWidth/parts), Text: text + " ago"})
	}
	return append(all, Tick{At: fmt.Sprintf("%d%%", curvesWidth), Text: "now"})
}

// Name is a node's name at the end of its line.
type Name struct {
	Line int
	At   string // in percent of the height
	Node string
}

// Names returns the nodes' names at the ends of their lines, moved apart where they would overlap. It returns none if there are too
// many.
func (c Chart) Names() (all []Name) {
	if len(c.Lines)*labelHeight > curvesHeight {
		return nil
	}
	var at []float64
	order := make([]int, len(c.Lines))
	for i, l := range c.Lines {
		order[i], at = i, append(at, curvesTop+curvesHeight*(1-float64(l.Last)/float64(c.scale.top())))
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(at[a], at[b]) })
	lowest := float64(curvesTop + curvesHeight)
	for _, n := range slices.Backward(order) { // from below, so that none is outside of the drawing
		at[n] = min(at[n], lowest)
		lowest = at[n] - labelHeight
	}
	for _, n := range order {
		all = append(all, Name{n, fmt.Sprintf("%.1f%%", at[n]), c.Lines[n].Node})
	}
	return all
}

// Least returns the lowest point.
func (l Line) Least() events.Millis {
	return slices.MinFunc(l.Points, func(a, b Point) int { return cmp.Compare(a.P50, b.P50) }).P50
}

// Most returns the highest point.
func (l Line) Most() events.Millis {
	return slices.MaxFunc(l.Points, func(a, b Point) int { return cmp.Compare(a.P50, b.P50) }).P50
}
