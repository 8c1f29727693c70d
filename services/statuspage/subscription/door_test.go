package subscription

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// Once a limit is used up, the door lets one more request in for each period.
func TestPaceOfTheDoor(t *testing.T) {
	t.Parallel()
	nothing := func(context.Context) error { return nil }
	visitors := 0
	for _, c := range []struct {
		who    string
		atOnce int
		every  time.Duration
		enter  func(door) error
	}{
		{"one visitor", 60, 10 * time.Minute, func(d door) error { return d.forStranger(form("ann@example.net"), nothing) }},
		{"the links of one address", 20, time.Minute, func(d door) error { return d.forOwner(post(shopURL), "ann", nothing) }},
		{"all visitors", 500, 200 * time.Millisecond, func(d door) error {
			visitors++
			r := form("ann@example.net")
			r.RemoteAddr = fmt.Sprintf("[2001:db8:%x::1]:1024", visitors)
			return d.forStranger(r, nothing)
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			d := newDoor()
			admitted := func() (n int) {
				for n <= c.atOnce && c.enter(d) == nil {
					n++
				}
				return n
			}
			first := admitted()
			time.Sleep(10 * c.every)
			if later := admitted(); first != c.atOnce || later != 10 {
				t.Errorf("%s: %d at once and %d after %v, want %d and 10", c.who, first, later, 10*c.every, c.atOnce)
			}
		})
	}
}
