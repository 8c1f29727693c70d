package cause

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Stage is a conclusion that has given way to another one, or to none.
type Stage struct {
	Where   *events.Where  `json:"where"`
	Traces  []events.Trace `json:"traces,omitempty"`
	Symptom string         `json:"symptom,omitempty"`
	Since   time.Time      `json:"since,omitzero"`
	Until   time.Time      `json:"until,omitzero"`
}

// outweighs reports whether all that has followed a stage until a moment may be the recovery. Suppose a host was off for an hour. While it
// boots, it answers pings, then refuses the port, and then sends status 502.
func (s *Stage) outweighs(now time.Time) bool {
	if s == nil {
		return false
	}
	after := now.Sub(s.Until)
	return after <= recent && 2*after <= s.Until.Sub(s.Since)
}

// mayBeRecovery reports whether a new kind with the same symptom may mean that the nodes get further: the router is back, or the host
// answers pings. Any other change corrects the conclusion, which must not come back.
func mayBeRecovery(old, next events.WhereKind) bool {
	return next != old && (next == events.WhereHost || next == events.WherePort)
}

// earlierAfter returns the stage to remember if the conclusion gives way at a moment.
func (d Diagnosis) earlierAfter(change time.Time) *Stage {
	if d.Outage == "" || d.Where == nil || d.Earlier.outweighs(change) {
		return d.Earlier
	}
	s := &Stage{Where: d.Where, Traces: d.Traces, Symptom: d.Symptom, Since: d.Since, Until: change}
	if d.Earlier != nil {
		s.Since = moment.Later(s.Since, d.Earlier.Until)
	}
	return s
}

// Ended returns the diagnosis of an outage that has just ended, and reports whether it differs. If the recovery has removed or replaced
// the conclusion, that comes back.
func (d Diagnosis) Ended(now time.Time) (last Diagnosis, changed bool) {
	s := d.Earlier
	if s == nil {
		return d, false
	}
	justRemoved := d.Where == nil && now.Sub(s.Until) <= recent
	if !justRemoved && !s.outweighs(now) {
		return d, false
	}
	return Diagnosis{
		Check: d.Check, Outage: d.Outage, Time: moment.Later(d.Time, now), Where: s.Where, Traces: s.Traces, Symptom: s.Symptom, Since: s.Since,
		Reply: d.Reply,
	}, true
}
