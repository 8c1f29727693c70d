package causes

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

const (
	// outageLife leaves the diagnosis of an outage to package retention.
	outageLife time.Duration = 0
	// partialLife is how long the diagnosis of a check that is down for too few nodes is kept. It is renewed while they fail.
	partialLife = time.Hour
	// After freeWrites of one diagnosis, the time between two doubles from a second up to longestGap. A fault may change with every run.
	freeWrites = 4
	longestGap = 10 * time.Minute
)

// revision is a diagnosis to store.
type revision struct {
	cause.Diagnosis
	life time.Duration
}

// take returns the files that may have news and may be written now. Each must be given to look.
func (b *Book) take(now time.Time) (due []*file) {
	for _, c := range b.crowds.Grown() {
		if f := b.files[c]; f != nil {
			b.enqueue(f)
		}
	}
	all := b.queue
	b.queue = nil
	for _, f := range all {
		if f.ended || !now.Before(f.due) {
			due = append(due, f)
		} else {
			f.queued = false
			b.enqueue(f)
		}
	}
	return due
}

// look reports whether a file has news, as far as this arbiter knows what is stored. Then the caller reads the record, and calls revise.
func (b *Book) look(f *file, now time.Time) (d cause.Diagnosis, news bool) {
	f.queued = false
	if f.ended {
		d, news = f.stored.Revise(cause.Finding{}, f.traces, now)
		news = d.KeepReply(f.reply) || news
		b.dropTraces(f)
		if last, restored := f.stored.Ended(now); restored {
			return last, true
		}
		return d, news
	}
	if f.failures == 0 { // This arbiter stands by or has just started, and knows only the event.
		return d, false
	}
	r, news := b.next(f, now)
	return r.Diagnosis, news || f.outage != nil && !f.read
}

// next returns what should be stored, and reports whether it differs from what is. It also keeps the file up to date: see conclude. If a round
// may be about to open an outage, it queues the file again.
func (b *Book) next(f *file, now time.Time) (r revision, changed bool) {
	unchanged := revision{Diagnosis: f.stored}
	standing, configured := round.StandingOf(b.state, f.Check, now)
	if !configured {
		return unchanged, false
	}
	partial := f.outage == nil
	if partial && f.failures < 2 {
		return unchanged, false // One failure is a glitch.
	}
	if partial && standing.Deciding() {
		b.enqueue(f) // The round may be about to open an outage.
		return unchanged, false
	}
	found := b.conclude(f, standing)
	r.Diagnosis, changed = f.stored.Revise(found, f.traces, now)
	changed = r.KeepReply(f.reply) || changed
	if !partial {
		r.life = outageLife
		return r, changed
	}
	// Without an outage the record expires. So while the check fails, one that says something is renewed after half of its life.
	r.life = max(partialLife, 3*standing.Definition().Interval.Duration())
	halfExpired := now.Sub(r.Time) > r.life/2
	stillFails := found.Symptom != ""
	saysSomething := r.Where != nil || r.Traces != nil
	needsRenewal := halfExpired && stillFails && saysSomething
	if needsRenewal || !f.read { // Until the record is read, nobody knows whether it differs.
		r.Time = moment.Later(r.Time, now)
		changed = true
	}
	return r, changed
}

// conclude applies the rules to what is known of a check now. Suppose this arbiter has started during an outage, and the stored diagnosis shows that
// the same failure began earlier. Then conclude moves f.since back to that time, so that the stored traces still count.
func (b *Book) conclude(f *file, standing round.Standing) cause.Finding {
	found := b.locate(f, standing.Evidence(f.since), f.outage)
	sameFailure := f.outage != nil && f.read && found.Symptom == f.stored.Symptom
	beganEarlier := !f.stored.Since.IsZero() && f.stored.Since.Before(f.since)
	if !sameFailure || !beganEarlier {
		return found
	}
	f.since = f.stored.Since
	return b.locate(f, standing.Evidence(f.since), f.outage)
}

// revise returns what to store in place of a record that was just read, and reports whether anything is to be stored.
func (b *Book) revise(f *file, stored cause.Diagnosis, exists bool, now time.Time) (revision, bool) {
	if f.ended || stored.Outage != f.stored.Outage && exists {
		return revision{}, false
	}
	earlier := f.outage == nil && exists && stored.Time.Before(f.since) // It is about an earlier failure, and must go.
	f.read = true
	if exists && !earlier {
		f.stored = stored
		for _, t := range stored.Traces {
			b.addTrace(f, t)
		}
	}
	r, changed := b.next(f, now)
	if changed = changed || earlier && r.life > 0; !changed {
		f.stored = r.Diagnosis
	}
	return r, changed
}

// wrote notes that a diagnosis is stored.
func (f *file) wrote(d cause.Diagnosis, now time.Time) {
	if d.Outage != f.stored.Outage {
		return // The outage was opened meanwhile.
	}
	f.stored = d
	f.writes++
	if f.writes >= freeWrites {
		f.due = now.Add(moment.Doubled(time.Second, f.writes-freeWrites, longestGap))
	}
}
