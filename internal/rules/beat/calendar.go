package beat

import (
	"slices"
	"time"
)

// The years in which a calendar has runs.
const (
	firstYear = 1970
	lastYear  = 2199
)

const day = 24 * time.Hour

// calendar is a set of times on the clock of one zone. All lists are sorted, and only years may be empty: every year.
type calendar struct {
	years, months, days, weekdays []int // Sunday is 0
	hours, minutes, seconds       []int
	fromEnd                       bool // day 1 is the last of the month
	eitherDay                     bool // it is enough if the day of the month or the weekday matches
	loc                           *time.Location
}

// next returns the first run after a time. Of a time that the clock shows twice, the first counts here: after it the job has run.
func (c *calendar) next(after time.Time) Due {
	_, offset := after.In(c.loc).Zone()
	wall := after.UTC().Add(time.Duration(offset) * time.Second) // what the clock shows, as if it were UTC
	for date := wall.Truncate(day); date.Year() <= lastYear; {
		year, month, _ := date.Date()
		if len(c.years) > 0 && !slices.Contains(c.years, year) || !slices.Contains(c.months, int(month)) {
			date = time.Date(year, month+1, 1, 0, 0, 0, 0, time.UTC)
			continue
		}
		if c.hasDay(date) {
			if due := c.onDay(date, wall, after); !due.At.IsZero() {
				return due
			}
		}
		date = date.Add(day)
	}
	return Due{}
}

func (c *calendar) hasDay(date time.Time) bool {
	year, month, n := date.Date()
	if c.fromEnd {
		n = time.Date(year, month+1, 0, 0, 0, 0, 0, time.UTC).Day() - n + 1
	}
	ofMonth, ofWeek := slices.Contains(c.days, n), slices.Contains(c.weekdays, int(date.Weekday()))
	return ofMonth && ofWeek || c.eitherDay && (ofMonth || ofWeek)
}

func (c *calendar) onDay(date, wall, after time.Time) Due {
	passed := int(max(wall.Sub(date), -time.Second) / time.Second)
	for _, h := range c.hours {
		if (h+1)*3600 <= passed {
			continue
		}
		for _, m := range c.minutes {
			if h*3600+(m+1)*60 <= passed {
				continue
			}
			for _, s := range c.seconds {
				if due := c.moments(date.Add(time.Duration(h*3600+m*60+s) * time.Second)); due.At.After(after) {
					return due
				}
			}
		}
	}
	return Due{}
}

// moments returns when the clock shows a time for the first and for the last time; zero if the clock skips it.
func (c *calendar) moments(wall time.Time) (due Due) {
	for _, near := range []time.Time{wall.Add(-day), wall.Add(day)} {
		_, offset := near.In(c.loc).Zone()
		t := wall.Add(-time.Duration(offset) * time.Second).In(c.loc)
		if _, actual := t.Zone(); actual != offset {
			continue
		}
		due.Last = t
		if due.At.IsZero() {
			due.At = t
		}
	}
	return due
}

// shortest returns the shortest time between two runs, as if the calendar had every day.
func (c *calendar) shortest() time.Duration {
	const daySeconds = 24 * 3600
	least, last := daySeconds, slices.Max(c.hours)*3600+slices.Max(c.minutes)*60+slices.Max(c.seconds)-daySeconds
	for _, h := range c.hours {
		for _, m := range c.minutes {
			for _, s := range c.seconds {
				at := h*3600 + m*60 + s
				least, last = min(least, at-last), at
			}
		}
	}
	return time.Duration(least) * time.Second
}
