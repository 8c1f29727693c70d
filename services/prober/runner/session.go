package runner

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// pingInterval is how often the other process is asked whether it works, and which plugins there are.
const pingInterval = time.Second

// session is one connection of a Client.
type session struct {
	*stream

	mu      sync.Mutex // guards what follows
	last    uint32     // the number of the latest request
	waiting map[uint32]*pending
	err     error // why it has ended
}

// pending is a request without a reply yet.
type pending struct {
	replies chan reply
	watcher func(computes bool) // may be nil
	usage   plugin.Usage
}

// reply is what ends a request: one of these.
type reply struct {
	answer plugin.Answer
	tested []events.Withheld
	err    error
}

// connect connects to the other process, and calls ready when the other process works. It returns why the connection ended.
func (c *Client) connect(ctx context.Context, ready func(*session)) error {
	conn, err := c.o.Dial(ctx)
	if err != nil {
		return err
	}
	s := &session{stream: newStream(conn), waiting: map[uint32]*pending{}}
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	ended := make(chan struct{})
	var pinging sync.WaitGroup
	pinging.Go(func() { s.ping(ended) })
	err = s.serve(c, ready)
	close(ended)
	conn.Close()
	pinging.Wait()
	s.fail(err)
	return err
}

// ping sends a ping now and then.
func (s *session) ping(ended <-chan struct{}) {
	tick := time.NewTicker(pingInterval)
	defer tick.Stop()
	for {
		select {
		case <-ended:
			return
		case <-tick.C:
		}
		if s.send(kindPing, 0, nil) != nil {
			return // serve finds the same
		}
	}
}

// serve receives frames until the connection fails.
func (s *session) serve(c *Client, ready func(*session)) error {
	if err := s.sendJSON(kindSetup, 0, c.setup()); err != nil {
		return err
	}
	for {
		if err := s.conn.SetReadDeadline(time.Now().Add(c.timing.silence)); err != nil {
			return err
		}
		k, id, body, err := s.receive()
		if err != nil {
			return explain(err, c.timing.silence)
		}
		switch k {
		case kindState:
			var now state
			if err := json.Unmarshal(body, &now); err != nil {
				return fmt.Errorf("read the list of plugins: %w", err)
			}
			now.clean()
			c.setState(now.Plugins, now.Worker)
			if ready != nil {
				ready(s)
				ready = nil
			}
		case kindAnswer:
			a, ok := parseAnswer(body)
			if !ok {
				return errors.New("an answer is invalid")
			}
			s.end(id, reply{answer: a})
		case kindComputes, kindUsage:
			s.observe(k, id, body)
		case kindTested:
			var found []events.Withheld
			if err := json.Unmarshal(body, &found); err != nil {
				return fmt.Errorf("read the tests of plugins: %w", err)
			}
			s.end(id, reply{tested: cleanWithheld(found)})
		default: // of a newer version
		}
	}
}

// observe handles what the other process says about a run before its answer.
func (s *session) observe(k kind, id uint32, body []byte) {
	s.mu.Lock()
	to := s.waiting[id]
	if to != nil && k == kindUsage {
		to.usage = parseUsage(body)
	}
	s.mu.Unlock()
	if to != nil && k == kindComputes && to.watcher != nil {
		to.watcher((&fields{rest: body}).flag())
	}
}

// begin returns a number for a request, and where its reply arrives.
func (s *session) begin(watcher func(bool)) (uint32, chan reply, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.err != nil {
		return 0, nil, s.err
	}
	s.last++
	replies := make(chan reply, 1)
	s.waiting[s.last] = &pending{replies: replies, watcher: watcher}
	return s.last, replies, nil
}

// end passes on the reply to a request, unless nobody waits for it any more.
func (s *session) end(id uint32, r reply) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if to, ok := s.waiting[id]; ok {
		delete(s.waiting, id)
		r.answer.Usage = to.usage
		to.replies <- r
	}
}

// fail ends all requests.
func (s *session) fail(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.err = err
	for _, to := range s.waiting {
		to.replies <- reply{err: err}
	}
	clear(s.waiting)
}

// run runs a plugin. When ctx ends, it waits until the plugin has ended, too.
func (s *session) run(ctx context.Context, run *events.Run, secrets []plugin.Secret, slack time.Duration) (plugin.Answer, error) {
	id, replies, err := s.begin(plugin.Watcher(ctx))
	if err != nil {
		return plugin.Answer{}, err
	}
	k, body := kindRun, func(b []byte) []byte { return appendRun(b, run) }
	if len(secrets) > 0 {
		k, body = kindRunWith, func(b []byte) []byte { return appendRun(appendSecrets(b, secrets), run) }
	}
	if err := s.send(k, id, body); err != nil {
		s.end(id, reply{})
		return plugin.Answer{}, err
	}
	late := time.NewTimer(run.Timeout.Duration() + slack)
	defer late.Stop()
	done := ctx.Done()
	for {
		select {
		case r := <-replies:
			return r.answer, r.err
		case <-done:
			done = nil
			late.Reset(slack)
			if err := s.send(kindStop, id, nil); err != nil {
				return plugin.Answer{}, err
			}
		case <-late.C:
			s.end(id, reply{})
			return plugin.Answer{}, errors.New("it did not answer")
		}
	}
}

// test tests the plugins.
func (s *session) test(ctx context.Context) ([]events.Withheld, error) {
	id, replies, err := s.begin(nil)
	if err != nil {
		return nil, err
	}
	if err := s.send(kindTest, id, nil); err != nil {
		return nil, err
	}
	select {
	case r := <-replies:
		return r.tested, r.err
	case <-ctx.Done():
		_ = s.send(kindStop, id, nil)
		return nil, ctx.Err()
	}
}

// explain puts the usual ends of a connection into words.
func explain(err error, silence time.Duration) error {
	switch {
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET):
		return errors.New("it has ended")
	case errors.Is(err, os.ErrDeadlineExceeded):
		return fmt.Errorf("it did not respond for %v", silence)
	default:
		return err
	}
}
