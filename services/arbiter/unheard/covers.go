package unheard

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// parentsLag is how much later than its own next run a check may be found down, and still have failed with its parents.
const parentsLag = time.Minute

// covers says what suppresses outages at one moment. It looks at silences, maintenance and parents itself. For other causes it believes
// the mailers, but only up to the end that they have stored. So no fault of a mailer can suppress an outage for ever.
type covers struct {
	*Witness
	now    time.Time
	all    []events.Silence
	active []events.Silence
}

func (w *Witness) coversAt(now time.Time) *covers {
	all := slices.Collect(maps.Values(w.silences))
	inactive := func(s events.Silence) bool { return now.Before(s.From) || !now.Before(s.Until) }
	return &covers{Witness: w, now: now, all: all, active: slices.DeleteFunc(slices.Clone(all), inactive)}
}

// isPlanned reports whether a silence or maintenance covers an outage.
func (v *covers) isPlanned(c *outageCase) bool {
	if slices.ContainsFunc(v.active, func(silence events.Silence) bool { return c.catalog.Silenced(&silence, c.Check, v.now) }) {
		return true
	}
	_, _, planned := v.catalog.Maintenance(c.Host, v.now)
	return planned
}

// waits reports whether a mailer has suppressed an outage for a cause such as `for`, whose end hasn't come.
func (v *covers) waits(c *outageCase, s *story) bool {
	r := s.suppression
	if r == nil || isChecked(r.Cause) || r.Cause == events.ByFlapping {
		return false
	}
	return v.now.Before(c.endOf(r))
}

// isBehindParents reports whether parents cover an outage.
func (v *covers) isBehindParents(c *outageCase, s *story) bool {
	parents, behind := v.parentsOf(c)
	if !behind || parents.back.IsZero() {
		return behind
	}
	wait := cover.WaitAfterRecovery(&c.catalog, c.Check)
	if c.alert == nil {
		wait = max(wait, c.nextRun(parents.runFrom))
	}
	return c.waitedFor(parents, s) && v.now.Before(parents.runFrom.Add(wait))
}

// endOf returns when a suppression ends by itself. Whatever a mailer has stored, no outage waits longer than the `for` in its file.
func (c *outageCase) endOf(suppression *events.Remark) time.Time {
	if suppression.Cause != events.ByFor {
		return suppression.Until
	}
	def, _ := c.catalog.Definition(c.Check)
	return moment.Earlier(suppression.Until, c.opened.Add(def.For.Duration()))
}

// parentsOutage is the latest time in which all parents of a check were down.
type parentsOutage struct {
	down time.Time // when the last of them failed
	back time.Time // when the first of them recovered; zero: none has

	runFrom time.Time // back, or earlier if nobody has heard of that outage: the check's last run and its delays count from then
}

// waitedFor reports whether an outage's first notification has waited for parents that have recovered. Then the check runs once more before
// anybody is notified.
func (c *outageCase) waitedFor(parents parentsOutage, s *story) bool {
	if s.hasFailure() {
		return false
	}
	if s.isSuppressedBy(events.ByParent) {
		return true
	}
	failedTogether := c.opened.Before(parents.back) && !parents.down.After(c.opened.Add(parentsLag))
	return failedTogether && !c.wasDue
}

// isChecked reports whether covers knows for itself when a cause has ended. A silence may be removed before its stored end.
func isChecked(cause events.Cause) bool {
	return cause == events.BySilence || cause == events.ByMaintenance || cause == events.ByParent
}

// parentsOf returns the outage of a check's parents, and whether it may have kept the check's own outage from being notified.
func (v *covers) parentsOf(c *outageCase) (p parentsOutage, behind bool) {
	parents := cover.Parents(&v.catalog, c.Host, v.checksOfHost)
	if len(parents) == 0 || cover.AudienceOf(&c.catalog, c.Check, parents).SparesNobody() {
		return p, false
	}
	for _, parent := range parents {
		last := v.last[parent]
		if last == nil {
			return p, false
		}
		v.noteRecovery(c, parent, last)
		p.down = moment.Later(p.down, last.opened)
		p.back = moment.Sooner(p.back, last.closed)
	}
	p.runFrom = moment.Earlier(p.back, c.excusedUntil())
	wasUpWithoutThem := p.back.IsZero() && c.opened.After(p.down.Add(c.nextRun(p.down)+parentsLag))
	return p, !wasUpWithoutThem && !v.hostHasAnswered(c, p)
}

// nextRun returns how long it takes from a moment until the check has surely run once more.
func (c *outageCase) nextRun(from time.Time) time.Duration {
	def, _ := c.catalog.Definition(c.Check)
	return def.Interval.Duration() + def.Timeout.Duration() + cover.NextTurn(def.Run, from)
}

func (w *Witness) checksOfHost(host string) []events.Check {
	if w.checksOf == nil {
		w.checksOf = map[string][]events.Check{}
		for check := range w.catalog.Checks {
			w.checksOf[check.Host] = append(w.checksOf[check.Host], check)
		}
	}
	return w.checksOf[host]
}

// start returns from when on the delays of an outage's recipients count: from its beginning, from the end of what suppressed its first
// notification, or from the end of a "Remind me". The earlier outages of a series bring that forward.
func (v *covers) start(c *outageCase, s *story) time.Time {
	start := moment.Later(c.opened, series.FlappingTookOver(s.suppression))
	if s.suppression != nil && !s.isSuppressedBy(events.ByFlapping) {
		start = moment.Later(start, v.freeSince(c, s.suppression))
	}
	start = start.Add(-c.headStart)
	lapsed := cmp.Or(events.AcknowledgedBy(c.id, s.answers), oncall.Undoing(c.id, s.answers))
	return moment.Later(start, oncall.Resumed(c.catalog, v.all, v.catalog.Hosts[c.Host].Windows, c.Check, lapsed))
}

// freeSince returns the last moment at which something has stopped suppressing an outage.
func (v *covers) freeSince(c *outageCase, suppression *events.Remark) (since time.Time) {
	ends := []time.Time{c.endOf(suppression), c.hostAnswered}
	for i := range v.all {
		if s := &v.all[i]; c.catalog.Silenced(s, c.Check, s.From) {
			ends = append(ends, s.Until)
		}
	}
	if parents, behind := v.parentsOf(c); behind && suppression.Cause == events.ByParent {
		ends = append(ends, parents.runFrom.Add(cover.WaitAfterRecovery(&c.catalog, c.Check)))
	}
	for _, end := range ends {
		if !end.After(v.now) {
			since = moment.Later(since, end)
		}
	}
	return since
}
