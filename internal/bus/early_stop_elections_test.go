//go:build elections

package bus_test

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A member that is stopped while it starts after a crash keeps its part in the queue. Otherwise all would look well, until the next failure of
// another member stops the notifications. The critical moment is short, so the test tries many.
func TestStoppedWhileStarting(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	for after := time.Duration(0); after < 150*time.Millisecond; after += 15 * time.Millisecond {
		changeStreams(t, c.Bus(0))
		crash(t, c, 2)
		c.Open(2)
		testkit.Eventually(t, "it is connected", func() bool { return len(c.Bus(2).Members()) > 0 })
		<-time.After(after)
		c.Stop(2)
		c.Start(2)
	}
	leader := func() string { // of the consumer through which mailers take notifications
		ctx, stop := context.WithTimeout(t.Context(), 2*time.Second) // Without a leader there is no answer.
		defer stop()
		send, err := c.Bus(2).JetStream().Consumer(ctx, events.StreamNotices, events.ConsumerSend)
		if err != nil || send.CachedInfo().Cluster == nil {
			return ""
		}
		return send.CachedInfo().Cluster.Leader
	}
	var first string
	testkit.Eventually(t, "the queue has a leader", func() bool { first = leader(); return first != "" })
	failing := 0
	if first == c.Name(1) {
		failing = 1
	}
	c.Stop(failing)
	testkit.Eventually(t, "the other two elect a leader", func() bool { now := leader(); return now != "" && now != c.Name(failing) })
}

// changeStreams writes to the list of streams and consumers, which a member then has to save at its next start.
func changeStreams(t *testing.T, b *bus.Bus) {
	t.Helper()
	testkit.Eventually(t, "a stream is created and deleted", func() bool {
		ctx, stop := context.WithTimeout(t.Context(), 2*time.Second)
		defer stop()
		_, err := b.JetStream().CreateStream(ctx, jetstream.StreamConfig{Name: "BRIEF", Storage: jetstream.MemoryStorage})
		return err == nil && b.JetStream().DeleteStream(ctx, "BRIEF") == nil
	})
}

// crash stops a member and leaves its data as they were while it ran.
func crash(t *testing.T, c *bustest.Cluster, i int) {
	t.Helper()
	data, image := c.Options(i).Data, filepath.Join(t.TempDir(), "image")
	testkit.Eventually(t, "no file vanishes while the data are copied", func() bool {
		return os.RemoveAll(image) == nil && os.CopyFS(image, os.DirFS(data)) == nil
	})
	c.Stop(i)
	must(t, os.RemoveAll(data))
	must(t, os.Rename(image, data))
}
