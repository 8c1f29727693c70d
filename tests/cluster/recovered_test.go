//go:build cluster

package cluster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// awaitRecovery waits until the cluster can lose a node. That a node runs its checks after a start doesn't prove it: its prober works at
// once, while its mailer waits for the logs and its copies catch up.
func (s *stage) awaitRecovery() {
	s.t.Helper()
	for _, a := range s.nodes {
		var last string
		s.until(fmt.Sprintf("node-%d is ready, and all copies have caught up", a.i+1), rarely(func() bool {
			err := a.recovering(s.t)
			if err != nil && err.Error() != last {
				last = err.Error()
				s.t.Logf("waiting for node-%d: %s", a.i+1, last)
			}
			return err == nil
		}))
	}
}

// awaitElections waits until every stream has another leader than a node that is dead.
func awaitElections(t *testing.T, alive *rig.Node, dead string) {
	t.Helper()
	nc, err := nats.Connect("nats://"+alive.Addr+":4222", rig.Login(t)...)
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	rig.Until(t, "the streams have new leaders", rarely(func() bool {
		ctx, stop := context.WithTimeout(t.Context(), 2*time.Second)
		defer stop()
		names, led := js.StreamNames(ctx), true
		for name := range names.Name() {
			c, err := copiesIn(ctx, js, name)
			led = led && err == nil && c != nil && c.Leader != "" && c.Leader != dead
		}
		return led && names.Err() == nil
	}))
}

// rarely returns a condition that is tested at most four times a second.
func rarely(cond func() bool) func() bool {
	var next time.Time
	return func() bool {
		if time.Now().Before(next) {
			return false
		}
		defer func() { next = time.Now().Add(250 * time.Millisecond) }()
		return cond()
	}
}

// recovering returns what a node still lacks since its last start; nil: nothing.
func (a *actor) recovering(t testing.TB) error {
	answer, err := (&http.Client{Timeout: rig.Patience}).Get("http://" + a.Addr + ":8080/readyz")
	if err != nil {
		return err
	}
	if answer.Body.Close(); answer.StatusCode != http.StatusOK {
		return fmt.Errorf("/readyz: %s", answer.Status)
	}
	nc, err := nats.Connect("nats://"+a.Addr+":4222", rig.Login(t)...)
	if err != nil {
		return err
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		return err
	}
	ctx, stop := context.WithTimeout(t.Context(), 5*time.Second)
	defer stop()
	for _, name := range replicated {
		copies, err := copiesIn(ctx, js, name)
		if err == nil {
			err = lagging(copies, time.Since(a.since))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// replicated lists the streams and consumers on which a notification depends. Each has its own leader and copies.
var replicated = []string{
	"KV_" + events.BucketConfig, events.StreamOutages, events.StreamNotices, events.StreamDeliveries, events.StreamRecords, events.StreamRemarks,
	events.StreamOutages + "/" + events.ConsumerFanOut,
	events.StreamNotices + "/" + events.ConsumerSend,
}

// copiesIn returns what the leader of a stream, or of "stream/consumer", knows about the copies.
func copiesIn(ctx context.Context, js jetstream.JetStream, name string) (*jetstream.ClusterInfo, error) {
	if stream, consumer, ok := strings.Cut(name, "/"); ok {
		c, err := js.Consumer(ctx, stream, consumer)
		if err != nil {
			return nil, err
		}
		return c.CachedInfo().Cluster, nil
	}
	s, err := js.Stream(ctx, name)
	if err != nil {
		return nil, err
	}
	return s.CachedInfo().Cluster, nil
}

// lagging returns an error unless there is a leader, and each other copy has everything and has answered within a time. The leader takes
// the copy of a killed node to be current for some seconds.
func lagging(c *jetstream.ClusterInfo, within time.Duration) error {
	if c == nil || c.Leader == "" {
		return errors.New("no leader")
	}
	for _, p := range c.Replicas {
		if !p.Current || p.Offline || p.Active == 0 || p.Active > within {
			return fmt.Errorf("the copy on %s is behind", p.Name)
		}
	}
	return nil
}
