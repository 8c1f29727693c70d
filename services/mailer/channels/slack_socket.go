package channels

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/coder/websocket"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

const (
	slackPing = 10 * time.Second // between two pings, and how long a pong may take

	// Slack counts an app's connections only when one begins. So while there are others, we connect again after so many pings.
	slackRecount = 6
)

// slackSocket is one connection in Socket Mode.
type slackSocket struct {
	conn   *websocket.Conn
	call   *call // its failures hide the ticket in the socket's address
	reader *Reader

	connections atomic.Int64 // of the app, with this one, when Slack said hello
}

// slackFrame is a message from Slack.
type slackFrame struct {
	Type        string
	Connections int64  `json:"num_connections"` // of hello
	Reason      string // of disconnect
	Envelope    string `json:"envelope_id"`
	Payload     json.RawMessage
}

// dialSlack asks for the address of a socket, and connects to it. Both use the call's client, with its proxy and its authorities.
func (c *call) dialSlack(ctx context.Context, r *Reader) (*slackSocket, *Failure) {
	ctx, cancel := context.WithTimeout(ctx, 2*slackPatience)
	defer cancel()
	var refusals []saying
	for _, words := range []string{"invalid_auth", "token_revoked", "token_expired", "not_allowed_token_type", "missing_scope"} {
		refusals = append(refusals, saying{words, badLogin, "answers needs an app-level token with the scope connections:write"})
	}
	a, f := c.expecting(refusals...).slackAPI(ctx, "apps.connections.open", keyAnswers, form())
	if f != nil {
		return nil, f
	}
	var says struct{ URL string }
	if !a.read(&says) || says.URL == "" {
		return nil, c.failure(strange, "", a)
	}
	discreet := *c
	discreet.ownURL = false
	discreet.hide = hider(Settings{URL: says.URL, Values: c.values})
	conn, resp, err := websocket.Dial(ctx, says.URL, &websocket.DialOptions{HTTPClient: c.client}) //nolint:bodyclose // Dial closes it.
	if resp != nil && resp.StatusCode != http.StatusSwitchingProtocols {
		return nil, &Failure{verdict: later, Text: fmt.Sprintf("HTTP %d instead of a WebSocket; does a proxy refuse WebSockets?", resp.StatusCode)}
	}
	if err != nil {
		return nil, discreet.unanswered(ctx, err)
	}
	conn.SetReadLimit(maxLine) // A press comes with its whole message.
	return &slackSocket{conn: conn, call: &discreet, reader: r}, nil
}

// listen passes on presses until the connection ends. It returns nil if it is merely time for a new one.
func (s *slackSocket) listen(ctx context.Context, presses chan<- slackPress) *Failure {
	var both sync.WaitGroup
	defer both.Wait()
	running, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan *Failure, 2)
	both.Go(func() { ended <- s.receive(running, presses) })
	both.Go(func() { ended <- s.watch(running) })
	f := <-ended
	if f == nil {
		_ = s.conn.Close(websocket.StatusNormalClosure, "") // It waits for Slack, whose next hello then doesn't count this connection.
	}
	_ = s.conn.CloseNow()
	if ctx.Err() != nil {
		return nil
	}
	return f
}

// receive reads messages, and confirms each envelope.
func (s *slackSocket) receive(ctx context.Context, presses chan<- slackPress) *Failure {
	for {
		_, data, err := s.conn.Read(ctx)
		if err != nil {
			return s.broken(err)
		}
		var frame slackFrame
		if json.Unmarshal(data, &frame) != nil {
			continue
		}
		switch frame.Type {
		case "hello":
			s.connections.Store(frame.Connections)
		case "disconnect":
			return s.disconnected(frame.Reason)
		}
		if frame.Envelope == "" {
			continue
		}
		if p, ok := parseSlackPress(frame.Payload, s.reader.Now()); ok {
			select {
			case presses <- p:
			default:
				continue // Too many wait. Without a confirmation, Slack shows that the press has failed.
			}
		}
		if err := s.conn.Write(ctx, websocket.MessageText, asJSON(object{"envelope_id": frame.Envelope})); err != nil {
			return s.broken(err)
		}
	}
}

func (s *slackSocket) broken(err error) *Failure {
	return &Failure{verdict: later, Text: "the connection broke: " + s.call.clean(innermost(err).Error())}
}

func (s *slackSocket) disconnected(reason string) *Failure {
	switch reason {
	case "warning", "refresh_requested":
		return nil
	case "link_disabled":
		return &Failure{Fault: Misconfigured, verdict: badSetting, Text: "Socket Mode is off; turn it on in the settings of the app"}
	default:
		return &Failure{verdict: later, Text: "Slack ended the connection: " + s.call.clean(reason)}
	}
}

// watch pings Slack, because a connection that has gone silent swallows presses. Only a pong counts as working: connections that always
// break after hello must be reported, too.
func (s *slackSocket) watch(ctx context.Context) *Failure {
	for pings := 1; ; pings++ {
		if !sleep.For(ctx, s.reader.ping) {
			return s.broken(ctx.Err())
		}
		waiting, cancel := context.WithTimeout(ctx, s.reader.ping)
		err := s.conn.Ping(waiting)
		cancel()
		switch {
		case err != nil:
			return &Failure{verdict: later, Text: "the connection has gone silent"}
		case s.connections.Load() <= 1:
			s.reader.Works()
		case pings < slackRecount:
			s.reader.Shared()
		default:
			return nil
		}
	}
}
