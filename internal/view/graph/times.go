package graph

import (
	"fmt"
	"strings"
	"time"
)

// mostPoints is about how many points a curve of single runs has.
const mostPoints = 240

// Axis is the horizontal axis in seconds. The page's script needs it for the reader's time zone, and for the readout.
type Axis struct {
	From   int64 // since 1970
	Length int
	Every  int // between two labels
	Step   int // between two points
}

func (p *Past) axis() Axis {
	return Axis{p.from().Unix(), int(p.Period.Length.Seconds()), int(p.Period.every.Seconds()), int(p.step().Seconds())}
}

// step returns the time between two points.
func (p *Past) step() time.Duration {
	if p.Period.Of != "" {
		return p.Period.Of.Length()
	}
	return max(p.Interval, p.Period.Length/mostPoints)
}

// times returns the labels of the horizontal axis: round times in the zone of Now.
func (p *Past) times() (all []Mark) {
	layout := "15:04"
	if p.Period.every >= day {
		layout = "2 Jan"
	}
	year, month, date := p.from().Date()
	for n := 0; ; n++ {
		at := time.Date(year, month, date, 0, n*int(p.Period.every.Minutes()), 0, 0, p.Now.Location())
		if at.After(p.Now) {
			return all
		}
		if at.Before(p.from()) {
			continue
		}
		m := Mark{At: percent(100 * p.x(at)), Text: at.Format(layout)}
		if n%2 == 1 {
			m.Class = "minor"
		}
		all = append(all, m)
	}
}

// readings returns the points of a series for the readout, each as SECONDS:NUMBER.
func (p *Past) readings(s series, u unit) string {
	all := make([]string, len(s.points))
	for i, v := range s.points {
		number := v.mean
		if s.filled { // A phase lies on top of the others.
			number -= v.least
		}
		all[i] = fmt.Sprintf("%d:%s", v.at.Unix()-p.from().Unix(), short(number*u.factor))
	}
	return strings.Join(all, " ")
}
