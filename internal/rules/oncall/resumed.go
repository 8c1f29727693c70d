package oncall

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Undoing returns the last remark that undid an acknowledgement of an outage; nil if there is none.
func Undoing(outage string, remarks []events.Remark) (last *events.Remark) {
	for i := range remarks {
		if r := &remarks[i]; r.Outage == outage && r.Kind == events.Unacknowledged && (last == nil || r.Step > last.Step) {
			last = r
		}
	}
	return last
}

// Resumed returns when people could be notified again after "Remind me". It is zero unless undoing, which may be nil, has ended an
// acknowledgement whose time was over.
func Resumed(c events.Catalog, silences []events.Silence, windows []events.Window, check events.Check, undoing *events.Remark) time.Time {
	if undoing == nil || undoing.Ends.IsZero() {
		return time.Time{}
	}
	return Uncovered(c, silences, windows, check, moment.Later(undoing.Ends, undoing.Time))
}

// ResumedEscalation is Escalation for an outage that may have resumed. Those who were notified before that keep their steps, and the delays of
// the others count from then.
func ResumedEscalation(c events.Catalog, recipients []events.Recipient, start, resumed, until time.Time, notified []string) []Step {
	all := Escalation(c, recipients, start, until)
	if !resumed.After(start) {
		return all
	}
	only := func(steps []Step, aware bool) []Step {
		for i := range steps {
			steps[i].To = slices.DeleteFunc(steps[i].To, func(to string) bool {
				return slices.ContainsFunc(notified, func(n string) bool { return events.SameRecipient(n, to) }) != aware
			})
		}
		return slices.DeleteFunc(steps, func(s Step) bool { return len(s.To) == 0 })
	}
	return append(only(all, true), only(Escalation(c, recipients, resumed, until), false)...)
}
