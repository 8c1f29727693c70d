package round

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Correct sets how the times of events follow from now. Rounds only measure durations, so they keep the machine's clock.
func Correct(s *State, c moment.Correction) { s.clock = c }

// date gives a proposal the true time of its decision. That may become known only after the first attempt. An event of which people may
// have been notified keeps its time.
func (s *State) date(p *proposal) {
	if p.undated == nil || p.published > 0 {
		return
	}
	o := *p.undated
	o.Time, o.Votes = s.clock.Of(o.Time), slices.Clone(o.Votes)
	for i := range o.Votes {
		o.Votes[i].Time = s.clock.Of(o.Votes[i].Time)
	}
	if o.Event == events.Opened {
		o.Opened = o.Time
	}
	if o.Time.Round(0).Before(o.Opened) { // Another arbiter's clock was ahead, or ours was set back.
		o.Time = o.Opened
	}
	if p.outage == nil || o.Time.Round(0).Sub(p.outage.Time).Abs() > moment.Slack {
		p.outage = &o
	}
}
