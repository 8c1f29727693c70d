package confdir

import (
	"fmt"
	"math"
	"regexp"
	"strings"
	"time"
)

// withDays is a duration that begins with a number of days: its sign, that number, and the rest.
var withDays = regexp.MustCompile(`^([+-]?)([0-9.]+)d([0-9.].*)?$`)

// ParseDuration parses a duration as people write it in files, variables, flags and forms. It accepts what time.ParseDuration accepts, and
// days of 24 hours in front: 7d, 1.5d, 1d12h. Units may also be words, and have spaces around them: 5 min, 1 hour 30 minutes, 2 weeks.
func ParseDuration(s string) (time.Duration, error) {
	d, err := parseShortDuration(s)
	if err != nil && spelled.MatchString(s) {
		return parseSpelledDuration(s)
	}
	return d, err
}

// spelledPart is a number and its unit. A capital M alone isn't one, because other tools take it for months.
const spelledPart = `([0-9]+(?:\.[0-9]+)?) ?(milliseconds?|ms|seconds?|secs?|s|minutes?|mins?|(?-i:m)|hours?|hrs?|h|days?|d|weeks?|w)`

var (
	spelled      = regexp.MustCompile(`^(?i)` + spelledPart + `(?:(?: and | ?)` + spelledPart + `)*$`)
	spelledParts = regexp.MustCompile(`(?i)` + spelledPart)
)

// parseSpelledDuration parses a text that matches spelled.
func parseSpelledDuration(s string) (sum time.Duration, err error) {
	for _, m := range spelledParts.FindAllStringSubmatch(s, -1) {
		unit, times := shortUnit(strings.ToLower(m[2]))
		d, err := parseShortDuration(m[1] + unit)
		if err != nil || d > (math.MaxInt64-sum)/time.Duration(times) {
			return 0, fmt.Errorf("%s is not a duration such as 30m, 36h or 7d", quoted(s))
		}
		sum += d * time.Duration(times)
	}
	return sum, nil
}

// shortUnit returns the unit of parseShortDuration for a word, and how many of it the word stands for.
func shortUnit(word string) (unit string, times int) {
	switch {
	case word == "ms" || strings.HasPrefix(word, "milli"):
		return "ms", 1
	case word[0] == 'w':
		return "d", 7
	default:
		return word[:1], 1
	}
}

// parseShortDuration parses a duration without spaces and words.
func parseShortDuration(s string) (time.Duration, error) {
	m := withDays.FindStringSubmatch(s)
	if m == nil {
		return time.ParseDuration(s)
	}
	asHours, err := time.ParseDuration(m[2] + "h")
	rest, restErr := time.ParseDuration("0s" + m[3])
	if err != nil || restErr != nil || asHours > (math.MaxInt64-rest)/24 {
		return 0, fmt.Errorf("%s is not a duration such as 30m, 36h or 7d", quoted(s))
	}
	if m[1] == "-" {
		return -24*asHours - rest, nil
	}
	return 24*asHours + rest, nil
}
