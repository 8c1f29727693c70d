package bus

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// The first snapshot fails after some pieces, or gets no answer at all.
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
	const whole = heldPieces + 2
	for stream, first := range map[string]int{"SILENT": 0, "EARLY": 1, "LATE": heldPieces} {
		pieces, status := first, "500"
		_, err = nc.Subscribe(apiSnapshot+stream, func(m *nats.Msg) {
			var request struct {
				Deliver string `json:"deliver_subject"`
			}
			if pieces > 0 && json.Unmarshal(m.Data, &request) == nil {
				_ = m.Respond([]byte("{}"))
				for range pieces {
					_ = nc.Publish(request.Deliver, []byte("x"))
				}
				_ = nc.PublishMsg(&nats.Msg{Subject: request.Deliver, Header: nats.Header{"Status": {status}}})
			}
			pieces = whole
			status = statusDone
		})
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		err = snapshotWithRetry(t.Context(), nc, stream,
			func(packed) error { got += "start "; return nil },
			func(piece []byte) error { got += string(piece); return nil })
		want := whole
		if stream == "LATE" { // What was passed on can't be taken back.
			want = first
		}
		if (err == nil) != (want == whole) || got != "start "+strings.Repeat("x", want) {
			t.Errorf("%s: got %q, %v", stream, got, err)
		}
	}
}
