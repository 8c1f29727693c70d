package runner

import (
	"encoding/json"
	"fmt"
	"net"
	"sync"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

// kind says what a frame is.
type kind byte

const (
	kindSetup    kind = iota + 1 // from the prober, first: setup
	kindRun                      // from the prober: events.Run
	kindStop                     // from the prober: end that run
	kindTest                     // from the prober: test the plugins
	kindPing                     // from the prober, each second
	kindAnswer                   // to kindRun: plugin.Answer
	kindTested                   // to kindTest: []events.Withheld
	kindState                    // to kindSetup and kindPing: state
	kindRunWith                  // from the prober: secrets, and then as kindRun; a process that doesn't know it runs nothing
	kindComputes                 // before kindAnswer: whether the plugin computes or sleeps
	kindUsage                    // before kindAnswer, unless it is zero: plugin.Usage
)

// stream sends and receives frames. Send is safe for concurrent use; receive isn't.
type stream struct {
	conn net.Conn
	in   *frames.Reader

	sending sync.Mutex
	out     []byte
}

func newStream(conn net.Conn) *stream { return &stream{conn: conn, in: frames.NewReader(conn)} }

// send sends a frame, whose body is what add appends.
func (s *stream) send(k kind, id uint32, add func([]byte) []byte) error {
	s.sending.Lock()
	defer s.sending.Unlock()
	b := frames.Begin(s.out[:0], id, byte(k))
	if add != nil {
		b = add(b)
	}
	if len(b) > 64<<10 {
		s.out = nil // rare
	} else {
		s.out = b
	}
	if len(b) > frames.MaxFrame {
		return fmt.Errorf("a frame of %d bytes, at most %d are allowed", len(b), frames.MaxFrame)
	}
	_, err := s.conn.Write(frames.End(b))
	return err
}

// sendJSON sends a frame whose body is v as JSON.
func (s *stream) sendJSON(k kind, id uint32, v any) error {
	body, err := json.Marshal(v)
	if err != nil {
		return fmt.Errorf("encode a frame: %w", err)
	}
	return s.send(k, id, func(b []byte) []byte { return append(b, body...) })
}

// receive returns the next frame. Its body is valid until the next call.
func (s *stream) receive() (k kind, id uint32, body []byte, err error) {
	f, err := s.in.Next()
	return kind(f.Kind), f.Run, f.Body, err
}
