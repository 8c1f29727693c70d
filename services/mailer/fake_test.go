package mailer

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
	"github.com/dmonitor/dmonitor/services/mailer/told"
)

// fakeBus is a bus that fails on demand.
type fakeBus struct {
	mu         sync.Mutex
	put        []string // recipients, in order
	deliveries []events.Delivery
	last       bus.Committed
	troubles   map[events.TroubleKey]bus.CommittedTrouble
	failPut    func(recipient string) error
	failRecord error
	failFollow error
	failLast   error
	catalog    events.Catalog
	failRead   error
	electing   int // so many reads of the catalog fail first

	history     []bus.Committed
	failHistory error
	remarks     []events.Remark
	failRemark  error
	failAnswer  error
	hearing     bus.Hearing
	published   []events.Message

	waiting     map[string]events.Waiting // records, by notice
	found       map[string]bus.Found      // by notice
	find        func(string) bus.Found    // instead of found
	queueing    func()                    // called while a record is being queued
	failWaiting error
	silent      bool // no question is answered that needs a leader
	unanswered  int
	readings    int // of all records
}

// unheard returns nil unless the leader is away. Then it blocks until ctx ends.
func (b *fakeBus) unheard(ctx context.Context) error {
	b.mu.Lock()
	silent := b.silent
	if silent {
		b.unanswered++
	}
	b.mu.Unlock()
	if !silent {
		return nil
	}
	<-ctx.Done()
	return ctx.Err()
}

func (b *fakeBus) Month(context.Context, string, func(events.Month) error) error { return nil }
func (b *fakeBus) PutMonth(context.Context, events.Month) error                  { return nil }

func (b *fakeBus) Summaries(context.Context, events.Period, time.Time, func(events.Summaries) error) error {
	return nil
}

func (b *fakeBus) HoursNow(context.Context, []events.Check, func(events.Summary)) error { return nil }

func (b *fakeBus) UntakenNotices(context.Context) (uint64, error) { return 0, nil }

func (b *fakeBus) FindNotice(ctx context.Context, notice string) (bus.Found, error) {
	if err := b.unheard(ctx); err != nil {
		return bus.Found{}, err
	}
	if b.find != nil {
		return b.find(notice), nil
	}
	return b.found[notice], b.failLast2()
}

func (b *fakeBus) FindDelivery(ctx context.Context, notice string) (*events.Delivery, error) {
	f, err := b.FindNotice(ctx, notice)
	return f.Delivered, err
}

// failLast2 returns nil unless the log can't be read.
func (b *fakeBus) failLast2() error {
	if errors.Is(b.failLast, bus.ErrNotFound) {
		return nil
	}
	return b.failLast
}

func (b *fakeBus) PutWaiting(_ context.Context, w events.Waiting) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, err := events.Encode(&w); err != nil {
		return err
	}
	if b.failWaiting == nil {
		if b.waiting == nil {
			b.waiting = map[string]events.Waiting{}
		}
		b.waiting[w.Notice.ID] = w
	}
	return b.failWaiting
}

func (b *fakeBus) WaitingNotice(ctx context.Context, notice string) (bus.WaitingRecord, error) {
	if err := b.unheard(ctx); err != nil {
		return bus.WaitingRecord{}, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	w, ok := b.waiting[notice]
	if !ok {
		return bus.WaitingRecord{}, bus.ErrNotFound
	}
	return bus.WaitingRecord{Waiting: w, Seq: 1}, nil
}

func (b *fakeBus) Waiting(_ context.Context, handle func(events.Waiting) error) error {
	b.mu.Lock()
	b.readings++
	all := slices.Collect(maps.Values(b.waiting))
	b.mu.Unlock()
	for _, w := range all {
		if err := handle(w); err != nil {
			return err
		}
	}
	return b.failWaiting
}

func (b *fakeBus) CountWaiting(context.Context) (uint64, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return uint64(len(b.waiting)), nil
}

func (b *fakeBus) QueueWaiting(context.Context, string) error {
	if b.queueing != nil {
		b.queueing()
	}
	return b.failWaiting
}

func (b *fakeBus) DeleteRecord(context.Context, uint64) error  { return nil }
func (b *fakeBus) HearWaiting(bus.WaitingNews) (func(), error) { return func() {}, nil }

func (b *fakeBus) FollowCatalog(ctx context.Context, _ func(events.Catalog)) error {
	if b.failFollow != nil {
		return b.failFollow
	}
	<-ctx.Done()
	return ctx.Err()
}

func (b *fakeBus) Catalog(context.Context) (events.Catalog, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.electing > 0 {
		b.electing--
		return events.Catalog{}, errDown
	}
	return b.catalog, b.failRead
}

func (b *fakeBus) ConsumeOutages(ctx context.Context, _ func(events.Outage) bool, _ func(context.Context, bus.Committed) error) error {
	<-ctx.Done()
	return ctx.Err()
}

func (b *fakeBus) ConsumeTroubles(ctx context.Context, _ func(context.Context, bus.CommittedTrouble) error) error {
	<-ctx.Done()
	return ctx.Err()
}

func (b *fakeBus) ConsumeOutagesForChannels(ctx context.Context, _ func(events.Outage) bool, _ func(context.Context, bus.Committed) error) error {
	<-ctx.Done()
	return ctx.Err()
}

func (b *fakeBus) ConsumeTroublesForChannels(ctx context.Context, _ func(context.Context, bus.CommittedTrouble) error) error {
	<-ctx.Done()
	return ctx.Err()
}

func (b *fakeBus) OutagesOf(_ context.Context, _ events.Check, _ time.Time, handle func(bus.Committed) error) error {
	for _, c := range b.history {
		if err := handle(c); err != nil {
			return err
		}
	}
	return b.failHistory
}

func (b *fakeBus) TroublesOf(context.Context, events.TroubleKey, time.Time, func(bus.CommittedTrouble) error) error {
	return b.failHistory
}

func (b *fakeBus) Outages(context.Context, time.Time, func(bus.Committed) error) error {
	return b.failHistory
}

func (b *fakeBus) Remarks(context.Context, time.Time, func(events.Remark) error) error {
	return b.failHistory
}
func (b *fakeBus) Silences(context.Context) ([]events.Silence, error) { return nil, b.failHistory }

func (b *fakeBus) Do(context.Context, events.Order, func(events.Result)) (bus.Done, error) {
	return bus.Done{}, errDown
}

func (b *fakeBus) Answer(context.Context, bus.Answer) (bus.Answered, error) {
	return bus.Answered{}, cmp.Or(b.failAnswer, errDown)
}

func (b *fakeBus) HoldLease(ctx context.Context, _, _ string, _ time.Duration, _ func(context.Context, uint64) error) error {
	<-ctx.Done()
	return ctx.Err()
}

func (b *fakeBus) PutRemark(_ context.Context, r events.Remark) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, err := events.Encode(&r); err != nil {
		return err
	}
	known := slices.ContainsFunc(b.remarks, func(old events.Remark) bool { return old.ID == r.ID }) // the log takes an id once
	if b.failRemark == nil && !known {
		b.remarks = append(b.remarks, r)
	}
	return b.failRemark
}

func (b *fakeBus) Hear(h bus.Hearing) (func(), error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.hearing = h
	return func() {}, nil
}

func (b *fakeBus) Majority(context.Context) error { return b.failRead }

// Publish records the message, and lets this mailer receive it, as the bus does.
func (b *fakeBus) Publish(m events.Message) error {
	if _, err := events.Encode(m); err != nil {
		return err
	}
	b.mu.Lock()
	h := b.hearing
	b.published = append(b.published, m)
	b.mu.Unlock()
	if t, ok := m.(*events.Told); ok && h.Told != nil {
		h.Told(*t)
	}
	return nil
}

func (b *fakeBus) LastOutages(context.Context) (map[events.Check]bus.Committed, error) {
	return map[events.Check]bus.Committed{b.last.Check: b.last}, b.failLast
}

func (b *fakeBus) PendingNotices(context.Context) (uint64, error) { return 7, b.failRead }

func (b *fakeBus) LastTroubles(context.Context) (map[events.TroubleKey]bus.CommittedTrouble, error) {
	return b.troubles, b.failLast
}

func (b *fakeBus) ConsumeNotices(ctx context.Context, _ int, _ func(context.Context, *bus.Task)) error {
	<-ctx.Done()
	return ctx.Err()
}

func (b *fakeBus) LastOutage(context.Context, events.Check) (bus.Committed, error) {
	return b.last, b.failLast
}

func (b *fakeBus) PutNotice(_ context.Context, n events.Notice) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, err := events.Encode(&n); err != nil {
		return err
	}
	if b.failPut != nil {
		if err := b.failPut(n.Recipient); err != nil {
			return err
		}
	}
	b.put = append(b.put, n.Recipient)
	return nil
}

func (b *fakeBus) Deliveries(_ context.Context, _ time.Time, handle func(events.Delivery) error) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, d := range b.deliveries {
		if err := handle(d); err != nil {
			return err
		}
	}
	return b.failHistory
}

func (b *fakeBus) PutDelivery(_ context.Context, d events.Delivery) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if _, err := events.Encode(&d); err != nil {
		return err
	}
	if b.failRecord != nil {
		return b.failRecord
	}
	b.deliveries = append(b.deliveries, d)
	return nil
}

// fakeTask records what happens to a notice.
type fakeTask struct {
	mu       sync.Mutex
	did      []string // "done", "retry 5s"
	failDone error
	lost     atomic.Bool

	failPostpone error
}

func (t *fakeTask) Held() bool { return !t.lost.Load() }

func (t *fakeTask) note(s string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.did = append(t.did, s)
}

func (t *fakeTask) Done(ctx context.Context) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if t.failDone != nil {
		return t.failDone
	}
	t.note("done")
	return nil
}

func (t *fakeTask) Postpone(ctx context.Context, w events.Waiting) error {
	if err := cmp.Or(ctx.Err(), t.failPostpone); err != nil {
		return err
	}
	if _, err := events.Encode(&w); err != nil {
		return err
	}
	t.note("waits " + w.Due.Sub(w.Tried).String())
	return nil
}

func (t *fakeTask) Retry(d time.Duration) error { t.note("retry " + d.String()); return nil }

func (t *fakeTask) want(tb testing.TB, did ...string) {
	tb.Helper()
	t.mu.Lock()
	defer t.mu.Unlock()
	if !slices.Equal(t.did, did) {
		tb.Errorf("the notice was %q, want %q", t.did, did)
	}
}

func testLog(b *testkit.Log) zerolog.Logger { return zerolog.New(b).With().Timestamp().Logger() }

// bench is a mailer between a fake bus and a real mail server.
type bench struct {
	*Mailer
	bus *fakeBus
	log *testkit.Log
}

func newBench(t testing.TB, smtpAddr string, change ...func(*Options)) *bench {
	t.Helper()
	b := &bench{bus: &fakeBus{failLast: bus.ErrNotFound}, log: &testkit.Log{}}
	o := Options{Node: "mailer-1", From: "dmonitor@example.com", Log: zerolog.New(b.log)}
	for _, f := range change {
		f(&o)
	}
	b.Mailer = newMailer(b.bus, o, transportTo(t, "smtp://localhost", smtpAddr), defaultTiming)
	return b
}

type toldBook = told.Book

var errDown = errors.New("no majority")

// outageOf makes a committed event of an outage that a round opened at a moment.
func outageOf(c events.Check, round string, e events.Event, opened, at time.Time) events.Outage {
	id := events.OutageID(c, round)
	vote := func(node string, s events.Status, out string) events.NodeVote {
		return events.NodeVote{Node: node, Site: node, Vote: s.Vote(), Status: s, Output: out, Time: at, Elapsed: events.Millis(12 * time.Millisecond)}
	}
	o := events.Outage{
		ID: events.EventID(id, e), Outage: id, Event: e, Check: c, Time: at, Opened: opened, Agree: 2, Able: 3,
		Votes: []events.NodeVote{
			vote("osaka-1", events.Fail, "connect to 192.0.2.1 port 22: Connection refused – 接続"),
			vote("paris-1", events.OK, "SSH OK"), vote("tokyo-1", events.Timeout, "no answer within 10 s"),
		},
		Round: round, Reason: "2 of 3 nodes say down in one round", By: "osaka-1", Note: "restart sshd",
	}
	if e == events.Closed {
		o.Votes = []events.NodeVote{vote("osaka-1", events.OK, "SSH OK"), vote("tokyo-1", events.OK, "SSH OK")}
	}
	return o
}

var ssh = events.Check{Host: "www.example.com", Test: "ssh"}

func noticeFor(o events.Outage, to string) events.Notice {
	return events.Notice{ID: events.NoticeID(o.Outage, o.Event, to), Recipient: to, Created: o.Time, Outage: o}
}

// freshNotice is a notice of an outage that was opened now.
func freshNotice(to string) events.Notice {
	now := time.Now()
	return noticeFor(outageOf(ssh, "r1", events.Opened, now, now), to)
}

// send makes one attempt to send one notice.
func (m *Mailer) send(ctx context.Context, n events.Notice, attempt int, queued time.Time, t task) {
	m.sendAll(ctx, []heldNotice{{Notice: n, attempt: attempt, queued: queued, taken: time.Now(), task: t}})
}

func (b *fakeBus) AnswerTrials(func(events.Trial, func(events.TrialResult))) (*bus.Subscription, error) {
	return &bus.Subscription{}, nil
}

func (b *fakeBus) Findings(context.Context) ([]bus.StoredFinding, error)   { return nil, nil }
func (b *fakeBus) FollowFindings(func(events.Finding)) (func(), error)     { return func() {}, nil }
func (b *fakeBus) EachLastResult(context.Context, func(bus.Arrived)) error { return nil }

func (b *fakeBus) LastDigest(context.Context, string) (events.Digest, uint64, error) {
	return events.Digest{}, 0, nil
}

func (b *fakeBus) PutDigest(context.Context, events.Digest, uint64) (uint64, error) { return 1, nil }

func (b *fakeBus) ResultsOf(context.Context, events.Check, time.Time, func(bus.Arrived) error) error {
	return nil
}
