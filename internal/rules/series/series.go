// Package series adds up the outages of a check that crashes again and again, so that delays end although no single outage lasts long enough.
//
// What holds:
//
//   - A series ends when the check has been up for PauseLimit, or is removed.
//   - Only time counts in which the check was down, and nothing but flapping suppressed that.
//   - After an acknowledgement, each later outage of the series counts alone. After "Remind me", time adds up anew from its end.
//   - An outage and its acknowledgement count for Memory.
//   - The delays are those of one outage that began earlier by HeadStart. That also decides who is next in a rota. After a
//     hand-over, mailers add whoever is next in the last outage alone.
//
// Everything follows from the logs. So all nodes agree, also after a restart, and nothing is stored.
package series

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Outage is one outage of a check.
type Outage struct {
	Opened, Closed time.Time // Closed is zero while it lasts
	Removed        bool
	Remarks        []*events.Remark // about this outage, in any order; the latest of each kind is enough
}

// Latest returns the last series of some outages of one check, which are in order, the oldest first.
func Latest(outages []Outage) []Outage {
	for i := len(outages) - 1; i > 0; i-- {
		before := &outages[i-1]
		isForgotten := outages[len(outages)-1].Opened.Sub(before.Closed) > Memory
		if before.Removed || isForgotten || !InPause(before.Closed, outages[i].Opened) {
			return outages[i:]
		}
	}
	return outages
}

// HeadStart returns by how much the delays of the last of some outages are shorter, because of those before it. The outages are as for
// Latest.
func HeadStart(outages []Outage, plans Plans, now time.Time) time.Duration {
	outages = Latest(outages)
	if len(outages) < 2 {
		return 0
	}
	earlier := outages[:len(outages)-1]
	last := &outages[len(outages)-1]
	var resumed time.Time
	for i := range earlier {
		by := earlier[i].acknowledgement()
		if by == nil {
			continue
		}
		if by.Ends.IsZero() {
			return 0
		}
		resumed = moment.Later(resumed, by.Ends)
	}
	until := moment.Sooner(last.Closed, now)
	planned := plans.between(outages[0].Opened, until)
	var sum time.Duration
	for i := range earlier {
		o := &earlier[i]
		free := span{moment.Later(o.freeSince(o.Closed), resumed), o.Closed}
		sum += free.length() - free.overlap(planned)
	}
	sum -= span{last.freeSince(until), until}.overlap(planned) // The delays of a single outage don't pause.
	return max(sum, 0)
}

// acknowledgement returns the last one of the outage; nil if there is none, or a person has undone it.
func (o *Outage) acknowledgement() *events.Remark {
	by := o.latest(events.Acknowledged)
	undoing := o.latest(events.Unacknowledged)
	if by == nil || undoing == nil {
		return by
	}
	if undoing.Step >= by.Step && undoing.Ends.IsZero() {
		return nil
	}
	return by
}

// freeSince returns from when on nothing but flapping has suppressed the outage, according to its remarks; at the latest, until.
func (o *Outage) freeSince(until time.Time) time.Time {
	cover := o.latest(events.Suppressed)
	if cover == nil || cover.Cause == events.ByFlapping {
		return moment.Later(o.Opened, FlappingTookOver(cover))
	}
	free := moment.Sooner(cover.Until, until)
	for _, r := range o.Remarks {
		if r.Kind == events.Reminded || r.Kind == events.Flapping {
			free = moment.Sooner(free, r.Time)
		}
	}
	return moment.Later(o.Opened, free)
}

// FlappingTookOver returns when flapping took the place of another cause, by a remark that suppresses an outage; zero: it didn't. Delays go on
// while a check flaps, so they count from then.
func FlappingTookOver(cover *events.Remark) time.Time {
	if cover == nil || cover.Cause != events.ByFlapping || cover.Step <= 1 {
		return time.Time{}
	}
	return cover.Time
}

// latest returns the last remark of a kind that isn't about the outage's end; nil if there is none.
func (o *Outage) latest(kind events.RemarkKind) (last *events.Remark) {
	for _, r := range o.Remarks {
		isLater := last == nil || r.Step > last.Step
		if r.Kind == kind && !r.Event.Ends() && isLater {
			last = r
		}
	}
	return last
}
