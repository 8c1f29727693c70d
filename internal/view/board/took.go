package board

import (
	"fmt"
	"time"
)

// Took formats a response time. Hosts in a LAN answer within a millisecond, so short times have decimals.
func Took(d time.Duration) string {
	step := time.Millisecond
	switch {
	case d >= time.Second:
		return fmt.Sprintf("%.1f s", d.Seconds())
	case d < 100*time.Microsecond:
		step = 10 * time.Microsecond
	case d < 10*time.Millisecond:
		step = 100 * time.Microsecond
	}
	return fmt.Sprintf("%g ms", float64(d.Round(step))/float64(time.Millisecond))
}
