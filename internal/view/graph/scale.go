package graph

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

// unit is how the numbers of a graph are written.
type unit struct {
	name   string
	factor float64 // of a plugin's number
}

var secondsIn = map[string]float64{"us": 1e-6, "ms": 1e-3, "s": 1}

var byteUnits = []string{"B", "KB", "MB", "GB", "TB", "PB"}

// unitFor returns the unit in which numbers up to most are easy to read. Plugins count 1,024 bytes to the KB.
func unitFor(name string, most float64) unit {
	if seconds, ok := secondsIn[name]; ok {
		most *= seconds
		switch {
		case most < 2:
			return unit{"ms", seconds * 1000}
		case most < 300:
			return unit{"s", seconds}
		case most < 5*3600:
			return unit{"min", seconds / 60}
		case most < 4*86400:
			return unit{"h", seconds / 3600}
		}
		return unit{"days", seconds / 86400}
	}
	if name == "c" { // a counter
		name = ""
	}
	u := unit{name, 1}
	for i := slices.Index(byteUnits, name); i >= 0 && i < len(byteUnits)-1 && most*u.factor >= 2000; i++ {
		u = unit{byteUnits[i+1], u.factor / 1024}
	}
	return u
}

// text returns a plugin's number with its unit.
func (u unit) text(v float64) string { return strings.TrimSpace(short(v*u.factor) + " " + u.name) }

// short returns a number with three or four digits.
func short(v float64) string {
	suffix, size := "", math.Abs(v)
	for _, s := range []string{"k", "M", "G", "T"} {
		if size < 10_000 && suffix == "" || size < 1000 {
			break
		}
		v, size, suffix = v/1000, size/1000, s
	}
	switch {
	case size >= 10_000 || size < 1e-4 && size > 0:
		return strconv.FormatFloat(v, 'g', 3, 64) + suffix
	case size >= 100:
		return strconv.FormatFloat(v, 'f', 0, 64) + suffix
	}
	return strconv.FormatFloat(v+0, 'g', 3, 64) + suffix
}

// scale is the vertical axis: it goes from first to last times step.
type scale struct {
	step        float64
	first, last int
}

// scaleFor returns an axis that has 0 and both numbers, in round steps: about so many of them at most.
func scaleFor(least, most float64, steps int) scale {
	least, most = min(least, 0), max(most, 0)
	if most-least < 1e-100 {
		return scale{1, 0, 1}
	}
	rough := (most - least) / float64(steps)
	step := math.Pow(10, math.Floor(math.Log10(rough)))
	for _, times := range []float64{1, 2, 2.5, 5, 10} {
		if times*step >= rough*(1-1e-9) {
			step *= times
			break
		}
	}
	return scale{step, int(math.Floor(least/step + 1e-9)), int(math.Ceil(most/step - 1e-9))}
}

// below returns how far a number is below the top, from 0 to 1.
func (s scale) below(v float64) float64 {
	return min(max((float64(s.last)-v/s.step)/float64(s.last-s.first), 0), 1)
}
