package bus

import (
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// systemd-timesyncd touches this file whenever it has synchronised the clock, and does that every 34 minutes at least.
const (
	timesyncdMark  = "/run/systemd/timesync/synchronized"
	timesyncdEvery = time.Hour
)

// kernelSaysSynchronised reports whether a time service keeps the clock right (adjtimex(2)). Asking needs no privilege. The answer is about the
// kernel's clock, so it doesn't count if this process sees another time.
func kernelSaysSynchronised() bool {
	var t unix.Timex
	state, err := unix.Adjtimex(&t)
	if err != nil { // ProtectClock in a unit forbids even the question.
		synced, err := os.Stat(timesyncdMark)
		return err == nil && time.Since(synced.ModTime()).Abs() < timesyncdEvery
	}
	seconds, _ := t.Time.Unix()
	return state != unix.TIME_ERROR && time.Since(time.Unix(seconds, 0)).Abs() <= clockSlack
}
