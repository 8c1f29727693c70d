package faketime

import (
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
)

// Lag makes the only member's copy of a stream seem behind for some time: it has nothing for those who read it. The leader still answers.
func Lag(t *testing.T, b *bus.Bus, stream string, d time.Duration) {
	t.Helper()
	s, err := b.JetStream().Stream(t.Context(), stream)
	if err != nil {
		t.Fatal(err)
	}
	config := s.CachedInfo().Config
	config.AllowDirect = false
	if _, err := b.JetStream().UpdateStream(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	empty, err := b.Conn().Subscribe(jetstream.DefaultAPIPrefix+"DIRECT.GET."+stream, func(m *nats.Msg) {
		_ = m.RespondMsg(&nats.Msg{Header: nats.Header{"Status": {"404"}}}) // The reader may be gone.
	})
	if err == nil {
		err = b.Conn().Flush()
	}
	if err != nil {
		t.Fatal(err)
	}
	end := time.AfterFunc(d, func() {
		config.AllowDirect = true
		_ = empty.Unsubscribe() // It fails only if the bus is closed, as the next call does.
		if _, err := b.JetStream().UpdateStream(t.Context(), config); err != nil {
			t.Error(err)
		}
	})
	t.Cleanup(func() { end.Stop() })
}
