package effects

import (
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostLines is how many effects or warnings are listed; the others are counted.
const mostLines = 8

// Lines returns the first effects or doubles for people, and counts the others.
func Lines[T fmt.Stringer](all []T) []string {
	lines := make([]string, len(all))
	for i, one := range all {
		lines[i] = one.String()
	}
	return Shortened(lines)
}

// Shortened returns the first lines, and one that counts the others.
func Shortened(lines []string) []string {
	if more := len(lines) - mostLines; more > 1 {
		return append(lines[:mostLines:mostLines], fmt.Sprintf("and %d more times", more))
	}
	return lines
}

// Between words a period, to follow "from". until is zero if it has no end.
func Between(from, until time.Time, loc *time.Location) string {
	if until.IsZero() {
		return fmt.Sprintf("%s on (%s)", oncall.Moment(from, loc), loc)
	}
	return fmt.Sprintf("%s to %s (%s)", oncall.Moment(from, loc), oncall.Moment(until, loc), loc)
}

// Zone returns the time zone in which a person's days count.
func Zone(cat *events.Catalog, person string) *time.Location {
	p, _ := cat.Logins.Person(person)
	if loc, err := events.Location(p.Zone); err == nil {
		return loc
	}
	return time.UTC
}

func lower(name string) string { return strings.ToLower(name) }
