//go:build elections

package bus_test

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// While the queue is empty, nobody pulls. A notice ends that, whether or not the process hears it.
func TestNoPullsFromAnEmptyQueue(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	js := b.JetStream()
	// The number of times that the process has asked about the queue since its last pull.
	var looks atomic.Int64
	_, err := js.Conn().Subscribe("$JS.API.CONSUMER.>", func(m *nats.Msg) {
		switch m.Subject {
		case "$JS.API.CONSUMER.INFO.NOTICES.send":
			looks.Add(1)
		case "$JS.API.CONSUMER.MSG.NEXT.NOTICES.send":
			looks.Store(0)
		}
	})
	must(t, err)
	var handled lockedList[string] // On a slow machine, a notice may come twice.
	ctx, stop := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	defer wg.Wait()
	defer stop()
	wg.Go(func() {
		_ = b.ConsumeNotices(ctx, 1, func() int { return 0 }, func(ctx context.Context, task *bus.Task) {
			_ = task.Done(ctx) // Otherwise the queue never gets empty, and the test says so.
			handled.add(task.Outage.Host)
		})
	})

	eventually(t, "a rest", func() bool { return looks.Load() >= 2 })
	must(t, b.PutNotice(within(t), notice(opened(check("heard"), "n0"), "ops@example.com")))
	eventually(t, "a notice that was heard", func() bool { return slices.Contains(handled.all(), "heard") })

	// The queue stores this one under a notice's subject, but it is sent to another one.
	config := streamOf(t, b, events.StreamNotices).CachedInfo().Config
	config.Subjects = append(config.Subjects, "unheard.*")
	config.SubjectTransform = &jetstream.SubjectTransformConfig{Source: "unheard.*", Destination: events.SubjectNotices + "{{wildcard(1)}}"}
	_, err = js.UpdateStream(within(t), config)
	must(t, err)
	eventually(t, "another rest", func() bool { return looks.Load() >= 2 })
	n := notice(opened(check("unheard"), "n0"), "ops@example.com")
	data, err := events.Encode(&n)
	must(t, err)
	_, err = js.Publish(within(t), "unheard."+n.Subject()[len(events.SubjectNotices):], data)
	must(t, err)
	eventually(t, "a notice that nobody has heard", func() bool { return slices.Contains(handled.all(), "unheard") })
}
