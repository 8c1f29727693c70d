// Package years takes real nodes through three years, by moving their wall clocks. The tests have the tag years: run them with
// "make test-years".
//
// The nodes are today's dmonitor with one change in Go's package time: time.Now adds the seconds in a file (testdata/offset.go.txt). The
// monotonic clock and all timers stay as they are, as on a machine whose clock is set.
package years
