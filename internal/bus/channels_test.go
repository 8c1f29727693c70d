package bus_test

import (
	"context"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An upgraded cluster has a log without the consumer for channels. It begins with the next event, and gets each event beside the consumer
// for mail addresses.
func TestChannelsBeginWithTheNextEvent(t *testing.T) {
	b := openReady(t, bus.Options{Node: "alone", Data: t.TempDir(), ClientListen: "127.0.0.1:0"})
	defer func() { must(t, b.Close(within(t))) }()
	ctx, stop := context.WithCancel(within(t))
	defer stop()
	must(t, b.JetStream().DeleteConsumer(ctx, events.StreamOutages, events.ConsumerChannels))
	before, after := opened(check("before.example.com"), "n0"), opened(check("after.example.com"), "n0")
	propose(t, b, before, 0)
	mail, channels := make(chan string, 10), make(chan string, 10)
	go func() {
		_ = b.ConsumeOutages(ctx, nil, func(_ context.Context, c bus.Committed) error { mail <- c.ID; return nil })
	}()
	go func() {
		_ = b.ConsumeOutagesForChannels(ctx, nil, func(_ context.Context, c bus.Committed) error { channels <- c.ID; return nil })
	}()
	eventually(t, "the consumer exists", func() bool {
		_, err := b.JetStream().Consumer(ctx, events.StreamOutages, events.ConsumerChannels)
		return err == nil
	})
	propose(t, b, after, 0)
	if got := receive(t, "the event for channels", channels); got != after.ID {
		t.Errorf("channels got %s first, want %s", got, after.ID)
	}
	for _, want := range []string{before.ID, after.ID} {
		if got := receive(t, "the event for mail addresses", mail); got != want {
			t.Errorf("mail addresses got %s, want %s", got, want)
		}
	}
	select {
	case got := <-channels:
		t.Errorf("channels got %s, too", got)
	case <-time.After(100 * time.Millisecond):
	}
}
