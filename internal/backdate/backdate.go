// Package backdate gives tests a log whose messages were stored at chosen times. Only a snapshot can do that: the server dates all other
// messages itself.
package backdate

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/klauspost/compress/s2"
	"github.com/nats-io/nats-server/v2/server/archive"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Epoch is a time on a machine that has booted without a clock.
var Epoch = time.Unix(3600, 0)

// A Message is one in a small log.
type Message struct {
	Subject string
	Data    []byte
	Stored  time.Time
}

// Replace makes a stream have only these messages, numbered from 1, and no consumers.
func Replace(ctx context.Context, js jetstream.JetStream, name string, log ...Message) error {
	stream, err := js.Stream(ctx, name)
	if err != nil {
		return err
	}
	state := map[string]int{"messages": len(log), "first_seq": 1, "last_seq": len(log)}
	snapshot, packErr := pack(state, log)
	request, err := json.Marshal(map[string]any{"config": stream.CachedInfo().Config, "state": state})
	if err = errors.Join(err, packErr); err != nil {
		return err
	}
	for range 5 { // The node may create the missing stream first.
		if err = js.DeleteStream(ctx, name); err != nil {
			break
		}
		if err = restore(ctx, js.Conn(), name, request, snapshot); err == nil {
			return nil
		}
	}
	return fmt.Errorf("replace stream %s: %w", name, err)
}

func pack(state map[string]int, log []Message) ([]byte, error) {
	head, err := json.Marshal(state)
	var out bytes.Buffer
	packed := s2.NewWriter(&out)
	w := archive.NewWriter(packed)
	for seq, m := range append([]Message{{"state.json", head, time.Now()}}, log...) {
		h := archive.Header{Name: m.Subject, Sequence: uint64(seq), Timestamp: m.Stored.UnixNano(), PayloadSize: int64(len(m.Data))}
		err = errors.Join(err, w.WriteHeader(&h))
		_, failed := w.Write(m.Data)
		err = errors.Join(err, failed)
	}
	err = errors.Join(err, w.WriteHeader(&archive.Header{}), w.Close(), packed.Close())
	return out.Bytes(), err
}

func restore(ctx context.Context, nc *nats.Conn, name string, request, snapshot []byte) error {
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
