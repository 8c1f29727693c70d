package backtestdesk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/internal/view/pastweeks"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostWaiting is how many requests may wait while a mailer runs a backtest.
const mostWaiting = 3

var (
	errBusy  = errors.New("too many trials at once; try again in a moment")
	errOlder = errors.New("it runs an older dmonitor than the one that has read the files; finish the upgrade")
	errPanic = errors.New("dmonitor has a bug, which that node's log describes; please report it")
)

// Try runs a history with two configurations. It calls goOn often, and gives up with its first error.
type Try func(h *backtest.History, inForce, proposed events.Catalog, goOn func() error) (backtest.Report, error)

// Server runs backtests in a mailer.
type Server struct {
	Bus  *bus.Bus
	Node string
	Try  Try
	Busy func() bool // reports whether notifications wait for the processor
	Now  func() time.Time
	Log  zerolog.Logger

	timing timing // zero: defaultTiming
}

// Run takes requests until ctx ends. Whoever is waiting then hears nothing more, and asks another mailer.
func (s Server) Run(ctx context.Context) error {
	if s.timing == (timing{}) {
		s.timing = defaultTiming
	}
	requests := make(chan *nats.Msg, 64)
	sub, err := s.Bus.Conn().ChanQueueSubscribe(subject, queue, requests)
	if err != nil {
		return fmt.Errorf("subscribe: %w", err)
	}
	var running sync.WaitGroup
	defer running.Wait()
	defer func() { _ = sub.Unsubscribe() }() // It fails only if the connection is closed.
	q := newLine()
	for {
		select {
		case <-ctx.Done():
			return nil
		case msg := <-requests:
			if msg.Reply != "" {
				running.Go(func() { s.serve(ctx, q, msg) })
			}
		}
	}
}

// line lets one backtest run, and a few wait.
type line struct{ places, turn chan struct{} }

func newLine() line {
	return line{places: make(chan struct{}, 1+mostWaiting), turn: make(chan struct{}, 1)}
}

// await waits for a backtest's turn. leave ends it.
func (l line) await(ctx context.Context) (leave func(), err error) {
	select {
	case l.places <- struct{}{}:
	default:
		return nil, errBusy
	}
	select {
	case l.turn <- struct{}{}:
		return func() { <-l.turn; <-l.places }, nil
	case <-ctx.Done():
		<-l.places
		return nil, ctx.Err()
	}
}

// serve answers one request, unless its asker goes away.
func (s Server) serve(ctx context.Context, q line, msg *nats.Msg) {
	to := peer{s.Bus.Conn(), msg.Reply, s.timing}
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, gone := context.WithCancel(ctx)
	defer gone()
	watching.Go(func() { to.watch(ctx); gone() })

	report, err := s.takeTurn(ctx, q, to, msg.Data)
	if ctx.Err() != nil {
		return
	}
	if err := to.send(ctx, s.encode(report, err)); err != nil {
		s.Log.Debug().Err(err).Msg("can't send the result of a trial on the past")
	}
}

func (s Server) takeTurn(ctx context.Context, q line, to peer, question []byte) (*backtest.Report, error) {
	var r request
	if err := json.Unmarshal(question, &r); err != nil {
		return nil, fmt.Errorf("read the request: %w", err)
	}
	if r.Format > events.Format {
		return nil, errOlder
	}
	leave, err := q.await(ctx)
	if err != nil {
		return nil, err
	}
	defer leave()
	ctx, stop := context.WithTimeout(ctx, s.timing.run)
	defer stop()
	s.Log.Info().Msgf("%s tries a configuration on the past, since %s", events.Excerpt(r.By), r.Since)
	report, err := s.run(ctx, to, r.Since)
	if err != nil && ctx.Err() != nil {
		return nil, fmt.Errorf("it gave up after %s; try a shorter period", events.Span(s.timing.run))
	}
	return report, err
}

// run reads all that a backtest needs, and runs it. The process also notifies people, so a panic must not end it.
func (s Server) run(ctx context.Context, to peer, since Since) (_ *backtest.Report, err error) {
	defer func() {
		if p := recover(); p != nil {
			s.Log.Error().Msgf("a trial on the past has panicked: %v\n%s", p, debug.Stack())
			err = errPanic
		}
	}()
	source, err := to.fetch(ctx)
	if err != nil {
		return nil, err
	}
	sources, err := s.Bus.Sources(ctx)
	if err != nil {
		return nil, err
	}
	until := s.Now().Round(0)
	from := since.from(until)
	if !from.Before(until) {
		return nil, fmt.Errorf("%s is in the future there; are the clocks right?", since)
	}
	history, err := pastweeks.ReadHistory(ctx, s.Bus, from, until)
	if err != nil {
		return nil, err
	}
	inForce, proposed := catalogs(sources, source)
	report, err := s.Try(history, inForce, proposed, newPace(ctx, s.Busy).goOn)
	return &report, err
}

// catalogs returns the configuration in force, and the one in which a source is added or replaced.
func catalogs(sources []events.Contribution, source events.Contribution) (inForce, proposed events.Catalog) {
	var before []events.Contribution
	after := []events.Contribution{source}
	for _, c := range sources {
		c = withoutSecrets(c) // The proposed source has none, which must not count as a change.
		before = append(before, c)
		if c.Node != source.Node {
			after = append(after, c)
		}
	}
	return events.Merge(before), events.Merge(after)
}

// encode returns the answer that has a report, or else an error.
func (s Server) encode(report *backtest.Report, err error) []byte {
	var data []byte
	if err == nil {
		data, err = json.Marshal(answer{Report: report})
	}
	if len(data) > mostAnswer {
		err = fmt.Errorf("the result has more than %d MiB; try a shorter period, or a smaller change", mostAnswer>>20)
	}
	if err != nil {
		data, _ = json.Marshal(answer{Error: fmt.Sprintf("the mailer on %s: %v", s.Node, err)}) // A string can always be encoded.
	}
	return data
}
