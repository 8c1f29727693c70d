package mailer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	sources "github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/digest"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// Recipients are notified of warnings and partial outages in bulletins: once a day, or soon. A record for each recipient says up to when
// that was done (events.Digest). It is written first, by compare-and-swap: so all mailers write the same bulletin. If the mailer that wrote
// it dies, another one queues the bulletin. Package digest decides what is due.

// warned knows which warnings last. It is safe for concurrent use.
type warned struct {
	mu       sync.Mutex
	all      map[string]events.Finding // by events.FindingName
	complete chan struct{}             // closed when it has those from before the start

	// Only the sources of bulletins use these, so they need no lock.
	queued  map[string]time.Time // by recipient in lower case: Until of the last record whose bulletin is queued
	log     digest.Log
	logRead time.Time
	short   shortOutages
	opened  map[string]*events.Outage // by id: the events that opened the acknowledged outages
	onCall  digest.OnCall             // who has been notified of those
}

func (w *warned) put(f events.Finding) {
	if f.Kind == events.FindingPartial {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.all == nil {
		w.all = map[string]events.Finding{}
	}
	name := events.FindingName(f.Kind, f.Check)
	delete(w.all, name)
	if f.Ended.IsZero() {
		w.all[name] = f
	}
}

// get returns the warning of a check. If it has two, repeated failures say more about an outage.
func (w *warned) get(c events.Check) (events.Finding, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f, ok := w.all[events.FindingName(events.FindingFlaky, c)]
	if !ok {
		f, ok = w.all[events.FindingName(events.FindingWarning, c)]
	}
	return f, ok
}

// followWarnings knows all warnings until ctx ends, and wakes the sources of bulletins when there is a new one.
func (m *Mailer) followWarnings(ctx context.Context) error {
	stop, err := m.bus.FollowFindings(func(f events.Finding) {
		m.warned.put(f)
		m.wakeBulletins()
	})
	if err != nil {
		return err
	}
	defer stop()
	for ctx.Err() == nil {
		all, err := m.bus.Findings(ctx)
		for _, f := range all {
			m.warned.put(f.Finding)
		}
		if err == nil {
			close(m.warned.complete)
			break
		}
		sleep.For(ctx, m.timing.bulletin)
	}
	<-ctx.Done()
	return nil
}

func (m *Mailer) wakeBulletins() {
	select {
	case m.configured <- struct{}{}:
	default:
	}
}

// coveredUntil reports whether a silence or maintenance covers a check at a moment, and until when. The moment may be in the past.
func (m *Mailer) coveredUntil(check events.Check, alert *events.Alert, now time.Time) (until time.Time, covered bool) {
	m.ask(func(s *outbox.State, _ time.Time) { until, covered = s.Covered(check, alert, now) })
	return until, covered
}

// hasOutage reports whether a check has an open outage.
func (m *Mailer) hasOutage(check events.Check) (down bool) {
	m.ask(func(s *outbox.State, _ time.Time) { down = s.Down(check) })
	return down
}

// knowsCovers reports whether the silences and outages from before the start have been read.
func (m *Mailer) knowsCovers() (knows bool) {
	m.ask(func(s *outbox.State, _ time.Time) { knows = s.CaughtUp() })
	return knows
}

// notifyOfWarnings queues the bulletins about warnings that are due. It is a bulletinSource.
func (m *Mailer) notifyOfWarnings(ctx context.Context, now time.Time, c events.Catalog) (next time.Time, err error) {
	recipients := slices.DeleteFunc(slices.Clone(c.Recipients), func(r events.Recipient) bool {
		return oncall.WarningMode(r) == events.WarningsOff && !oncall.ManagesIncidents(r.Address) // It may still have incidents.
	})
	if len(recipients) == 0 {
		return time.Time{}, nil
	}
	if !m.knowsCovers() {
		return now, nil
	}
	all, err := m.readWarnings(ctx, now)
	if err != nil {
		return time.Time{}, err
	}
	short, err := m.readShortOutages(ctx, now, &c)
	if err != nil {
		return time.Time{}, err
	}
	forgotten, err := m.readForgotten(ctx, now, &c)
	if err != nil {
		return time.Time{}, err
	}
	own, err := m.ownWarnings(ctx, now, &c)
	if err != nil {
		return time.Time{}, err
	}
	conflicts, next, err := m.lastingConflicts(ctx, now, c)
	if err != nil {
		return time.Time{}, err
	}
	own = append(own, conflicts...)
	next = moment.Sooner(next, now.Add(ownWarningsEvery))
	warningPile := digest.NewPile(c, all, oncall.TakesWarnings)
	shortPile := digest.NewPile(c, short, oncall.TakesDigest)
	forgottenPile := digest.NewPile(c, forgotten, oncall.ReadsWarnings)
	failing := m.latestFailures(ctx)
	if m.awaitsReasons(forgotten, failing, now) {
		return now.Add(reasonsAgain), nil
	}
	latest := sync.OnceValue(func() map[events.Check]string { return m.latestWarnings(ctx, all) })
	var errs []error
	for _, r := range recipients {
		v := digest.View{
			Mode: oncall.WarningMode(r), Hours: r.WarningHours, Zone: time.UTC, Collect: m.timing.warning, Again: m.timing.bulletin, Now: now,
			Latest: latest, Failing: failing, TextZone: oncall.Zone(c, r.Address),
		}
		if zone, err := events.Location(r.Zone); err == nil {
			v.Zone = zone
		}
		v.Findings = warningPile.For(r)
		v.Short = shortPile.For(r)
		if oncall.ReadsWarnings(r) { // An incident manager still has the outage's own incident.
			v.Findings = append(v.Findings, forgottenPile.For(r)...)
		}
		notify := m.notifyPerson
		if oncall.ManagesIncidents(r.Address) {
			notify = m.notifyManager
		} else if r.Operator {
			v.Findings = append(v.Findings, own...)
		}
		again, err := notify(ctx, r.Address, &v)
		if errors.Is(err, bus.ErrConflict) { // Another mailer was first. It may die before it has queued anything.
			again, err = now, nil
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", r.Address, err))
		}
		next = moment.Sooner(next, again)
	}
	return next, errors.Join(errs...)
}

// ownWarningsEvery is how often a mailer looks for warnings about dmonitor itself, and for forgotten outages. Neither is urgent.
const ownWarningsEvery = time.Hour

// ownWarnings returns the warnings about dmonitor itself, which only operators get.
func (m *Mailer) ownWarnings(ctx context.Context, now time.Time, c *events.Catalog) (all []digest.Finding, err error) {
	record, _, err := store.Expiry(m.bus).Get(ctx)
	for _, w := range record.Warnings(expiry.Present{Now: now, Catalog: c, Keys: m.ring().IDs()}) {
		f := digest.Own(w.Key, w.Text, w.Remedy, w.Since, w.Noted)
		f.Left = w.Left
		all = append(all, f)
	}
	for _, l := range sources.Leavers(*c) {
		all = append(all, digest.Own("leaver "+l.File, l.File+": "+l.Message, l.Remedy, l.Removed, l.Removed))
	}
	for _, p := range c.Pages {
		if p.Mail == nil {
			continue
		}
		mailing, _, err := store.NewSubscribers(m.bus, m.ring).Mailing(p.Name).Get(ctx)
		if err != nil {
			return nil, err
		}
		all = append(all, digest.PageAccount(p.Name, mailing.Failure, now)...)
	}
	return all, err
}

// lastingConflicts returns the warnings about conflicts between sources, and when the next one begins.
func (m *Mailer) lastingConflicts(ctx context.Context, now time.Time, c events.Catalog) (all []digest.Finding, next time.Time, err error) {
	var conflicts digest.Conflicts
	// If another mailer was first, its times count.
	err = store.Conflicts(m.bus).Update(ctx, func(known map[string]time.Time) (map[string]time.Time, bool, error) {
		conflicts = digest.ConflictsIn(c, known, now)
		return conflicts.Since, !maps.EqualFunc(conflicts.Since, known, time.Time.Equal), nil
	})
	if err != nil && !store.MayBeStored(err) {
		return nil, next, err
	}
	all, next = conflicts.Lasting(now)
	return all, next, err
}

// readWarnings returns all findings, with what suppresses them.
func (m *Mailer) readWarnings(ctx context.Context, now time.Time) (all []digest.Finding, err error) {
	stored, err := m.bus.Findings(ctx)
	for _, s := range stored {
		f := digest.Finding{Finding: s.Finding, Down: m.hasOutage(s.Check)}
		if f.Down {
			m.ask(func(state *outbox.State, _ time.Time) { f.DownSince = state.DownSince(s.Check) })
		}
		if until, covered := m.coveredUntil(f.Check, f.Alert, now); covered {
			f.CoveredUntil = until
		}
		_, f.BeganCovered = m.coveredUntil(f.Check, f.Alert, f.Noted)
		all = append(all, f)
	}
	return all, err
}

// notifyPerson queues the bulletin for somebody who reads it, if one is due, and returns when to ask again.
func (m *Mailer) notifyPerson(ctx context.Context, to string, v *digest.View) (next time.Time, err error) {
	last, seq, err := m.bus.LastDigest(ctx, to)
	if err != nil {
		return next, err
	}
	if err := m.putWarnings(last, v); err != nil { // The next record replaces this one.
		return next, err
	}
	d, due, next := v.Next(last)
	if !due {
		return next, nil
	}
	d.Recipient = to
	if _, err := m.bus.PutDigest(ctx, d, seq); err != nil {
		return next, err
	}
	return next, m.putWarnings(d, v)
}

// putWarnings queues the bulletin that a record stands for, unless that was done.
func (m *Mailer) putWarnings(d events.Digest, v *digest.View) error {
	to := strings.ToLower(d.Recipient)
	if m.warned.queued[to].Equal(d.Until) {
		return nil
	}
	if b, ok := v.Bulletin(d); ok {
		if err := m.putBulletin(b, d.Recipient); err != nil {
			return err
		}
	}
	if m.warned.queued == nil {
		m.warned.queued = map[string]time.Time{}
	}
	m.warned.queued[to] = d.Until
	return nil
}

// notifyManager opens and ends the incidents of an incident manager, and returns when to ask again.
func (m *Mailer) notifyManager(ctx context.Context, to string, v *digest.View) (next time.Time, err error) {
	if err := m.readIncidents(ctx, v.Now); err != nil {
		return next, err
	}
	last, seq, err := m.bus.LastDigest(ctx, to)
	if err != nil {
		return next, err
	}
	fates := map[string]digest.Fate{}
	for _, key := range digest.Awaited(last) {
		f, err := m.bus.FindNotice(ctx, events.BulletinNoticeID(key, to))
		if err != nil {
			return next, err
		}
		fates[key] = digest.FateOf(f.Delivered, f.Waits > 0 || f.Queued > 0)
	}
	p := v.Incidents(last, m.warned.log.Of(to), fates)
	if p.Changed {
		p.Record.Recipient = to
		if _, err := m.bus.PutDigest(ctx, p.Record, seq); err != nil {
			return next, err
		}
	}
	for _, b := range p.Bulletins {
		if err := m.putBulletin(b, to); err != nil {
			return next, err
		}
	}
	return p.Next, nil
}

// readIncidents reads which bulletins about warnings incident managers have got since the last time; the first time, all of them.
func (m *Mailer) readIncidents(ctx context.Context, now time.Time) error {
	w := &m.warned
	if w.logRead.Equal(now) {
		return nil
	}
	since := w.logRead
	if !since.IsZero() {
		since = since.Add(-time.Minute) // Clocks differ, and a copy of the log may lag.
	}
	err := m.bus.Deliveries(ctx, since, func(d events.Delivery) error {
		if d.Bulletin != "" && oncall.ManagesIncidents(d.Recipient) {
			w.log.Add(d)
		}
		return nil
	})
	if err == nil {
		w.logRead = now
	}
	return err
}

// latestWarnings returns what digest.View.Latest does.
func (m *Mailer) latestWarnings(ctx context.Context, all []digest.Finding) map[events.Check]string {
	asked, latest := map[events.Check]bool{}, map[events.Check]string{}
	for _, f := range all {
		if f.Kind == events.FindingWarning {
			asked[f.Check] = true
		}
	}
	if len(asked) == 0 {
		return nil
	}
	err := m.bus.EachLastResult(ctx, func(r bus.Arrived) {
		switch _, known := latest[r.Check]; {
		case !asked[r.Check]:
		case r.Status == events.Warning:
			latest[r.Check] = cmp.Or(r.Output, "WARNING")
		case !known && r.Status != events.Unknown:
			latest[r.Check] = ""
		}
	})
	if err != nil { // They are only in memory, and may be lost.
		m.log.Debug().Err(err).Msg("can't read the latest results; notifications of warnings have older texts")
		return nil
	}
	return latest
}

// warningBefore returns the warning that lasted when an outage began. Hardly any check has one, so that others wait for nothing.
func (m *Mailer) warningBefore(o events.Outage) letter.Warned {
	f, ok := m.warned.get(o.Check)
	if !ok || f.Since.After(o.Opened) {
		return letter.Warned{}
	}
	if f.Kind == events.FindingFlaky {
		return letter.Warned{Since: f.Since, Output: f.Output}
	}
	w := letter.Warned{Since: f.Since}
	ctx, cancel := context.WithTimeout(context.Background(), m.timing.mention)
	defer cancel()
	_ = m.bus.ResultsOf(ctx, o.Check, o.Opened.Add(-time.Hour), func(r bus.Arrived) error { // Without it, the time is enough.
		if r.Status == events.Warning && r.Time.Before(o.Time) {
			w.Output = r.Output
		}
		return nil
	})
	return w
}
