package graph

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const day = 24 * time.Hour

// Period is how far back the graphs go.
type Period struct {
	Key    string // in the page's address
	Name   string
	Length time.Duration
	Of     events.Period // the summaries that it shows; empty: single results

	every time.Duration // between two labels
}

// Periods lists all periods, the shortest first.
var Periods = []Period{
	{"1h", "1 h", time.Hour, "", 15 * time.Minute},
	{"24h", "24 h", day, events.Hour, 6 * time.Hour},
	{"7d", "7 days", 7 * day, events.Hour, day},
	{"90d", "90 days", 90 * day, events.Day, 15 * day},
}

// youngHours is how many hours it takes until a graph of the day shows more than one of the last hour.
const youngHours = 4

// Choose returns the period with a key. For any other key it returns the day, or the hour if a check has only so many summaries of hours.
func Choose(key string, hours int) Period {
	if i := slices.IndexFunc(Periods, func(p Period) bool { return p.Key == key }); i >= 0 {
		return Periods[i]
	}
	if hours < youngHours {
		return Periods[0]
	}
	return Periods[1]
}
