// Package follow passes on the events of the outage log in order, and leaves none out.
//
// Every event comes from the log. A published event is only a reason to read, because it may come twice or not at all. If a node can't
// answer, because it is cut off, the next one in DMONITOR_BUS_URL is asked.
package follow

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// After a sign of news, the node's copy may need a moment. So the pauses between readings begin short, and double.
const (
	shortestPause = 100 * time.Millisecond
	longestPause  = 5 * time.Second
)

const (
	retryPause   = time.Second
	leastRetries = 3
	// After a refusal, the connection pauses for some seconds. Then it reads the credentials again, which somebody may have renewed.
	refusedPatience = 20 * time.Second
)

// ErrRefused means that the credentials have stopped working. Waiting wouldn't help, and the caller's program would look healthy meanwhile.
var ErrRefused = errors.New("the nodes refuse these credentials")

// A Follower reads the log from a position on.
type Follower struct {
	Bus  *bus.Bus
	Last Position // of the last event that was passed on
	Show func(bus.Committed)
	Warn func(string)

	gone Position // the last one that the log lacked
}

// Since returns the events from a time on. The Follower goes on after them, or at the log's end if there are none.
func (f *Follower) Since(ctx context.Context, since time.Time) (history []bus.Committed, err error) {
	err = f.onAnyNode(ctx, func(ctx context.Context) (err error) {
		history = nil
		if f.Last.Seq, f.Last.Stored, err = f.Bus.OutagesEnd(ctx); err != nil {
			return err
		}
		return f.Bus.Outages(ctx, since, func(c bus.Committed) error {
			history = append(history, c)
			f.Last = PositionOf(c)
			return nil
		})
	})
	return history, err
}

// CatchUp passes on the events that are stored by now.
func (f *Follower) CatchUp(ctx context.Context) error { return f.onAnyNode(ctx, f.read) }

// Run passes on events until ctx ends, or the nodes keep refusing the credentials.
func (f *Follower) Run(ctx context.Context) error {
	news := make(chan struct{}, 1)
	wake := func() {
		select {
		case news <- struct{}{}:
		default: // A reading is due already.
		}
	}
	f.Bus.OnReconnect(wake)
	sub, err := f.Bus.Handle(events.AllOutages, func([]byte, func([]byte) error) error { wake(); return nil })
	if err != nil {
		return err
	}
	defer sub.Stop()
	failed := false
	accepted := time.Now()
	for pause := shortestPause; ; {
		err := f.CatchUp(ctx)
		refused := errors.Is(err, ErrRefused)
		if !refused {
			accepted = time.Now()
		}
		switch {
		case ctx.Err() != nil:
			return nil
		case refused && time.Since(accepted) > refusedPatience:
			return err
		case err != nil && !failed:
			f.Warn(fmt.Sprintf("can't read the outages: %v; trying again until a node answers", err))
		case err == nil && failed:
			f.Warn("the outages can be read again")
		}
		failed = err != nil
		select {
		case <-news:
			pause = shortestPause
		case <-time.After(pause):
			pause = min(2*pause, longestPause)
		case <-ctx.Done():
			return nil
		}
	}
}

func (f *Follower) read(ctx context.Context) error {
	from := f.Last
	gone, err := f.Bus.OutagesAfter(ctx, from.Seq, from.Stored, func(c bus.Committed) {
		f.Show(c)
		f.Last = PositionOf(c)
	})
	if gone && f.gone != from {
		f.gone = from
		f.Warn(fmt.Sprintf("the history has no event at %s: it has expired, or a backup was restored; going on with the events that were stored later", from))
	}
	return err
}

// onAnyNode calls try with one node after the other, until it succeeds.
func (f *Follower) onAnyNode(ctx context.Context, try func(context.Context) error) error {
	nc := f.Bus.Conn()
	nodes := len(nc.Servers())
	for left := max(nodes, leastRetries); ; left-- {
		before := nc.ConnectedServerId()
		err := f.explain(try(ctx))
		if err == nil || left == 0 || ctx.Err() != nil {
			return err
		}
		sameNode := before != "" && before == nc.ConnectedServerId()
		if sameNode && nodes > 1 {
			_ = nc.ForceReconnect() // fails only if the connection is closed
		}
		sleep.For(ctx, retryPause)
	}
}

// explain replaces the error of a request by its cause, if the connection knows one.
func (f *Follower) explain(err error) error {
	switch refusal := f.Bus.Refused(); {
	case err == nil:
		return nil
	case f.Bus.Conn().IsConnected():
		return err
	case refusal != nil:
		return fmt.Errorf("%w: %w", ErrRefused, refusal)
	default:
		return bus.ErrNotConnected
	}
}
