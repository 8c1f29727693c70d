package alert

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Closer is the person who has closed an alert, with her reason.
type Closer struct {
	By      string `json:"by"`
	Because string `json:"because,omitempty"`
}

// Act is a report by which a person has raised or closed an alert.
type Act struct {
	Action  Action // Fire or Close
	Check   events.Check
	By      string
	Because string // of Close
	At      time.Time
	Node    string
}

// Acts returns what people have done to the alert, the oldest first. Raising an alert that is open, or closing one that isn't, does nothing.
func (r *Record) Acts() (all []Act) {
	hasClose := slices.ContainsFunc(r.Marks, func(m Mark) bool { return m.Action == Close })
	if !r.Manual && !hasClose { // Nearly all records are of this kind.
		return nil
	}
	isRaisedByPerson := r.Manual && !r.isOverflowOfPeople()
	var open events.Check // zero: the alert doesn't fire
	for i, m := range judge(r.Marks).steps {
		wasOpen := open != events.Check{}
		switch {
		case m.Action == Fire && !wasOpen:
			open = m.Check
			mayRepeat := i == 0 && len(r.Marks) == maxMarks // The record may have lost the beginning.
			if isRaisedByPerson && !mayRepeat {
				all = append(all, Act{Action: Fire, Check: open, By: r.Sender, At: m.At, Node: m.Node})
			}
		case m.Action != Fire && wasOpen:
			closer := cmp.Or(m.Closer, closerByWords(m.Reason))
			if m.Action == Close && closer.By != "" {
				all = append(all, Act{Action: Close, Check: open, By: closer.By, Because: closer.Because, At: m.At, Node: m.Node})
			}
			open = events.Check{}
		}
	}
	return all
}

// isOverflowOfPeople reports whether the record stands for people's alerts beyond their limit. It is Manual, but an arbiter has raised it.
func (r *Record) isOverflowOfPeople() bool {
	ofAlerts := lane{people, false}.overflow()
	ofWarnings := lane{people, true}.overflow()
	return r.ID == ofAlerts.ID() || r.ID == ofWarnings.ID()
}
