package why

import (
	"cmp"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// FailedTries sums up the tries in some results of a check. A retry that works hides a failure from the votes, but not from this sum.
type FailedTries struct {
	Failed int       `json:"failed"`
	Tries  int       `json:"tries"` // those that have failed or worked
	Since  time.Time `json:"since"` // when the first result arrived

	// Of the latest try that has failed:
	Node        string    `json:"node"`
	Time        time.Time `json:"time"`
	Output      string    `json:"output"`
	RetryWorked bool      `json:"retry_worked"`
}

// Add counts a result. Results must be added in the order of their arrival.
func (f *FailedTries) Add(r *events.Result, arrived time.Time) {
	if f.Since.IsZero() {
		f.Since = arrived
	}
	isUp := r.Status.Vote() == events.Up
	if isUp {
		f.Tries++
	}
	if r.FailedTries == 0 {
		return
	}
	f.Tries += r.FailedTries
	f.Failed += r.FailedTries
	f.Node = r.Node
	f.Time = arrived
	f.Output = cmp.Or(r.FailedOutput, r.Output)
	f.RetryWorked = isUp
}

// Shown returns nil if no try has failed, and for a heartbeat check, which tries nothing. The definition may be nil.
func (f *FailedTries) Shown(d *events.Definition) *FailedTries {
	isHeartbeat := d != nil && d.Plugin == events.BeatPlugin
	if f.Failed == 0 || isHeartbeat {
		return nil
	}
	return f
}

// Share returns the numbers for people: "2 of 61 tries failed".
func (f *FailedTries) Share() string {
	if f.Tries == 1 {
		return "1 try failed"
	}
	return fmt.Sprintf("%d of %d tries failed", f.Failed, f.Tries)
}
