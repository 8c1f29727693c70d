package bus

import (
	"context"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A notice on its way to the queue ends a rest, even if the queue never stores it.
func TestHeardNoticeEndsTheRest(t *testing.T) {
	t.Parallel()
	b := openReady(t, t.TempDir())
	ctx, cancel := context.WithTimeout(t.Context(), testrun.Patience())
	defer cancel()
	r := rest{b: b}
	stop, err := r.listen()
	if err != nil {
		t.Fatal(err)
	}
	defer stop()
	r.heard.Store(&time.Time{})
	refused := &nats.Msg{Subject: events.SubjectNotices + "a", Header: nats.Header{"Nats-Expected-Stream": {"another"}}}
	if err := b.nc.PublishMsg(refused); err != nil {
		t.Fatal(err)
	}
	if r.wait(ctx); ctx.Err() != nil {
		t.Error("the process goes on resting")
	}
}

// In a cluster, a pull is waiting by the time a round has led to a notice.
func TestRoundEndsTheRest(t *testing.T) {
	t.Parallel()
	b := openReady(t, t.TempDir())
	SlowWrites(b, 0)
	ctx, cancel := context.WithTimeout(t.Context(), testrun.Patience())
	defer cancel()
	r := rest{b: b}
	stop, err := r.listen()
	if err != nil {
		t.Fatal(err)
	}
	defer stop()
	r.heard.Store(&time.Time{})
	if err := b.nc.Publish(events.ConfirmSubject(events.Check{Host: "www", Test: "ssh"}), nil); err != nil {
		t.Fatal(err)
	}
	if r.wait(ctx); ctx.Err() != nil || r.round.Load() {
		t.Error("the process doesn't pull exactly once")
	}
}
