package bus

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A quiet lease lapses exactly when a stored one would: one time to live after the last renewal, or as soon as there is a leader again.
func TestQuietLeaseLapsesInTime(t *testing.T) {
	t.Parallel()
	const never = time.Hour
	for name, c := range map[string]struct {
		renewals            int           // one each second
		late                time.Duration // one more at this time
		frozen, alive       bool          // the holder gets the question; and answers it
		leaderless, unquiet time.Duration // until when reads fail, or show a lease that isn't quiet
		want                time.Duration
		reads               int // at most
	}{
		"the holder dies":                {renewals: 100, want: 103 * time.Second, reads: 4},
		"the holder is frozen":           {renewals: 100, frozen: true, want: 103 * time.Second, reads: 4},
		"it was dead before the start":   {want: quietTTL, reads: 4},
		"a renewal comes just in time":   {late: 2900 * time.Millisecond, want: 5900 * time.Millisecond, reads: 4},
		"the leader dies with it":        {leaderless: 6100 * time.Millisecond, want: 6250 * time.Millisecond, reads: 20},
		"its last write is stored late":  {unquiet: 3100 * time.Millisecond, want: 3125 * time.Millisecond, reads: 4},
		"a holder comes after long":      {unquiet: 30 * time.Minute, late: 30 * time.Minute, want: 30*time.Minute + quietTTL, reads: 60},
		"only this member hears nothing": {alive: true, want: never, reads: 1500},
		"the lease isn't quiet":          {unquiet: 2 * never, want: never, reads: 90},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				ctx, stop := context.WithTimeout(t.Context(), never)
				defer stop()
				start, reads := time.Now(), 0
				w := &lapse{ttl: quietTTL, wake: make(chan struct{}, 1)}
				w.read = func(context.Context) (leaseState, error) {
					if reads++; time.Since(start) < c.leaderless {
						return leaseState{}, errors.New("no leader")
					}
					return leaseState{held: true, quiet: time.Since(start) >= c.unquiet}, nil
				}
				w.answers = func(ctx context.Context, _ string) bool {
					if c.frozen {
						<-ctx.Done()
					}
					return c.alive
				}
				w.free = func(context.Context, uint64) error { stop(); return nil }
				for i := range c.renewals {
					time.AfterFunc(time.Duration(i+1)*time.Second, w.hear)
				}
				time.AfterFunc(c.late, w.hear)
				w.hear()
				w.run(ctx)
				if took := time.Since(start); took != c.want || reads > c.reads {
					t.Errorf("freed after %v and %d reads, want %v and at most %d", took, reads, c.want, c.reads)
				}
			})
		})
	}
}

// A lone member starts after a crash, without a scheduler. The quiet lease of its former process doesn't stay.
func TestLoneMemberFreesQuietLeaseOfFormerProcess(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	b := openReady(t, data)
	msg := &nats.Msg{
		Subject: kvKey(events.BucketLeases, events.LeaseScheduler), Data: []byte("n0"),
		Header: nats.Header{headerTenant: {"former"}, headerProcess: {"former"}, headerQuiet: {"1"}},
	}
	testkit.Eventually(t, "the lease is stored", func() bool {
		_, err := b.store(t.Context(), msg, jetstream.WithMsgTTL(quietLife))
		return err == nil
	})
	_ = b.Close(t.Context()) // It has released the folder in any case.
	b = openReady(t, data)
	testkit.Eventually(t, "nobody holds the lease", func() bool {
		holder, err := b.LeaseHolder(t.Context(), events.LeaseScheduler)
		return err == nil && holder == ""
	})
}

// openReady returns a lone member that is ready.
func openReady(t *testing.T, data string) *Bus {
	t.Helper()
	testrun.Long(t, "starts a bus")
	ctx, cancel := context.WithTimeout(context.Background(), testrun.Patience())
	t.Cleanup(cancel)
	b, err := Open(ctx, Options{Node: "n0", Data: data, ClientListen: "127.0.0.1:0", Log: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = b.Close(ctx) })
	if err := b.Ready(ctx); err != nil {
		t.Fatal(err)
	}
	return b
}
