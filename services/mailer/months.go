package mailer

import (
	"context"
	"errors"
	"hash/fnv"
	"maps"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/history/report"
	"github.com/dmonitor/dmonitor/internal/view/monthly"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	storedMonths = 3               // After an upgrade, the logs still know these.
	monthSpread  = 8 * time.Minute // The mailers do it one after the other, so that the first one does the work.
	monthAgain   = 10 * time.Minute
	clockSet     = time.Hour // After a smaller step, no month is suddenly long over.
)

// months stores the totals of each month that is over, and sends monthly reports. Every mailer does both. The log accepts the first totals of a
// month only, and the queue each report once.
type months struct {
	m      *Mailer
	turn   time.Duration        // how long after the others' first chance this mailer begins
	stored map[string]bool      // months that need no more work
	after  map[string]time.Time // when to try the others again: reading a month takes some work
	sent   map[string]bool      // month and recipient
	steady time.Time            // since when the clock is confirmed and hasn't been set; zero: it isn't confirmed
}

func newMonths(m *Mailer) *months {
	h := fnv.New32a()
	_, _ = h.Write([]byte(m.node)) // It never fails.
	turn := time.Duration(h.Sum32()) * time.Millisecond % monthSpread
	return &months{m: m, turn: turn, stored: map[string]bool{}, after: map[string]time.Time{}, sent: map[string]bool{}}
}

// run is a bulletinSource.
func (s *months) run(ctx context.Context, now time.Time, c events.Catalog) (next time.Time, err error) {
	if !s.m.clock.Confirmed() || s.m.clock.Ahead() != 0 { // By a clock that is ahead, half a month would be stored and sent as the whole.
		s.steady = time.Time{}
		return now.Add(monthAgain), nil
	}
	if s.m.hasBacklog != nil && s.m.hasBacklog() { // To read the history would delay the notifications even more.
		return now.Add(monthAgain), nil
	}
	if s.steady.IsZero() || moment.Step(s.steady, now).Abs() > clockSet {
		s.steady = now
	}
	caughtUp := now.Sub(s.steady) >= monthAgain
	s.forgetFrom(events.MonthOf(now))
	next = report.StoredFrom(events.MonthOf(now)).Add(s.turn)
	last := report.LastMonths(now, storedMonths)
	for _, month := range last {
		if s.stored[month] {
			continue
		}
		// A mailer that has just started has more urgent things to do.
		due := moment.Later(moment.Later(report.StoredFrom(month), moment.Rebased(s.m.began, now)).Add(s.turn), s.after[month])
		if now.Before(due) {
			next = moment.Sooner(next, due)
			continue
		}
		stored, failed := monthly.Store(ctx, monthly.On(s.m.bus), c, month, s.m.node, now, caughtUp)
		err = errors.Join(err, failed)
		nothingIsKnown := failed == nil && caughtUp && now.Sub(report.StoredFrom(month)) > 24*time.Hour
		if stored || nothingIsKnown {
			s.stored[month] = true
		} else {
			s.after[month] = now.Add(monthAgain)
			next = moment.Sooner(next, s.after[month])
		}
	}
	return s.send(ctx, last[0], now, c, next, err)
}

// forgetFrom forgets the work on a month and on all later ones. It was done by a clock that has been set back since.
func (s *months) forgetFrom(month string) {
	maps.DeleteFunc(s.stored, func(key string, _ bool) bool { return key >= month })
	maps.DeleteFunc(s.sent, func(key string, _ bool) bool { return key >= month })
	maps.DeleteFunc(s.after, func(key string, _ time.Time) bool { return key >= month })
}

// send queues the reports about a month that are due.
func (s *months) send(ctx context.Context, month string, now time.Time, c events.Catalog, next time.Time, err error) (time.Time, error) {
	var due []events.Recipient
	for _, r := range c.Recipients {
		from, until := report.SendBetween(month, r.Zone)
		switch {
		case r.Reports != events.ReportsMonthly || s.sent[month+" "+r.Address] || now.After(until):
		case now.Before(from):
			next = moment.Sooner(next, from)
		case !s.stored[month]: // run is called again soon, or has failed
		default:
			due = append(due, r)
		}
	}
	if len(due) == 0 || err != nil {
		return next, err
	}
	ledger, err := monthly.Read(ctx, monthly.On(s.m.bus), c, month, now)
	if err != nil {
		return next, err
	}
	for _, r := range due {
		about := ledger.Report(c, report.Notifying(c, r))
		if len(about.Checks) > 0 {
			from, _ := report.SendBetween(month, r.Zone)
			b := events.Bulletin{Key: "report-" + month, Kind: events.BulletinReport, Title: about.Subject(), Text: about.ShortText(), Time: from}
			if failed := s.m.putBulletin(b, r.Address); failed != nil {
				err = errors.Join(err, failed)
				continue
			}
		}
		s.sent[month+" "+r.Address] = true
	}
	return next, err
}
