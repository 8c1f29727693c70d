package folder

import (
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// settles is how long after a change a file's time may stay the same despite another change. Some file systems count in whole seconds.
	settles = 2 * time.Second
	// memoLasts is how long a Memo trusts the times. They don't show everything, such as a folder above that has lost its mode.
	memoLasts = 30 * time.Second
)

// Memo has what was last read from some files or folders, for a caller that looks at them again and again. The zero value has read nothing.
// One goroutine uses it.
type Memo[T any] struct {
	value  T
	stamps []stamp
	until  time.Time // when it reads again in any case
}

// stamp changes whenever a file or a folder's list changes. That of a missing one is zero.
type stamp struct {
	inode   uint64
	changed int64 // in nanoseconds since 1970
}

// Get returns what read returns, but calls it only if one of the paths may have changed since the last time, or if it failed then.
func (m *Memo[T]) Get(read func() (value T, ok bool), paths ...string) T {
	var clock unix.Timeval
	_ = unix.Gettimeofday(&clock) // It never fails. The kernel dates files by this clock, even if a test has replaced Go's.
	stamps := make([]stamp, len(paths))
	isSettled := true
	for i, path := range paths {
		var st unix.Stat_t
		if unix.Stat(path, &st) == nil {
			stamps[i] = stamp{st.Ino, st.Ctim.Nano()}
		}
		isSettled = isSettled && time.Duration(clock.Nano()-stamps[i].changed) > settles
	}
	if !time.Now().Before(m.until) || !slices.Equal(stamps, m.stamps) {
		var ok bool
		m.value, ok = read()
		m.stamps = stamps
		m.until = time.Time{}
		if ok && isSettled {
			m.until = time.Now().Add(memoLasts)
		}
	}
	return m.value
}
