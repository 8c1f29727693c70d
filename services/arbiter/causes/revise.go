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
		b.dropTraces(f)
		return d, news
	}
	if f.failures == 0 { // This arbiter stands by or has just started, and knows only the event.
		return d, false
	}
	r, news := b.next(f, now)
	return r.Diagnosis, news || f.outage != nil && !f.read
}

// next returns what should be stored, and reports whether it differs from what is.
func (b *Book) next(f *file, now time.Time) (r revision, changed bool) {
	r.Diagnosis = f.stored
	t, configured := round.StandingOf(b.state, f.Check, now)
	// One failure is a glitch, and during a round the check may be about to get its outage.
	if !configured || f.outage == nil && (f.failures < 2 || t.Deciding()) {
		if configured && f.failures >= 2 {
			b.enqueue(f)
		}
		return r, false
	}
	found := b.locate(f, t.Evidence(f.since), f.outage)
	if f.read && found.Symptom == f.stored.Symptom && !f.stored.Since.IsZero() && f.stored.Since.Before(f.since) && f.outage != nil {
		f.since = f.stored.Since // This arbiter has started since then, and the stored traces still count.
		found = b.locate(f, t.Evidence(f.since), f.outage)
	}
	r.Diagnosis, changed = f.stored.Revise(found, f.traces, now)
	r.life = outageLife
	if f.outage == nil {
		r.life = max(partialLife, 3*t.Definition().Interval.Duration())
		if old := now.Sub(r.Time) > r.life/2; old && found.Symptom != "" && (r.Where != nil || r.Traces != nil) || !f.read {
			r.Time, changed = moment.Later(r.Time, now), true
		}
	}
	return r, changed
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
		f.due = now.Add(min(time.Second<<min(f.writes-freeWrites, 16), longestGap))
	}
}
