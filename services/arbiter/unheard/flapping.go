package unheard

import (
	"maps"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// People are notified once that a check is flapping, and its next outages are suppressed. That notification is about an earlier outage, and
// may have reached nobody. Then the next outages don't wait on purpose.

// flapNews is what became of the notifications with which the latest flapping of a check began, and of their reminders.
type flapNews struct {
	story
	ended time.Time // when the flapping before it ended
}

func (w *Witness) flapNewsOf(check events.Check) *flapNews {
	if w.flapping[check] == nil {
		w.flapping[check] = &flapNews{verdicts: map[string]verdict{}}
	}
	return w.flapping[check]
}

// saysFlapping reports whether a delivery is about a notification that its check is flapping, and may prove that somebody knows that. A
// stand-in gets that notification during a later outage. A call whose outage has ended while it rang may have gone to a mailbox.
func saysFlapping(d *events.Delivery) bool {
	return strings.Contains(d.Remark, "-"+string(events.Flapping)+"-") && delivery.CodeOf(d) != delivery.CodeUnproven
}

// endFlapping records that a check no longer flaps: it is steady, or people are reminded of an outage that lasts.
func (w *Witness) endFlapping(r *events.Remark) {
	if news := w.flapping[r.Check]; news != nil && r.Time.After(news.ended) {
		news.ended = r.Time
	}
}

// latestFlapNews returns what became of the notifications that a check is flapping now.
func (w *Witness) latestFlapNews(o *outage) *story {
	news := w.flapping[o.Check]
	if news == nil {
		return &story{}
	}
	maps.DeleteFunc(news.verdicts, func(_ string, v verdict) bool { return v.at.Before(news.ended) || w.isOutdated(v, o) })
	return &news.story
}

// isOutdated reports whether a verdict is about an earlier series, and says nothing about that of an outage. What has arrived counts until
// mailers owe the news again. An incident stays open.
func (w *Witness) isOutdated(v verdict, o *outage) bool {
	knowsBeginning := !o.began.Before(w.settled)
	isEarlier := o.began.Sub(v.at) > series.PauseLimit/2 // The clocks may differ.
	stillCounts := v.accepted && (o.headStart < Patience || trait.OfRecipient(v.to).Incidents)
	return knowsBeginning && isEarlier && !stillCounts
}

// isKnownFlapping reports whether flapping suppresses an outage, and somebody has heard that the check is flapping.
func (w *Witness) isKnownFlapping(c *outageCase, s *story, now time.Time) bool {
	flaps := s.isSuppressedBy(events.ByFlapping) && now.Before(s.suppression.Until)
	return flaps && !c.heardAt(w.latestFlapNews(c.outage), now).IsZero()
}
