//go:build upgrade

package upgrade

import (
	"context"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// logsWithAge returns how many logs expire their entries by each copy's own clock; -1 if the cluster doesn't answer.
func logsWithAge(t *testing.T, js jetstream.JetStream) (n int) {
	ctx, stop := context.WithTimeout(t.Context(), 5*time.Second)
	defer stop()
	for _, name := range []string{
		events.StreamOutages, events.StreamTroubles, events.StreamDeliveries, events.StreamRemarks, events.StreamHistory, events.StreamBeats,
		events.StreamAudit,
	} {
		stream, err := js.Stream(ctx, name)
		if err != nil {
			return -1
		}
		if stream.CachedInfo().Config.MaxAge > 0 {
			n++
		}
	}
	return n
}

// Format 5 gave the logs an age.
func TestStoredLogsLoseTheirAge(t *testing.T) {
	t.Parallel()
	s := quick(t, format5).start(t, "web.example")
	s.down("web.example", 1)
	_, js := s.connect(0)
	rig.Until(t, "all logs have their age", func() bool { return logsWithAge(t, js) == 7 })

	s.upgradeAll()
	s.up("web.example", 1)
	_, js = s.connect(0)
	rig.Until(t, "no log has an age", func() bool { return logsWithAge(t, js) == 0 })
	if got := s.history(2); len(got) != 2 {
		t.Errorf("want the beginning and the end of the outage: %+v", got)
	}
}
