package view

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ReadStatus asks the nodes and reads the logs, all at the same time. Of the blind checks, it may leave out those beyond the first most; 0: it
// doesn't. ring is this host's cluster key, or nil.
func ReadStatus(ctx context.Context, b *bus.Bus, ring *key.Ring, most int, now func() time.Time) (Status, error) {
	var f Facts
	var q queue
	var members []bus.Member
	var silences []Silence
	var err, troublesErr, membersErr, queueErr, deliveriesErr, silencesErr error
	var reading sync.WaitGroup
	reading.Go(func() { f.Known, err = Learn(ctx, b, events.StatesRequest{Unusual: true, Blind: most}) })
	reading.Go(func() { f.Troubles, troublesErr = openTroubles(ctx, b) })
	reading.Go(func() { members, membersErr = b.AskMembers(ctx) })
	reading.Go(func() { f.Health, _ = b.AskHealth(ctx) }) // After an error the connection was just lost, and the rest is shown.
	reading.Go(func() {
		found, _ := b.Findings(ctx) // Without them, only the time since when is missing.
		for _, one := range found {
			f.Findings = append(f.Findings, one.Finding)
		}
	})
	reading.Go(func() { silences, silencesErr = Silences(ctx, b, now(), false) })
	reading.Go(func() { queueErr = q.read(ctx, b) })
	reading.Go(func() { deliveriesErr = q.readDeliveries(ctx, b, now()) })
	reading.Wait()
	if err = cmp.Or(err, troublesErr); err == nil && f.Contributions == nil && needsOldKey(f.Catalog, ring) {
		f.Contributions, err = b.Contributions(ctx)
	}
	if err != nil {
		return Status{}, err
	}
	if membersErr == nil {
		f.Members = MergeNodes(members, f.Nodes, q.scheduler)
	}
	s := StatusOf(&f, now())
	s.Scheduler, s.Pending, s.Waiting, s.Failed = q.scheduler, q.pending, q.waiting, list(q.failed)
	s.withoutQueue(queueErr, f.Health)
	s.unread = deliveriesErr
	calls := aftermath{catalog: f.Catalog, deliveries: q.deliveries, silences: silences}
	calls.readAcknowledgements(ctx, b)
	s.madeUp = calls.madeUp()
	s.addSilences(silences)
	s.noteUnread("silences", silencesErr)
	s.addAcknowledgements(ctx, b)
	s.addDiagnoses(ctx, b)
	s.recipients, s.ring = channelRecipients(f.Contributions, f.Catalog), ring
	if ring.Changing() {
		s.histories, _ = store.NewVersions(b).AtHand(ctx) // The rest of the status is still useful.
		s.lists.byPage, s.lists.err = store.ListKeys(ctx, b)
	}
	s.CheckItself(now())
	return s, nil
}

// withoutQueue says why the leaders haven't answered, if err isn't nil. The status has the data that could be read.
func (s *Status) withoutQueue(err error, health []events.Health) {
	if err == nil {
		return
	}
	s.QueueUnknown = true
	stores := slices.ContainsFunc(health, func(h events.Health) bool { return h.Stores })
	if errors.Is(err, context.DeadlineExceeded) && stores && s.Members.mostAreUp() { // Slow is not down.
		s.noteUnread("queued notifications", err)
		return
	}
	s.Trouble = s.Members.whyNoLeader()
	s.majorityLost = len(s.Members.Links.Hidden) == 0
}

func openTroubles(ctx context.Context, b *bus.Bus) (open []events.Trouble, err error) {
	last, err := b.LastTroubles(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the problems of dmonitor itself: %w", err)
	}
	for _, t := range last {
		if t.Event != events.Ended && t.Event != "" {
			open = append(open, t.Trouble)
		}
	}
	slices.SortFunc(open, func(a, b events.Trouble) int { return a.Began.Compare(b.Began) })
	return open, nil
}

// queue is the state of the scheduler and of the notifications.
type queue struct {
	scheduler string
	pending   uint64
	waiting   *time.Time
	failed    []events.Delivery

	deliveries []events.Delivery // of the last day
}

// read asks for what only the leaders of the logs know.
func (q *queue) read(ctx context.Context, b *bus.Bus) error {
	ctx, cancel := context.WithTimeout(ctx, Patience/2)
	defer cancel()
	var oldest time.Time
	asking, ctx := errgroup.WithContext(ctx)
	asking.Go(func() (err error) { q.scheduler, err = b.LeaseHolder(ctx, events.LeaseScheduler); return err })
	asking.Go(func() (err error) { q.pending, oldest, err = b.NoticesSince(ctx); return err })
	err := asking.Wait()
	if q.pending > 0 {
		q.waiting = &oldest
	}
	return err
}

// readDeliveries needs no leader, so an error says nothing about the majority.
func (q *queue) readDeliveries(ctx context.Context, b *bus.Bus, now time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, Patience/2)
	defer cancel()
	return b.Deliveries(ctx, now.Add(-24*time.Hour), func(d events.Delivery) error {
		q.deliveries = append(q.deliveries, d)
		if d.Outcome == events.Failed {
			q.failed = append(q.failed, d)
		}
		return nil
	})
}
