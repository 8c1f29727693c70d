package report

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// storedAfter is how long after a month its totals are stored. By then the summaries of its last day are in the log.
	storedAfter = time.Hour
	// sendFor is how long after its time a report is sent, if dmonitor wasn't running or the recipient is new.
	sendFor = 7 * 24 * time.Hour
	sendAt  = 8 // o'clock
)

// StoredFrom returns when the totals of a month are stored.
func StoredFrom(month string) time.Time {
	_, to, _ := events.MonthBounds(month) // The zero time for an invalid one.
	return to.Add(storedAfter)
}

// SendBetween returns when the report about a month is sent: on the first of the next one at 08:00 in the recipient's zone, but not before its
// totals are stored. A zone that this machine doesn't know is UTC.
func SendBetween(month, zone string) (from, until time.Time) {
	_, to, _ := events.MonthBounds(month)
	loc, err := events.Location(zone)
	if err != nil {
		loc = time.UTC
	}
	from = moment.Later(events.ClockTime(to.Year(), to.Month(), 1, sendAt, 0, loc), StoredFrom(month)).UTC()
	return from, from.Add(sendFor)
}

// LastMonths returns the last months that are over, the newest first.
func LastMonths(now time.Time, n int) (months []string) {
	now = now.UTC()
	for i := range n {
		months = append(months, events.MonthOf(time.Date(now.Year(), now.Month()-time.Month(i), 0, 0, 0, 0, 0, time.UTC)))
	}
	return months
}
