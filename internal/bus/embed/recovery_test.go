package embed

import (
	"fmt"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/rs/zerolog"
)

// A server that is stopped just after its start leaves no request for a worker that has yet to begin.
func TestStopAfterTheStartLeavesNoRequest(t *testing.T) {
	t.Parallel()
	s, err := Start(within(t), Options{Name: "n1", NoPort: true, ClientListen: "127.0.0.1:0", Data: t.TempDir(), MaxPayload: 1 << 20, Log: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	s.started = s.started.Add(patience) // A slow machine must not make it old.
	nc, err := nats.Connect("", nats.InProcessServer(s), nats.NoReconnect())
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	const streams = 20
	for i := range streams {
		name := fmt.Sprint("S", i)
		if err := nc.PublishRequest("$JS.API.STREAM.CREATE."+name, "answers", fmt.Appendf(nil, `{"name":%q}`, name)); err != nil {
			t.Fatal(err)
		}
	}
	if err := nc.FlushWithContext(within(t)); err != nil {
		t.Fatal(err)
	}
	if err := s.Stop(within(t)); err != nil {
		t.Fatal(err)
	}
	if got := kept(s.conf.StoreDir); len(got) != streams {
		t.Errorf("%d of %d requests were answered before the stop", len(got), streams)
	}
}
