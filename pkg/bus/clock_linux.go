package bus

import (
	"time"

	"golang.org/x/sys/unix"
)

// kernelSaysSynchronised reports whether a time service keeps the clock right (adjtimex(2)). Asking needs no privilege. The answer is about the
// kernel's clock, so it doesn't count if this process sees another time.
func kernelSaysSynchronised() bool {
	var t unix.Timex
	state, err := unix.Adjtimex(&t)
	seconds, _ := t.Time.Unix()
	return err == nil && state != unix.TIME_ERROR && time.Since(time.Unix(seconds, 0)).Abs() <= clockSlack
}
