package bus_test

import (
	"errors"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// tests/upgrade does the same with the data of released clusters.
func TestASingleNodeDeletesTheSecondConsumers(t *testing.T) {
	o := bus.Options{Node: "alone", Data: t.TempDir(), ClientListen: "127.0.0.1:0"}
	logs := []string{events.StreamOutages, events.StreamTroubles}
	b := openReady(t, o)
	for _, stream := range logs {
		_, err := b.JetStream().CreateConsumer(within(t), stream, jetstream.ConsumerConfig{Durable: "fan-out-channels"})
		must(t, err)
	}
	must(t, b.Close(within(t)))

	b = openReady(t, o)
	defer func() { must(t, b.Close(within(t))) }()
	for _, stream := range logs {
		if _, err := b.JetStream().Consumer(within(t), stream, "fan-out-channels"); !errors.Is(err, jetstream.ErrConsumerNotFound) {
			t.Errorf("the second consumer of %s: %v", stream, err)
		}
	}
}
