package store

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/klauspost/compress/s2"
	snapshots "github.com/nats-io/nats-server/v2/server/archive"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// epoch is a time on a machine that has booted without a clock.
var epoch = time.Unix(3600, 0)

// dated is a message in a small log.
type dated struct {
	Subject string
	Data    []byte
	Stored  time.Time
}

// backdate makes a stream have only these messages, numbered from 1, and no consumers. It needs a snapshot, because the server dates all
// other messages itself.
func backdate(ctx context.Context, js jetstream.JetStream, name string, log ...dated) error {
	ctx, stop := context.WithTimeout(ctx, testrun.Patience())
	defer stop()
	stream, err := js.Stream(ctx, name)
	if err != nil {
		return err
	}
	state := map[string]int{"messages": len(log), "first_seq": 1, "last_seq": len(log)}
	snapshot, packErr := snapshotOf(state, log)
	request, err := json.Marshal(map[string]any{"config": stream.CachedInfo().Config, "state": state})
	if err = errors.Join(err, packErr); err != nil {
		return err
	}
	for range 5 { // The node may create the missing stream first.
		if err = js.DeleteStream(ctx, name); err != nil {
			break
		}
		if err = restoreStream(ctx, js.Conn(), name, request, snapshot); err == nil {
			return nil
		}
	}
	return fmt.Errorf("replace stream %s: %w", name, err)
}

func snapshotOf(state map[string]int, log []dated) ([]byte, error) {
	head, err := json.Marshal(state)
	var out bytes.Buffer
	packed := s2.NewWriter(&out)
	w := snapshots.NewWriter(packed)
	for seq, m := range append([]dated{{"state.json", head, time.Now()}}, log...) {
		h := snapshots.Header{Name: m.Subject, Sequence: uint64(seq), Timestamp: m.Stored.UnixNano(), PayloadSize: int64(len(m.Data))}
		err = errors.Join(err, w.WriteHeader(&h))
		_, failed := w.Write(m.Data)
		err = errors.Join(err, failed)
	}
	err = errors.Join(err, w.WriteHeader(&snapshots.Header{}), w.Close(), packed.Close())
	return out.Bytes(), err
}

func restoreStream(ctx context.Context, nc *nats.Conn, name string, request, snapshot []byte) error {
	var answer struct {
		To    string              `json:"deliver_subject"`
		Error *jetstream.APIError `json:"error"`
	}
	answer.To = events.JetStreamAPI + "STREAM.RESTORE." + name
	for _, data := range [][]byte{request, snapshot, nil} {
		reply, err := nc.RequestWithContext(ctx, answer.To, data)
		if err != nil {
			return err
		}
		_ = json.Unmarshal(reply.Data, &answer) // The reply to the snapshot is empty.
		if answer.Error != nil {
			return answer.Error
		}
	}
	return nil
}
