package graph

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Size is the width and the height of the curves in SVG units. All other positions are in percent.
const Size = 1000

const (
	colours     = 6  // of nodes; further lines are dashed
	nameHeight  = 8  // of a node's name, in percent
	nameLength  = 6  // in characters, beside the curves
	leastShade  = .4 // the width of a short outage, in percent
	shadeLabel  = 22 // the room that the label of an outage needs
	limitHeight = 13 // and that of a threshold
	// farLimit is how many times further from 0 than all numbers a threshold may be. Beyond that it would flatten the curve.
	farLimit = 10
)

// Plot is one graph.
type Plot struct {
	Title   string
	Unit    string
	Words   string // describes the graph
	Lines   []Line
	Band    string // the path of the area between the lowest and the highest numbers
	Ticks   []Mark // of the vertical axis
	Times   []Mark
	Axis    Axis
	Limits  []Mark
	Outages []Shade

	// Of a value:
	Rules    string        // its thresholds in words
	Labelled bool          // the graph has a label for each of them
	Now      string        // its latest number; empty: the latest results lack it
	Status   events.Status // of that number by the thresholds; empty: it has none
}

// Line is the curve of one node, or of all.
type Line struct {
	Name, Class, Path string
	Dots              string // the path of the points without neighbours
	Area              string // of a phase: the path of the area between the phase before and this one
	Readings          string // see readings
	Last, Least, Most string
	End               Mark // the name beside the curve; without a text if there is no room
}

func (l *Line) words() string {
	return fmt.Sprintf("%s %s to %s, now %s", l.Name, l.Least, l.Most, l.Last)
}

// Mark is a label on an axis.
type Mark struct{ At, Text, Class string }

// Shade is an outage.
type Shade struct {
	Outage   string
	X, Width string
	Words    string
	Label    Mark // without a text if there is no room
}

// point is a number at a time, and the lowest and highest of those that it stands for.
type point struct {
	at                time.Time
	least, mean, most float64
	apart             bool // from the one before
}

type series struct {
	name, class string
	points      []point
	filled      bool // the range of its points is an area in its own colour, not a part of the band
}

// draw returns the graph of some series. The description and the title are up to the caller.
func (p *Past) draw(all []series, unitName string, limits []limit, steps int) (Plot, unit) {
	least, most := 0.0, 0.0
	for _, s := range all {
		for _, v := range s.points {
			least, most = min(least, v.least), max(most, v.most)
		}
	}
	reach := farLimit * max(-least, most)
	thresholds := len(limits)
	limits = slices.DeleteFunc(slices.Clone(limits), func(l limit) bool { return math.Abs(l.at) > reach && reach > 0 })
	for _, l := range limits {
		least, most = min(least, l.at), max(most, l.at)
	}
	u := unitFor(unitName, max(-least, most))
	axis := scaleFor(least*u.factor, most*u.factor, steps)
	y := func(v float64) float64 { return axis.below(v * u.factor) }
	plot := Plot{Unit: u.name, Times: p.times(), Axis: p.axis(), Outages: p.shades()}
	for i := axis.first; i <= axis.last; i++ {
		plot.Ticks = append(plot.Ticks, Mark{At: percent(100 * axis.below(float64(i)*axis.step)), Text: short(float64(i) * axis.step)})
	}
	var labelled []float64
	for _, l := range limits {
		m, at := Mark{At: percent(100 * y(l.at)), Class: l.class()}, 100*y(l.at)
		if !slices.ContainsFunc(labelled, func(other float64) bool { return math.Abs(other-at) < limitHeight }) {
			m.Text, labelled = l.words(u), append(labelled, at)
		}
		plot.Limits = append(plot.Limits, m)
	}
	plot.Labelled = len(labelled) == thresholds
	var ends []float64
	for _, s := range all {
		byMean := func(a, b point) int { return cmp.Compare(a.mean, b.mean) }
		last := s.points[len(s.points)-1].mean
		plot.Lines, ends = append(plot.Lines, Line{
			Name: s.name, Class: s.class, Path: p.path(s.points, y), Dots: p.path(lonely(s.points), y), Readings: p.readings(s, u),
			Last: u.text(last), Least: u.text(slices.MinFunc(s.points, byMean).mean), Most: u.text(slices.MaxFunc(s.points, byMean).mean),
		}), append(ends, 100*y(last))
		area := p.band(s.points, y)
		if s.filled {
			plot.Lines[len(plot.Lines)-1].Area = area
		} else {
			plot.Band += area
		}
	}
	nameEnds(plot.Lines, ends)
	return plot, u
}

func percent(v float64) string { return fmt.Sprintf("%.1f%%", v) }

// x returns where a time is, from 0 to 1.
func (p *Past) x(at time.Time) float64 {
	return min(max(1-float64(p.Now.Sub(at))/float64(p.Period.Length), 0), 1)
}

func (p *Past) path(points []point, y func(float64) float64) string {
	var path strings.Builder
	for i, v := range points {
		form := "L%.1f %.0f"
		if i == 0 || v.apart {
			form = "M%.1f %.0fh.1" // So a point without neighbours is a dot.
		}
		fmt.Fprintf(&path, form, Size*p.x(v.at), Size*y(v.mean))
	}
	return path.String()
}

// lonely returns the points that no line connects with another one.
func lonely(points []point) (alone []point) {
	for i, v := range points {
		if (i == 0 || v.apart) && (i == len(points)-1 || points[i+1].apart) {
			alone = append(alone, v)
		}
	}
	return alone
}

// band returns the area between the lowest and the highest numbers; empty if they are the same.
func (p *Past) band(points []point, y func(float64) float64) string {
	if !slices.ContainsFunc(points, func(v point) bool { return v.least < v.most }) {
		return ""
	}
	var path strings.Builder
	for len(points) > 0 {
		n := slices.IndexFunc(points[1:], func(v point) bool { return v.apart }) + 1
		if n == 0 {
			n = len(points)
		}
		path.WriteString("M")
		for _, v := range points[:n] {
			fmt.Fprintf(&path, " %.1f %.0f", Size*p.x(v.at), Size*y(v.most))
		}
		for _, v := range slices.Backward(points[:n]) {
			fmt.Fprintf(&path, " %.1f %.0f", Size*p.x(v.at), Size*y(v.least))
		}
		path.WriteString("z")
		points = points[n:]
	}
	return path.String()
}

// nameEnds puts the name of each line beside its end, and moves names apart that would overlap.
func nameEnds(lines []Line, at []float64) {
	if len(lines)*nameHeight > 100 {
		return
	}
	order := make([]int, len(lines))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(at[a], at[b]) })
	for n, i := range order {
		at[i] = min(at[i], float64(100-(len(lines)-1-n)*nameHeight))
		if n > 0 {
			at[i] = max(at[i], at[order[n-1]]+nameHeight)
		}
		name := []rune(lines[i].Name)
		if len(name) > nameLength { // Names differ at their ends more often: node-1, mon-fra.
			name = append([]rune("…"), name[len(name)-nameLength+1:]...)
		}
		lines[i].End = Mark{At: percent(at[i]), Text: string(name)}
	}
}

// shades returns the outages of the period. They are the newest first, and so the newest get the room for labels.
func (p *Past) shades() (all []Shade) {
	free := math.Inf(1)
	for _, o := range p.Outages {
		until := cmp.Or(o.Closed, p.Now)
		if !until.After(p.from()) {
			continue
		}
		width := max(100*(p.x(until)-p.x(o.Opened)), leastShade)
		x := min(100*p.x(o.Opened), 100-width)
		s := Shade{Outage: o.Outage, X: percent(x), Width: percent(width), Words: "Down for " + events.Span(lasted(o, p.Now))}
		if middle := min(max(x+width/2, 5), 97); middle < free {
			s.Label, free = Mark{At: percent(middle), Text: events.Span(lasted(o, p.Now))}, middle-shadeLabel
		}
		all = append(all, s)
	}
	return all
}

func lasted(o board.Span, now time.Time) time.Duration {
	if d := o.For(now); d >= time.Minute {
		return d.Truncate(time.Minute)
	}
	return max(o.For(now).Truncate(time.Second), time.Second)
}
