package digest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// Pause is the time between two bulletins for somebody who wants warnings at once.
	Pause = 15 * time.Minute
	// tooLate is how long after its record a bulletin is still queued, if the mailer that recorded it has died.
	tooLate = 12 * time.Hour
	// clocksDiffer is how far ahead another mailer's clock may be, and its record still counts.
	clocksDiffer = time.Hour
	// rarely is how many times View.Again passes between two looks at something that may not change for days.
	rarely = 4
	// joinedPrefix begins the key of a bulletin about all that is new. The record's Until follows, in milliseconds.
	joinedPrefix = "warnings-"
)

// View is what a mailer knows at a moment, for one recipient.
type View struct {
	Findings []Finding
	Short    []Finding // outages that were too short
	Mode     events.WarningMode
	Hours    []events.Window // in which WarningsNow means at once; empty: always
	Zone     *time.Location  // in which the digest comes in the morning
	TextZone *time.Location  // of the times in a message; nil: Zone
	Collect  time.Duration   // for how long news are collected, so that those with one cause are one message
	Again    time.Duration   // how soon to look again at something that changes without notice
	Now      time.Time

	// Latest returns the text of a warning among the latest results of each check, or an empty one if they have no warning. A check without
	// results is missing. It is only called if the answer matters, because reading the results takes long.
	Latest func() map[events.Check]string
	// Failing likewise returns the latest output of each check whose outage is among the findings.
	Failing func() map[events.Check]string
}

func (v *View) textZone() *time.Location { return cmp.Or(v.TextZone, v.Zone) }

// calm reports whether the nodes no longer report a warning. Its finding ends only half an hour later.
func (v *View) calm(f *Finding) bool {
	if f.Kind != events.FindingWarning {
		return false
	}
	text, known := v.Latest()[f.Check]
	return known && text == ""
}

// suppressed reports whether a finding has to wait, and when to look again. One that waited before must still hold.
func (v *View) suppressed(f *Finding, waited bool) (is bool, again time.Time) {
	switch {
	case !f.Ended.IsZero(): // It may come back.
		return waited || !f.CoveredUntil.IsZero(), time.Time{}
	case !f.CoveredUntil.IsZero():
		return true, moment.Sooner(f.CoveredUntil, v.Now.Add(rarely*v.Again))
	case waited && v.calm(f):
		return true, v.Now.Add(rarely * v.Again)
	}
	return false, time.Time{}
}

// Next returns the record that follows the stored one if a bulletin is due, and otherwise the stored one. next is when to ask again; zero:
// after a change.
func (v *View) Next(stored events.Digest) (d events.Digest, due bool, next time.Time) {
	last := v.notAhead(stored)
	unsent := v.unsentAfter(last)
	newsUntil, maySend, again := v.period(last, unsent.fresh)
	next = moment.Sooner(unsent.lookAgain, again)
	hasFresh := slices.ContainsFunc(unsent.fresh, func(f *Finding) bool { return f.notedBy(newsUntil) })
	hasNews := hasFresh || len(unsent.late) > 0 || v.keepsRestarting(last.Until, newsUntil)
	if !maySend || !hasNews {
		return stored, false, next
	}
	d = events.Digest{From: last.Until, Written: v.Now, Late: unsent.late}
	d.Until = moment.Later(newsUntil, last.Until.Add(time.Millisecond)) // It names the bulletin, so it must differ from the last one.
	for _, f := range unsent.suppressed {
		// If the record has no room for a suppressed finding, that one is sent: too much, but never too little.
		if f.notedBy(d.Until) && len(d.Suppressed) < events.MaxSuppressed {
			d.Suppressed = append(d.Suppressed, f.ID())
		}
	}
	return d, true, next
}

// backlog has the findings that the recipient wants, and that no bulletin has had yet.
type backlog struct {
	fresh      []*Finding // noted after the period of the last bulletin, and free to be sent
	late       []string   // the ids of those that an earlier bulletin left out because they were suppressed, and that are free now
	suppressed []*Finding // those that have to wait
	lookAgain  time.Time  // when one of those may become free; zero: only after a change
}

// unsentAfter sorts the findings that the bulletins up to the last one have not had.
func (v *View) unsentAfter(last events.Digest) (unsent backlog) {
	leftOut := set(last.Suppressed)
	for i := range v.Findings {
		f := &v.Findings[i]
		wasLeftOut := len(leftOut) > 0 && leftOut[f.ID()] // Mostly none was, and then no id has to be made.
		isOld := f.notedBy(last.Until)
		dealtWith := isOld && !wasLeftOut
		if f.Unwanted || dealtWith {
			continue
		}
		mustWait, again := v.suppressed(f, wasLeftOut || f.BeganCovered)
		unsent.lookAgain = moment.Sooner(unsent.lookAgain, again)
		switch {
		case mustWait:
			unsent.suppressed = append(unsent.suppressed, f)
		case isOld:
			unsent.late = append(unsent.late, f.ID())
		case matters(f.Finding):
			unsent.fresh = append(unsent.fresh, f)
		}
	}
	return unsent
}

// notedBy reports whether the finding was noted at a given time or before.
func (f *Finding) notedBy(at time.Time) bool { return !f.Noted.After(at) }

// notAhead returns a record without the times of a clock that was far ahead. Otherwise nothing would be news until that day has come.
// What the last bulletin had may be sent once more.
func (v *View) notAhead(d events.Digest) events.Digest {
	limit := v.Now.Add(clocksDiffer)
	if d.Written.After(limit) {
		d.Written = time.Time{}
	}
	if d.Until.After(limit) {
		d.Until = d.From
	}
	if d.Until.After(limit) {
		d.Until = time.Time{}
	}
	return d
}

// period returns up to when a bulletin would have what is new, whether one may be sent now at all, and when that changes.
func (v *View) period(last events.Digest, fresh []*Finding) (until time.Time, open bool, next time.Time) {
	if v.Mode != events.WarningsNow {
		until, next = Moment(v.Now.Add(-v.Collect), Hour, v.Zone)
		return until, !until.IsZero(), next.Add(v.Collect)
	}
	if begin := v.hoursBegin(); begin.After(v.Now) {
		return until, false, begin
	}
	for _, f := range fresh {
		if due := moment.Later(f.Noted.Add(v.Collect), written(last).Add(Pause)); due.After(v.Now) {
			next = moment.Sooner(next, due)
		} else {
			until = moment.Later(until, f.Noted)
		}
	}
	return until, true, next
}

// hoursBegin returns from when on the recipient takes warnings. That isn't after now during its hours, or if they are over for good.
func (v *View) hoursBegin() (first time.Time) {
	for i := range v.Hours {
		first = moment.Sooner(first, v.Hours[i].Next(v.Now))
	}
	return first
}

// Bulletin returns the bulletin that a record stands for; ok is false if there is nothing to send any more.
func (v *View) Bulletin(d events.Digest) (b events.Bulletin, ok bool) {
	if d.Until.IsZero() || v.Now.Sub(written(d)).Abs() > tooLate {
		return b, false
	}
	var all, forgotten []Finding
	suppressed, late := set(d.Suppressed), set(d.Late)
	for _, f := range v.Findings {
		id := f.ID()
		if late[id] && !f.Noted.After(d.Until) {
			f.Noted = d.Until
		}
		isWanted := !f.Unwanted && !suppressed[id] && !f.isOutageNow()
		isNew := IsNew(f.Finding, d.From, d.Until)
		switch {
		case !isWanted:
		case f.Kind == kindAcknowledged:
			if isNew {
				forgotten = append(forgotten, f)
			}
		case isNew, f.CoveredUntil.IsZero():
			all = append(all, v.withText(f))
		}
	}
	b = events.Bulletin{Key: fmt.Sprint(joinedPrefix, d.Until.UnixMilli()), Kind: v.kind(), Time: written(d)}
	b.Title, b.Text = Write(all, d.From, d.Until, v.textZone(), v.Mode == events.WarningsNow)
	b.Title, b.Text = withShort(b.Title, b.Text, v.shortIn(d.From, d.Until), v.textZone())
	b.Title, b.Text = v.withForgotten(b.Title, b.Text, forgotten)
	return b, b.Title != ""
}

// isOutageNow reports whether a partial outage has become the check's open outage. Then "down for one node only" would be untrue.
func (f *Finding) isOutageNow() bool {
	const skew = time.Minute // between the clocks of the nodes that ended the one and opened the other
	endedBefore := !f.Ended.IsZero() && f.Ended.Add(skew).Before(f.DownSince)
	return f.Kind == events.FindingPartial && f.Down && !endedBefore
}

func (v *View) kind() events.BulletinKind {
	if v.Mode == events.WarningsNow {
		return events.BulletinWarning
	}
	return events.BulletinDigest
}

// withText adds what a node reports now. The stored text may be from weeks ago.
func (v *View) withText(f Finding) Finding {
	if f.Kind == events.FindingWarning {
		f.Now = v.Latest()[f.Check]
	}
	return f
}

// written returns when the bulletin of a record was decided. After a silence, that is long after its news were noted.
func written(d events.Digest) time.Time { return moment.Later(d.Until, d.Written) }

func set(ids []string) map[string]bool {
	all := make(map[string]bool, len(ids))
	for _, id := range ids {
		all[id] = true
	}
	return all
}
