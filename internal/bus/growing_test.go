package bus_test

import (
	"context"
	"io"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Until its cluster has formed, a node that was alone still counts as alone, and knows its outages. Nobody can write to a stream that
// exists before the others do, as one that is being carried over does.
func TestGrowing(t *testing.T) {
	t.Parallel()
	data, addr := t.TempDir(), []string{testkit.FreeAddr(t), testkit.FreeAddr(t)}
	before, down := bustest.On(t, data), opened(check("down.example.com"), "n0")
	propose(t, before.Bus(0), down, 0)
	before.Stop(0)
	open := func(node, data, listen string) *bus.Bus {
		b, err := bus.Open(within(t), bus.Options{
			Node: node, Data: data, Nodes: addr, Listen: listen, ClientListen: "127.0.0.1:0", Log: zerolog.New(io.Discard),
		})
		must(t, err)
		t.Cleanup(func() { must(t, b.Close(context.WithoutCancel(t.Context()))) })
		return b
	}

	first := open("n0", data, addr[0])
	if !first.Alone() {
		t.Error("it no longer counts as alone")
	}
	if last, err := first.LastOutages(within(t)); err != nil || last[down.Check].ID != down.ID {
		t.Errorf("its outages are %v, %v", last, err)
	}

	second := open("n1", t.TempDir(), addr[1])
	eventually(t, "the first stream", func() bool {
		_, err := first.JetStream().CreateStream(oneTry(t), jetstream.StreamConfig{Name: events.StreamOutages, Subjects: []string{events.AllPropose}})
		return err == nil
	})
	for _, b := range []*bus.Bus{first, second} {
		if seq, err := b.Propose(within(t), opened(check("early.example.com"), "n0"), 0); err == nil {
			t.Errorf("event %d was committed before the cluster had formed", seq)
		}
	}
}
