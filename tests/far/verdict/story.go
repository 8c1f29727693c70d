// Package verdict judges a soak: it compares what the soak has done with what people have received. It knows the rules of the example
// team, and uses no code of dmonitor.
package verdict

import (
	"slices"
	"time"
)

// The delays in the files of the example team.
const (
	mailAfter = 2 * time.Minute
	nextAfter = 10 * time.Minute
)

const (
	// Deadline is how long a notification may take: a check's interval, an election, and the longest pause of a storm.
	Deadline = 2 * time.Minute
	// stale is how long a message may still say what was true: a check's interval, and the way to the inbox.
	stale = 45 * time.Second
	// crashLoop is how long a check must be up before its delays start anew.
	crashLoop = 5 * time.Minute
)

// Story is what a soak has done, and what people have received. Each list is in the order of time.
type Story struct {
	Faults    []*Fault
	HandOvers []HandOver
	Messages  []Message
	End       time.Time
}

// A Fault is a time in which a host or a node was down, or a host had alerts.
type Fault struct {
	Name         string // of the host or the node
	From, To     time.Time
	EndsAs       State     // Up or Removed
	Rota         []string  // the first person is on call
	Acknowledged time.Time // zero: never
	Storm        bool      // the host has many alerts
}

// A HandOver is an edit that puts a person on call. No fault lasts across it.
type HandOver struct {
	At time.Time
	To string
}

// Phone returns the inbox of a person's first step.
func Phone(person string) string { return "ntfy/" + person }

// delays returns after how long each inbox is due.
func (f *Fault) delays() map[string]time.Duration {
	all := map[string]time.Duration{}
	for i, person := range f.Rota {
		turn := time.Duration(i) * nextAfter
		all[Phone(person)] = turn
		all[person+"@example.com"] = turn + mailAfter
	}
	return all
}

// escalatesUntil returns when a fault stops reaching further inboxes.
func (f *Fault) escalatesUntil() time.Time {
	if f.Acknowledged.IsZero() {
		return f.To
	}
	return f.Acknowledged
}

// faultBefore returns the latest fault of a host that began before a moment; nil if there is none.
func (s *Story) faultBefore(name string, at time.Time) *Fault {
	for _, f := range slices.Backward(s.Faults) {
		if f.Name == name && f.From.Before(at) {
			return f
		}
	}
	return nil
}

// carried returns how much the earlier faults of a crash loop may add to a fault's time.
func (s *Story) carried(f *Fault) time.Duration {
	earlier := s.faultBefore(f.Name, f.From)
	if earlier == nil || f.From.Sub(earlier.To) > crashLoop+stale {
		return 0
	}
	return earlier.To.Sub(earlier.From) + stale + s.carried(earlier)
}
