package bus

import (
	"encoding/json"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// The first request comes while the stream has no leader.
func TestSnapshotIsAskedForAgain(t *testing.T) {
	testrun.Long(t, "waits for a time-out")
	t.Parallel()
	srv, err := server.NewServer(&server.Options{DontListen: true, NoSigs: true})
	if err != nil {
		t.Fatal(err)
	}
	srv.Start()
	defer srv.Shutdown()
	nc, err := nats.Connect("", nats.InProcessServer(srv))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	hasLeader := false
	_, err = nc.Subscribe(apiSnapshot+"LOG", func(m *nats.Msg) {
		var request struct {
			Deliver string `json:"deliver_subject"`
		}
		if hasLeader && json.Unmarshal(m.Data, &request) == nil {
			_ = m.Respond([]byte("{}"))
			_ = nc.Publish(request.Deliver, []byte("piece"))
			_ = nc.Publish(request.Deliver, nil)
		}
		hasLeader = true
	})
	if err != nil {
		t.Fatal(err)
	}
	got := ""
	err = snapshot(t.Context(), nc, "LOG", 1024, func(packed) error { return nil }, func(piece []byte) error {
		got += string(piece)
		return nil
	})
	if err != nil || got != "piece" {
		t.Errorf("got %q, %v", got, err)
	}
}
