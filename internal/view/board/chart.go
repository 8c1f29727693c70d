package board

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Chart has the response times of a check on each node. Results that don't count as up have no response time.
type Chart struct {
	Most  events.Millis `json:"most_ms"` // the highest point
	Lines []Line        `json:"lines"`
}

// Line has the response times of one node.
type Line struct {
	Node   string        `json:"node"`
	Last   events.Millis `json:"last_ms"`
	Points []Point       `json:"points"`
}

// Point is one hour, one day, or one run of the check.
type Point struct {
	From time.Time     `json:"from"`
	P50  events.Millis `json:"p50_ms"` // the median
	P95  events.Millis `json:"p95_ms"`

	Apart bool `json:"-"` // there was no response between the previous point and this one
}

// Latency returns the median of each hour or day between two times.
func Latency(hours []events.Summary, from, until time.Time) Chart {
	lines := map[string][]Point{}
	for _, h := range hours {
		if h.From.Before(from) || !h.From.Before(until) {
			continue
		}
		for _, n := range h.Nodes {
			if n.Up > 0 {
				p := Point{From: h.From, P50: n.P50, P95: n.P95}
				if before := lines[n.Node]; len(before) > 0 {
					p.Apart = h.From.Sub(before[len(before)-1].From) > h.Period.Length()
				}
				lines[n.Node] = append(lines[n.Node], p)
			}
		}
	}
	return newChart(lines)
}

// mostPoints is the approximate maximum number of points of a node.
const mostPoints = 240

// Measured is the result of one run of a check.
type Measured struct {
	Node     string
	At       time.Time
	Up       bool
	Response events.Millis
	Probe    *events.Probe
	Perf     []events.Perf
}

// LatencyOfRuns returns the runs of a check between two times. It combines runs that are too close together into one point, their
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
			near = append(near, r.Response)
			slices.Sort(near)
			line[n-1].P50, line[n-1].P95 = near[len(near)/2], near[len(near)*95/100]
			continue
		}
		p := Point{From: r.At, P50: r.Response, P95: r.Response, Apart: apart[r.Node]}
		if n := len(line); n > 0 && r.At.Sub(line[n-1].From) > 5*step/2 {
			p.Apart = true
		}
		lines[r.Node], apart[r.Node], near = append(line, p), false, append(near[:0], r.Response)
	}
	return newChart(lines)
}

func newChart(lines map[string][]Point) Chart {
	c := Chart{Lines: []Line{}, Most: events.Millis(time.Millisecond)}
	for node, points := range lines {
		for _, p := range points {
			c.Most = max(c.Most, p.P50)
		}
		c.Lines = append(c.Lines, Line{Node: node, Points: points, Last: points[len(points)-1].P50})
	}
	slices.SortFunc(c.Lines, func(a, b Line) int { return cmp.Compare(a.Node, b.Node) })
	return c
}
