package quiet

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Standing is what decides who has to hear of an open outage now.
type Standing struct {
	Wakes bool      // people who are due are notified: nobody has acknowledged it, and nothing but flapping covers it
	Until time.Time // when that may change by itself; zero: it doesn't
	From  time.Time // since when people could be notified of it: its beginning, or the end of what suppressed it

	Resumed time.Time // see oncall.Resumed: the delays of those who haven't been notified count from then

	Word       *events.Remark // the latest reminder, or notification that the check is flapping; nil: there is none
	First      bool           // Word was the first notification of the outage
	Flapping   bool           // Word says that the check is flapping, and it still is
	Flapped    bool           // it began while the check was flapping, so it had no first notification of its own
	Suppressed bool           // its usual notice was suppressed, but somebody has got it all the same, or it has waited long enough

	Acknowledged *events.Remark // nil: it isn't
	ForGood      *events.Remark // the same, unless it ends by itself: incident managers can't take an acknowledgement back
}

// Standing returns the standing of an open outage.
func (b *Book) Standing(c events.Check, outage string, now time.Time) (st Standing) {
	x := b.checks[c][outage]
	if x == nil {
		return st
	}
	st.From = b.freeSince(c, x, now)
	st.Flapped = x.withheld.Cause == events.ByFlapping
	if x.acknowledged() {
		st.Acknowledged = x.acknowledge
		if x.acknowledge.Ends.IsZero() {
			st.ForGood = x.acknowledge
		}
	}
	if !b.concerns(c, x) {
		return st
	}
	if !x.undoing.Ends.IsZero() {
		st.Resumed = oncall.Resumed(b.catalog, slices.Collect(maps.Values(b.silences)), b.catalog.Hosts[c.Host].Windows, c, x.undoing)
	}
	if at := b.checkedBy(c); now.Before(at) && x.opened.Before(b.added[c]) {
		st.Until = at
		return st
	}
	back, _ := b.backSince(b.mayCover(c))
	cov, covered := b.cover(c, x, now, x.informed().IsZero() || back.After(x.opened)) // Behind a parent that has recovered, it may be up by now.
	st.Wakes, st.Until = !covered || cov.Cause == events.ByFlapping, cov.Until
	switch {
	case covered && cov.Cause == events.ByFlapping:
		st.Word, st.Flapping = b.flapping(c).flap, true
	case x.awaitsNotices():
		st.Suppressed = true
	case x.hasWaited() && x.reminder.Step == 1: // People got the usual notice.
	case x.reminder.ID != "":
		st.Word, st.First = x.reminder, x.reminder.Step == 1 && x.withheld.ID != ""
	default:
		st.Suppressed = x.withheld.ID != "" && !x.notified.IsZero()
	}
	return st
}

// freeSince returns since when nothing but flapping has covered an outage that was suppressed. The silences, parents and remarks say that,
// so all mailers agree, also after a restart.
func (b *Book) freeSince(c events.Check, x *outage, now time.Time) time.Time {
	from := x.opened
	if x.withheld.ID == "" || x.withheld.Cause == events.ByFlapping {
		return moment.Later(from, series.FlappingTookOver(x.withheld))
	}
	if x.reminder.Step > 0 {
		now = x.reminded
	}
	consider := func(end time.Time) {
		if !end.After(now) {
			from = moment.Later(from, end)
		}
	}
	if x.hasWaited() {
		consider(b.waitEnded(c, x))
	} else {
		consider(x.withheld.Until)
	}
	for _, s := range b.silences {
		if s.Until.After(from) && b.catalog.Silenced(&s, c, s.From) {
			consider(s.Until)
		}
	}
	if x.withheld.Cause == events.ByParent {
		consider(moment.Sooner(b.freedByParents(c, x, now), b.freedByFlappingParents(c, x, now)))
	}
	return from
}

// WasAcknowledged reports whether there is a remark that acknowledges an outage, even one that was undone. The remark for a
// removed check has the id of the first acknowledgement, so no mailer can store it then.
func (b *Book) WasAcknowledged(c events.Check, outage string) bool {
	x := b.checks[c][outage]
	return x != nil && x.acknowledge.ID != ""
}

// IsAcknowledged reports whether an outage is acknowledged now.
func (b *Book) IsAcknowledged(c events.Check, outage string) bool {
	x := b.checks[c][outage]
	return x != nil && x.acknowledged()
}

// Episode is a time in which a check flaps. It is one problem, however many outages it has. It ends when the check has been up for
// SteadyAfter, or with an outage that stays down (stays_down.go).
type Episode struct {
	Flapped []string       // the outages with which people were notified that it is flapping, in order
	Latest  string         // its latest outage so far
	Steady  *events.Remark // it has ended with this remark
	Last    string         // it ends with the end of this outage, which has lasted or whose check was removed; empty: there is none
	outages []string
}

// Episode returns the episode to which an outage belongs; ok is false if there is none.
func (b *Book) Episode(c events.Check, outage string) (e Episode, ok bool) {
	for _, e := range b.episodes(c) {
		if slices.Contains(e.outages, outage) {
			return e, true
		}
	}
	return e, false
}

// HasFlapped reports whether a remark says that a check is or was flapping.
func (b *Book) HasFlapped(c events.Check) bool {
	for _, x := range b.checks[c] {
		if x.flapping {
			return true
		}
	}
	return false
}

// episodes returns the episodes of a check, the oldest first. One begins with an outage with which people were notified that the check is
// flapping, and has all further outages until it ends.
func (b *Book) episodes(c events.Check) (all []Episode) {
	if !b.HasFlapped(c) {
		return nil
	}
	for _, x := range b.outagesInOrder(c) {
		continues := len(all) > 0 && !all[len(all)-1].endsBefore(x)
		if !continues {
			if x.flapped.IsZero() {
				continue // It is an ordinary outage.
			}
			all = append(all, Episode{})
		}
		all[len(all)-1].add(x)
	}
	return all
}

// outagesInOrder returns the outages of a check, the oldest first.
func (b *Book) outagesInOrder(c events.Check) []*outage {
	return slices.SortedFunc(maps.Values(b.checks[c]), func(x, y *outage) int {
		return cmp.Or(x.began().Compare(y.began()), cmp.Compare(x.id, y.id))
	})
}

// began returns when the outage began. If the book has only remarks about it, the time of one of them stands in.
func (x *outage) began() time.Time { return cmp.Or(x.opened, x.withheld.Time, x.flapped, x.reminded) }

// endsBefore reports whether the outage that follows those of the episode comes too late to belong to it.
func (e *Episode) endsBefore(x *outage) bool {
	hasLastOutage := e.Last != ""
	steadyBefore := e.Steady != nil && x.began().After(e.Steady.Time)
	return hasLastOutage || steadyBefore
}

// add adds the next outage, and notes whether it ends the episode.
func (e *Episode) add(x *outage) {
	e.outages = append(e.outages, x.id)
	e.Latest = x.id
	if !x.flapped.IsZero() {
		e.Flapped = append(e.Flapped, x.id)
	}
	if x.steady.ID != "" {
		e.Steady = x.steady
	}
	stayedDown := x.reminded.After(x.flapped) // While the check flaps, there is no ordinary reminder.
	if e.Steady == nil && (stayedDown || x.removed) {
		e.Last = x.id
	}
}
