package bus_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// When lead returns, the lease is free at once, and its holder competes for it again. The fence is higher each time.
func leaseReturned(t *testing.T, c *bustest.Cluster) {
	ctx, stop := context.WithCancel(within(t))
	var fences []uint64
	err := c.Bus(0).HoldLease(ctx, "short", "n0", bus.MinLease, func(ctx context.Context, fence uint64) error {
		if fences = append(fences, fence); len(fences) == 3 {
			stop()
		}
		return errors.New("lead failed")
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("ended with %v", err)
	}
	if len(fences) != 3 || fences[0] >= fences[1] || fences[1] >= fences[2] {
		t.Errorf("fences %v, want three that grow", fences)
	}
	if who, err := c.Bus(1).LeaseHolder(within(t), "short"); err != nil || who != "" {
		t.Errorf("holder %q, %v; want none", who, err)
	}
	if who, err := c.Bus(1).LeaseHolder(within(t), "never"); err != nil || who != "" {
		t.Errorf("holder of a lease nobody asked for: %q, %v", who, err)
	}
	for name, ttl := range map[string]time.Duration{"short": bus.MinLease - 1, "not.a.name": bus.MinLease} {
		if err := c.Bus(0).HoldLease(ctx, name, "n0", ttl, nil); err == nil || errors.Is(err, context.Canceled) {
			t.Errorf("lease %q of %v: %v, want a refusal", name, ttl, err)
		}
	}
}

// A holder in a former process of a lone member is gone for sure. Any other one keeps the lease until it gives it up.
func TestLoneMemberReplacesItsFormerProcessAtOnce(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	for name, header := range map[string]nats.Header{"former": {"Dmonitor-Process": {"former"}}, "client": {}} {
		key := "$KV." + events.BucketLeases + "." + name
		ack, err := b.JetStream().PublishMsg(within(t), &nats.Msg{Subject: key, Header: header, Data: []byte("holder")}) // never expires
		must(t, err)
		fence := ack.Sequence + 1
		if name == "client" {
			fence++
			time.AfterFunc(2*bus.MinLease, func() { // HoldLease has tried several times by then.
				msg := &nats.Msg{Subject: key, Header: nats.Header{"KV-Operation": {"DEL"}}}
				if _, err := b.JetStream().PublishMsg(context.Background(), msg); err != nil {
					t.Errorf("give up the lease: %v", err)
				}
			})
		}
		ctx, stop := context.WithCancel(within(t))
		err = b.HoldLease(ctx, name, "n0", bus.MinLease, func(_ context.Context, got uint64) error {
			if got != fence {
				t.Errorf("%s: fence %d, want %d", name, got, fence)
			}
			stop()
			return nil
		})
		if !errors.Is(err, context.Canceled) {
			t.Errorf("%s: ended with %v", name, err)
		}
	}
}

// The holder's writes take so long that the usual time would end before the second one arrives. It keeps the lease all the same.
func TestSlowHolderKeepsTheLease(t *testing.T) {
	t.Parallel()
	const wait, renewals = bus.MinLease * 6 / 10, 4
	b := bustest.New(t, 1).Bus(0)
	bus.SlowWrites(b, wait)
	ctx, stop := context.WithCancel(within(t))
	defer stop()
	err := b.HoldLease(ctx, "slow", "n0", bus.MinLease, func(held context.Context, fence uint64) error {
		for held.Err() == nil && ctx.Err() == nil {
			m, err := b.JetStream().Stream(held, "KV_"+events.BucketLeases)
			if err != nil {
				return err
			}
			info, err := m.Info(held)
			if err != nil {
				return err
			}
			if info.State.LastSeq >= fence+renewals {
				stop()
			}
			time.Sleep(bus.MinLease / 20)
		}
		return nil
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("ended with %v: the lease was never renewed %d times in a row", err, renewals)
	}
}
