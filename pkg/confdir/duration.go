package confdir

import (
	"fmt"
	"math"
	"regexp"
	"time"
)

// withDays is a duration that begins with a number of days: its sign, that number, and the rest.
var withDays = regexp.MustCompile(`^([+-]?)([0-9.]+)d([0-9.].*)?$`)

// ParseDuration parses a duration as people write it in files, variables, flags and forms. It accepts what time.ParseDuration accepts, and
// days of 24 hours in front: 7d, 1.5d, 1d12h.
func ParseDuration(s string) (time.Duration, error) {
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
