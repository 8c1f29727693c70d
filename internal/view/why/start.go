package why

import (
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Delays count from the first notification. No log has that moment as the mailers saw it, so it is worked out from what they stored.

const (
	// firstAttempt is how long the mailers wait for the result of the first attempt before delays count all the same.
	firstAttempt = time.Minute
	// slowestServer is how long one attempt may take. If the first one ended even later, no mailer was running before.
	slowestServer = 15 * time.Minute
)

// start returns from when on delays count. known is false while it is open when a parent's outage ends.
func (m *incident) start() (at time.Time, known bool) {
	if cover := m.flapCover(); cover != nil { // Then there is no first notification to wait for.
		return moment.Later(m.began, series.FlappingTookOver(cover)), true
	}
	at, known = m.free()
	all := m.sendings("")
	if len(all) == 0 {
		return at, known
	}
	first, settings := all[0], m.recipients()
	if !known {
		people, _ := oncall.DueNow(m.Catalog, settings, at, first.Time)
		if i := slices.IndexFunc(people, func(p oncall.Person) bool { return events.SameRecipient(p.Address, first.Recipient) }); i >= 0 {
			return first.Time.Add(-people[i].Delay - people[i].Wait), true
		}
		return first.Time, true
	}
	atOnce, _ := oncall.DueNow(m.Catalog, settings, at, at)
	switch took := first.Time.Sub(at); {
	case len(atOnce) == 0, first.Attempts > 1: // The first attempt failed at once, as far as anybody knows.
		return at, true
	case took > firstAttempt && took < slowestServer:
		return at.Add(firstAttempt), true
	}
	return first.Time, true
}

// resumed returns when the escalation went on after "Remind me"; zero: it hasn't.
func (m *incident) resumed() time.Time {
	return oncall.Resumed(m.Catalog, m.Silences, m.Windows, m.Check, oncall.Undoing(m.outage(), m.Remarks))
}

// free returns from when on somebody could have been notified.
func (m *incident) free() (at time.Time, known bool) {
	at, known = oncall.Uncovered(m.Catalog, m.Silences, m.Windows, m.Check, m.began), true
	for _, r := range m.Remarks {
		switch {
		case r.Outage != m.outage():
		case r.Cause == events.ByFor && r.Event == events.Opened:
			at, known = oncall.Uncovered(m.Catalog, m.Silences, m.Windows, m.Check, r.Until), true
		case r.Kind == events.Suppressed && r.Event == events.Opened:
			known = (r.Cause == events.BySilence || r.Cause == events.ByMaintenance) && at.After(m.began)
		case r.Kind == events.Reminded && !known:
			return r.Time, true
		case r.Kind == events.Reminded:
			return moment.Earlier(at, r.Time), true // `for` may have been shortened.
		}
	}
	return at, known
}

// isAbout reports whether a delivery is that of a remark of this kind.
func isAbout(d *events.Delivery, k events.RemarkKind) bool {
	return strings.HasPrefix(d.Remark, d.Outage+"-"+string(k)+"-")
}
