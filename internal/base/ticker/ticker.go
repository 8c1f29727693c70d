// Package ticker makes all periodic work of a process happen at the same moments. A node has dozens of such tasks. If each had moments of
// its own, an idle processor would wake up for each of them, which costs more than what they do then.
package ticker

import "time"

// New returns a ticker whose ticks are at whole multiples of every, like those of all others. The first tick comes within 1.1 times
// every, and a little before such a moment: the reset at that moment discards a tick that nobody has received.
func New(every time.Duration) *time.Ticker {
	early := every / 20
	aligned := Until(every)
	if aligned < every/10+early { // It would tick again before the reset.
		aligned += every
	}
	t := time.NewTicker(aligned - early)
	time.AfterFunc(aligned, func() { t.Reset(every) })
	return t
}

// Until returns the time until the next whole multiple of every: up to every, and never zero.
func Until(every time.Duration) time.Duration {
	return every - time.Duration(time.Now().UnixNano()%int64(every))
}
