package bus

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A snapshot is a stream as the server packs it: its messages with their sequences and times, and its consumers with their
// positions. The Go client can't take or restore one. So this file uses the server's API, as the nats command-line tool does.
const (
	apiSnapshot = events.JetStreamAPI + "STREAM.SNAPSHOT."
	apiRestore  = events.JetStreamAPI + "STREAM.RESTORE."
	statusDone  = "204"
)

// Time limits while a snapshot is copied. The server gives up if nothing moves for 5 s.
const (
	chunkWait  = 10 * time.Second // until the server accepts one piece
	finishWait = time.Minute      // until the restored stream is checked and open
	reachTries = 40               // of 50 ms each: until all servers know the route to the member that receives the pieces
	reachPause = 50 * time.Millisecond
)

// packed is the server's description of a snapshot. It comes before the pieces.
type packed struct {
	Config jetstream.StreamConfig `json:"config"`
	State  json.RawMessage        `json:"state"`
}

// snapshot requests a snapshot of a stream, and passes the pieces to take, one at a time and in order. It returns after the
// last one. They come from the stream's leader, which may be far away, and have pieceBytes each.
func snapshot(ctx context.Context, nc *nats.Conn, stream string, pieceBytes int, start func(packed) error, take func([]byte) error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	inbox := nc.NewInbox()
	sub, err := nc.SubscribeSync(inbox)
	if err != nil {
		return fmt.Errorf("pack stream %s: %w", stream, err)
	}
	defer func() { _ = sub.Unsubscribe() }() // fails only if the connection is closed
	var p packed
	request := map[string]any{"deliver_subject": inbox, "chunk_size": pieceBytes, "window_size": replica.Window}
	if err := callAPI(ctx, nc, apiSnapshot+stream, request, &p); err != nil {
		return fmt.Errorf("pack stream %s: %w", stream, err)
	}
	if err := start(p); err != nil {
		return err
	}
	for {
		wait, stop := context.WithTimeout(ctx, chunkWait)
		msg, err := sub.NextMsgWithContext(wait)
		stop()
		if err != nil {
			return fmt.Errorf("pack stream %s: %w", stream, err)
		}
		if len(msg.Data) == 0 {
			if status := msg.Header.Get("Status"); status != "" && status != statusDone {
				return fmt.Errorf("pack stream %s: %s %s", stream, status, msg.Header.Get("Description"))
			}
			return nil
		}
		if err := take(msg.Data); err != nil {
			return err
		}
		if msg.Reply != "" {
			_ = nc.Publish(msg.Reply, nil) // without this reply the server stops after some pieces, and reports that
		}
	}
}

// restoring is a stream that is being restored.
type restoring struct {
	nc      *nats.Conn
	stream  string
	subject string // where the pieces go
	begun   bool
}

// restore begins to restore a stream, which must not exist, with the given settings.
func restore(ctx context.Context, nc *nats.Conn, config jetstream.StreamConfig, state json.RawMessage) (*restoring, error) {
	var answer struct {
		Deliver string `json:"deliver_subject"`
	}
	err := callAPI(ctx, nc, apiRestore+config.Name, map[string]any{"config": config, "state": state}, &answer)
	if err != nil {
		return nil, fmt.Errorf("restore stream %s: %w", config.Name, err)
	}
	return &restoring{nc: nc, stream: config.Name, subject: answer.Deliver}, nil
}

// send sends one piece and waits until the server has accepted it.
func (r *restoring) send(ctx context.Context, piece []byte) error {
	var err error
	for range reachTries {
		wait, stop := context.WithTimeout(ctx, chunkWait)
		var msg *nats.Msg
		msg, err = r.nc.RequestWithContext(wait, r.subject, piece)
		stop()
		if errors.Is(err, nats.ErrNoResponders) && !r.begun {
			if sleep.For(ctx, reachPause) {
				continue
			}
		}
		if err == nil && len(msg.Data) > 0 { // the reply to an accepted piece is empty
			err = apiError(msg.Data)
		}
		break
	}
	r.begun = true
	if err != nil {
		return fmt.Errorf("restore stream %s: %w", r.stream, err)
	}
	return nil
}

// finish sends the end of the snapshot, and returns when the stream exists.
func (r *restoring) finish(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, finishWait)
	defer stop()
	msg, err := r.nc.RequestWithContext(ctx, r.subject, nil)
	if err == nil {
		err = apiError(msg.Data)
	}
	if err != nil {
		return fmt.Errorf("restore stream %s: %w", r.stream, err)
	}
	return nil
}

// apiError returns the error in a reply of the server; nil if there is none.
func apiError(data []byte) error {
	var answer struct {
		Error *jetstream.APIError `json:"error"`
	}
	if err := json.Unmarshal(data, &answer); err != nil {
		return fmt.Errorf("read the answer: %w", err)
	}
	if answer.Error != nil {
		return answer.Error
	}
	return nil
}

// callAPI sends a request to the server's API, and decodes the reply into answer unless that is nil. If the server refuses, it
// returns an APIError.
func callAPI(ctx context.Context, nc *nats.Conn, subject string, request, answer any) error {
	ctx, stop := context.WithTimeout(ctx, callWait)
	defer stop()
	return awaitAPI(ctx, nc, subject, request, answer)
}

// awaitAPI is callAPI without a time limit of its own.
func awaitAPI(ctx context.Context, nc *nats.Conn, subject string, request, answer any) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	msg, err := nc.RequestWithContext(ctx, subject, body)
	if err == nil {
		err = apiError(msg.Data)
	}
	if err != nil || answer == nil {
		return err
	}
	return json.Unmarshal(msg.Data, answer)
}

// copyStream copies a stream from one server to another, where it must not exist. settle returns the settings that it gets
// there.
func copyStream(ctx context.Context, from, to *nats.Conn, stream string, settle func(jetstream.StreamConfig) jetstream.StreamConfig) error {
	var r *restoring
	err := snapshot(ctx, from, stream, replica.Window, // Only one piece is on its way at a time.
		func(p packed) (err error) {
			r, err = restore(ctx, to, settle(p.Config), p.State)
			return err
		},
		func(piece []byte) error { return r.send(ctx, piece) })
	if err != nil {
		return err
	}
	return r.finish(ctx)
}
