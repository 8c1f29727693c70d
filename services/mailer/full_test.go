package mailer

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/mail/smtp/smtptest"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// fillRecords shrinks the stream RECORDS, and fills it until it refuses even an empty record. It is for a single node: the members of a
// cluster would give the stream its size back.
func fillRecords(t *testing.T, b *bus.Bus) {
	t.Helper()
	const room = 16 << 10
	info := answered(t, func() (jetstream.Stream, error) { return b.JetStream().Stream(t.Context(), events.StreamRecords) }).CachedInfo()
	info.Config.MaxBytes = int64(info.State.Bytes + room) //nolint:gosec // small
	answered(t, func() (jetstream.Stream, error) { return b.JetStream().UpdateStream(t.Context(), info.Config) })
	size := room / 2
	name := 0
	testkit.Eventually(t, "the stream is full", func() bool {
		name++
		err := b.Store(t.Context(), events.RecordSubject("test", fmt.Sprint(name)), make([]byte, size))
		if !store.IsFull(err) {
			return false
		}
		wasEmpty := size == 0
		size /= 8
		return wasEmpty
	})
}

// withOneAndThreeMailers runs a test twice. Mailers hear of each other's records even if the stream refuses them.
func withOneAndThreeMailers(t *testing.T, test func(t *testing.T, b *bus.Bus, mailers int)) {
	t.Helper()
	for _, mailers := range []int{1, 3} {
		t.Run(events.Count(mailers, "mailer"), func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				test(t, faketime.Member(t).Bus(0), mailers)
			})
		})
	}
}

// startMailers runs some mailers that send to one inbox.
func startMailers(t *testing.T, b *bus.Bus, mailers int, inbox *smtptest.Inbox, change ...func(*Options)) {
	t.Helper()
	for i := range mailers {
		start(t, b, fmt.Sprint("mailer-", i), transportTo(t, "smtp://localhost", inbox.Addr), io.Discard, change...)
	}
}

// wantEachDownOnce waits until so many notifications are sent, and wants the mails to name each check once.
func wantEachDownOnce(t *testing.T, b *bus.Bus, inbox *smtptest.Inbox, checks int) {
	t.Helper()
	testkit.Eventually(t, "all are sent", func() bool { return len(deliveries(t, b)) == checks && pending(t, b) == 0 })
	named := withName(t, inbox.All(), "DOWN")["ops@example.com"]
	if len(named) != checks || slices.Max(slices.Collect(maps.Values(named))) != 1 {
		t.Errorf("the mails name %v, want %d checks, each once", named, checks)
	}
}

// A mail that the server puts off can't become a record. It is tried again from the queue.
func TestFullRecordsLoseNoRetry(t *testing.T) {
	withOneAndThreeMailers(t, func(t *testing.T, b *bus.Bus, mailers int) {
		var attempts atomic.Int32
		inbox := (&smtptest.Inbox{OnRcpt: func(string) error {
			if attempts.Add(1) <= 2 { // The second record has the id of the refused one, and must not pass for a duplicate.
				return smtptest.Says(450, "later")
			}
			return nil
		}}).Serve(t)
		found := &problemtest.List{}
		addRecipients(t, b, "ops@example.com")
		fillRecords(t, b)
		startMailers(t, b, mailers, inbox, func(o *Options) { o.Problems = found })
		now := time.Now()
		commitSoon(t, b, outageOf(ssh, "r1", events.Opened, now, now), 0)
		wantEachDownOnce(t, b, inbox, 1)
		if _, reported := found.Get(outbox.StoreProblem); !reported {
			t.Error("no problem says that the record was refused")
		}
	})
}

// Notifications are records already when the stream becomes full, so no mailer can store a claim on them. They are sent all the same.
func TestFullRecordsStrandNothing(t *testing.T) {
	withOneAndThreeMailers(t, func(t *testing.T, b *bus.Bus, mailers int) {
		inbox := (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		const checks = 6
		for i := range checks {
			now := time.Now()
			w := events.Waiting{For: events.ForTime, Due: now, By: "mailer-0", Storm: true}
			w.Notice = noticeFor(outageOf(hostOf(fmt.Sprint("db", i)), "r1", events.Opened, now, now), "ops@example.com")
			w.Notice.Waited = &events.Waited{Round: 1, Since: now}
			if i == 0 { // One waits for a retry, and the others for the end of a pause.
				w.Storm = false
				w.For = events.ForRecipient
				w.Tried = now
				w.Notice.Waited = &events.Waited{Round: 1, Since: now, Attempts: 1, Failure: "450 later"}
			}
			if err := b.PutWaiting(t.Context(), w); err != nil {
				t.Fatal(err)
			}
		}
		fillRecords(t, b)
		startMailers(t, b, mailers, inbox)
		wantEachDownOnce(t, b, inbox, checks)
	})
}

// Notifications can't wait as records for the other checks of their host. They are sent without waiting.
func TestFullRecordsHoldNothingForAHost(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, inbox := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		configureWeb(t, b)
		fillRecords(t, b)
		refused := offeredRecords(t, b, func(w events.Waiting) bool { return w.Host != "" })
		startMailers(t, b, 1, inbox)
		began, last := time.Now(), map[string]uint64{}
		commitWeb(t, b, web[:1], events.Opened, began, last)
		wantEachDownOnce(t, b, inbox, 1)
		commitWeb(t, b, web[1:4], events.Opened, began.Add(time.Millisecond), last)
		wantEachDownOnce(t, b, inbox, 4)
		if took := time.Since(began); took >= defaultTiming.Host.Follow {
			t.Errorf("they were sent after %v", took)
		}
		testkit.Eventually(t, "one of them was to wait", refused.Load)
	})
}

// Notifications can't wait as records for the end of a pause in a storm. They are sent without a pause.
func TestFullRecordsHoldNothingInAStorm(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, inbox := faketime.Member(t).Bus(0), (&smtptest.Inbox{}).Serve(t)
		addRecipients(t, b, "ops@example.com")
		fillRecords(t, b)
		refused := offeredRecords(t, b, func(w events.Waiting) bool { return w.Storm })
		startMailers(t, b, 1, inbox)
		var checks []events.Check
		for i := range 10 {
			checks = append(checks, hostOf(fmt.Sprint("db", i)))
		}
		began := time.Now()
		commitAll(t, b, checks[:1], began)
		wantEachDownOnce(t, b, inbox, 1)
		commitAll(t, b, checks[1:], time.Now())
		wantEachDownOnce(t, b, inbox, len(checks))
		if took := time.Since(began); took >= defaultTiming.Storm.First {
			t.Errorf("they were sent after %v", took)
		}
		testkit.Eventually(t, "one of them was to wait", refused.Load)
	})
}

// offeredRecords notes whether a mailer has tried to store such a record.
func offeredRecords(t *testing.T, b *bus.Bus, is func(events.Waiting) bool) *atomic.Bool {
	t.Helper()
	var offered atomic.Bool
	_, err := b.Conn().Subscribe(events.AllWaiting, func(m *nats.Msg) {
		if w, err := events.Decode[events.Waiting](m.Subject, m.Data); err == nil && is(w) {
			offered.Store(true)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return &offered
}

// The log of a recipient's calls can't be stored. The phone rings all the same, and once.
func TestFullRecordsSilenceNoPhone(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		n := newNight(t, "call/ann", "answers", "no")
		fillRecords(t, n.bus)
		n.start("mailer-1")
		time.Sleep(1300 * time.Millisecond) // The call gathers outages between two readings of the log of calls.
		o, _ := n.down("www.example.com", 0)
		if d := n.recorded(o, events.Opened); d.Outcome != events.Sent {
			t.Errorf("got %+v", d)
		}
		n.wantCalls(1)
		if _, seq, err := store.Calls(n.bus, "call/ann").Get(t.Context()); seq != 0 || err != nil {
			t.Errorf("the log of calls has the sequence %d, want none: %v", seq, err)
		}
	})
}

// The log of calls refuses writes just when a call begins. Whether or not that ends while the call gathers outages, the phone rings in time.
func TestACallThatCouldNotBeStoredRings(t *testing.T) {
	for _, lasts := range []time.Duration{3 * time.Second, 20 * time.Second} {
		t.Run(lasts.String(), func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				n := newNight(t, "call/ann", "answers", "no")
				n.start("mailer-1")
				time.Sleep(time.Minute + 1300*time.Millisecond)
				time.AfterFunc(lasts, refuseWrites(t, n.bus, events.StreamRecords))
				n.down("www.example.com", 0)
				time.Sleep(defaultTiming.gather + 2*defaultTiming.due)
				if calls := n.Now().Calls; len(calls) != 1 {
					t.Fatalf("%d calls, want 1", len(calls))
				}
				stored, _, err := store.Calls(n.bus, "call/ann").Get(t.Context())
				isStored := len(stored.Calls) == 1 && !stored.Calls[0].Dialed.IsZero() // Otherwise another node could dial it, too.
				if err != nil || isStored != (lasts < defaultTiming.gather) {
					t.Errorf("the stored log is %+v: %v", stored, err)
				}
				time.Sleep(aWhile)
				n.wantCalls(1)
			})
		})
	}
}
