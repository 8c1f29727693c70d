package slacktest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

// presser is the id of whoever presses a button.
const presser = "U0PRESSER"

const pingEvery = 5 * time.Second

type socket struct {
	conn   *websocket.Conn
	silent atomic.Bool
}

func (k *socket) send(frame object) {
	if !k.silent.Load() {
		_ = wsjson.Write(context.Background(), k.conn, frame) // Slack doesn't repeat it either.
	}
}

func (k *socket) ping(ctx context.Context) {
	for !k.silent.Load() && k.conn.Ping(ctx) == nil {
		if !sleep.For(ctx, pingEvery) {
			return
		}
	}
}

func (s *Server) serveSocket(ctx context.Context, w http.ResponseWriter, r *http.Request) {
	k := s.accept(w, r)
	if k == nil {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go k.ping(ctx)
	for {
		var says struct {
			Envelope string `json:"envelope_id"`
		}
		if wsjson.Read(ctx, k.conn, &says) != nil {
			break
		}
		s.mu.Lock()
		s.state.Confirmed = append(s.state.Confirmed, says.Envelope)
		s.mu.Unlock()
	}
	_ = k.conn.CloseNow()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sockets = slices.DeleteFunc(s.sockets, func(other *socket) bool { return other == k })
}

// accept opens a socket, once for each ticket, and says hello.
func (s *Server) accept(w http.ResponseWriter, r *http.Request) *socket {
	s.mu.Lock()
	defer s.mu.Unlock()
	ticket := r.URL.Query().Get("ticket")
	if !s.tickets[ticket] {
		http.Error(w, "invalid ticket", http.StatusUnauthorized)
		return nil
	}
	delete(s.tickets, ticket)
	k := &socket{}
	var err error
	k.conn, err = websocket.Accept(w, r, &websocket.AcceptOptions{
		OriginPatterns: []string{"api.slack.com"}, // slack-go sends this header.
		OnPingReceived: func(context.Context, []byte) bool { return !k.silent.Load() },
	})
	if err != nil {
		return nil
	}
	s.sockets = append(s.sockets, k)
	s.state.Opened++
	k.send(object{"type": "hello", "num_connections": len(s.sockets), "connection_info": object{"app_id": "A0123456789"}})
	return k
}

// Press presses the nth button of a message, and returns the id of the envelope. Only one of the sockets gets it, perhaps a silent one.
func (s *Server) Press(m Message, n int, name string) (envelope string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.presses++
	envelope = fmt.Sprint("envelope-", s.presses)
	if len(s.sockets) == 0 {
		return envelope
	}
	s.sockets[s.presses%len(s.sockets)].send(object{"type": "interactive", "envelope_id": envelope, "payload": object{
		"type":      "block_actions",
		"user":      object{"id": presser, "username": name, "name": name},
		"channel":   object{"id": m.Channel},
		"container": object{"type": "message", "channel_id": m.Channel, "message_ts": m.TS},
		"message":   object{"type": "message", "ts": m.TS, "text": m.Text, "blocks": json.RawMessage(m.Blocks)},
		"actions":   []object{{"type": "button", "block_id": "b1", "action_id": m.Buttons[n].ID, "value": m.Buttons[n].Value}},
	}})
	return envelope
}

// Silence makes the open sockets send nothing any more, not even a pong. They stay open, and swallow presses.
func (s *Server) Silence() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, k := range s.sockets {
		k.silent.Store(true)
	}
}

// Disconnect announces the end of the open sockets, with a reason such as refresh_requested.
func (s *Server) Disconnect(reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, k := range s.sockets {
		k.send(object{"type": "disconnect", "reason": reason})
	}
}
