package series

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Plans has the silences and maintenance windows that may cover a check. If one begins during an outage, no remark says so.
type Plans struct {
	Catalog  events.Catalog
	Silences []events.Silence
	Windows  []events.Window
	Check    events.Check
}

// between returns the times in which the check was covered, in order.
func (p *Plans) between(from, until time.Time) (all []span) {
	for at := from; !at.IsZero() && at.Before(until); {
		end := oncall.Uncovered(p.Catalog, p.Silences, p.Windows, p.Check, at)
		if end.After(at) {
			all = append(all, span{at, end})
		}
		at = p.nextAfter(end)
	}
	return all
}

// nextAfter returns when the next silence or window begins; zero: none does.
func (p *Plans) nextAfter(at time.Time) (next time.Time) {
	for i := range p.Silences {
		if s := &p.Silences[i]; s.From.After(at) && p.Catalog.Silenced(s, p.Check, s.From) {
			next = moment.Sooner(next, s.From)
		}
	}
	for i := range p.Windows {
		if begins := p.Windows[i].Next(at); begins.After(at) {
			next = moment.Sooner(next, begins)
		}
	}
	return next
}

type span struct{ from, until time.Time }

func (s span) length() time.Duration { return max(s.until.Sub(s.from), 0) }

// overlap returns how much of the span lies in others, which don't overlap each other.
func (s span) overlap(others []span) (sum time.Duration) {
	for _, o := range others {
		sum += span{moment.Later(s.from, o.from), moment.Earlier(s.until, o.until)}.length()
	}
	return sum
}
