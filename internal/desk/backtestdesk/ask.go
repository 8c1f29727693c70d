package backtestdesk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ErrFailed is in every error of Ask.
var ErrFailed = errors.New("the files could not be tried on the past")

var (
	errNoMailer = errors.New("no mailer answers")
	errLost     = errors.New("the mailer has stopped answering; dmonitor status shows whether a node is down")
	errTooSlow  = errors.New("the mailer is busy, or the period has too many outages; try again, or with a shorter period")
)

// retryAfter is the pause before Ask looks again for a majority or a mailer.
const retryAfter = 250 * time.Millisecond

// Proposal is what somebody wants to try.
type Proposal struct {
	Source events.Contribution // it takes the place of the source with the same Node, if there is one
	Files  fs.FS               // of that source, for the lines in the report
	Since  Since
	By     string // the person
	Node   string // where she asks
	Now    func() time.Time
}

// Ask lets a mailer run a backtest, and writes the audit's entry. It needs a bus with the rights of a node.
func Ask(ctx context.Context, b *bus.Bus, p Proposal) (*backtest.Report, error) {
	return asker{b, defaultTiming}.ask(ctx, p)
}

type asker struct {
	bus    *bus.Bus
	timing timing
}

func (a asker) ask(ctx context.Context, p Proposal) (*backtest.Report, error) {
	ctx, stop := context.WithTimeout(ctx, a.timing.ask)
	defer stop()
	report, err := a.try(ctx, p)
	if errors.Is(err, errLost) {
		report, err = a.try(ctx, p)
	}
	if err == nil {
		err = a.audit(ctx, p)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFailed, err)
	}
	report.Locate(func(file, key string) int { return lineIn(p.Files, file, key) })
	return report, nil
}

// try makes one attempt.
func (a asker) try(ctx context.Context, p Proposal) (*backtest.Report, error) {
	source, err := json.Marshal(withoutSecrets(p.Source))
	if err != nil {
		return nil, fmt.Errorf("encode the configuration: %w", err)
	}
	if err := a.awaitMajority(ctx); err != nil {
		return nil, fmt.Errorf("there is no majority, so the history may be incomplete: %w", err)
	}
	var data []byte
	isStarting := func(err error) bool { return errors.Is(err, errNoMailer) }
	err = retry(ctx, a.timing.starting, isStarting, func() (err error) {
		data, err = a.converse(ctx, request{Format: settingsFormat, By: p.By, Since: p.Since}, source)
		return err
	})
	if errors.Is(err, errNoMailer) {
		return nil, fmt.Errorf("%w; is a node with dmonitor run up? dmonitor nodes lists the nodes and their versions", err)
	}
	if err != nil {
		return nil, err
	}
	return decodeAnswer(data)
}

func (a asker) awaitMajority(ctx context.Context) error {
	return retry(ctx, a.timing.majority, func(error) bool { return true }, func() error { return a.bus.Majority(ctx) })
}

// retry calls do until it succeeds, its error is final, or some time is over. It returns the last error of do.
func retry(ctx context.Context, patience time.Duration, mayPass func(error) bool, do func() error) error {
	ctx, stop := context.WithTimeout(ctx, patience)
	defer stop()
	for {
		err := do()
		if err == nil || !mayPass(err) {
			return err
		}
		if !sleep.For(ctx, retryAfter) {
			return err
		}
	}
}

// converse sends a request, and replies to the mailer until it has the whole answer.
func (a asker) converse(ctx context.Context, r request, source []byte) (whole []byte, _ error) {
	nc := a.bus.Conn()
	inbox, err := nc.SubscribeSync(nc.NewInbox())
	if err != nil {
		return nil, fmt.Errorf("ask a mailer: %w", err)
	}
	defer func() { _ = inbox.Unsubscribe() }() // It fails only if the connection is closed.
	question, _ := json.Marshal(r)             // It has only plain fields.
	if err := nc.PublishRequest(subject, inbox.Subject, question); err != nil {
		return nil, fmt.Errorf("ask a mailer: %w", err)
	}
	for {
		msg, err := a.next(ctx, inbox)
		if err != nil {
			return nil, err
		}
		step := msg.Header.Get(stepHeader)
		var piece []byte
		if step == stepFetch {
			piece, source = cutPiece(source)
		}
		_ = msg.Respond(piece) // Without the reply the mailer gives up, and then it is silent.
		if step != stepAnswer {
			continue
		}
		if len(msg.Data) == 0 {
			return whole, nil
		}
		whole = append(whole, msg.Data...)
	}
}

// cutPiece splits off what goes into one message.
func cutPiece(data []byte) (piece, rest []byte) {
	n := min(len(data), pieceSize)
	return data[:n], data[n:]
}

// next waits for the mailer's next message.
func (a asker) next(ctx context.Context, inbox *nats.Subscription) (*nats.Msg, error) {
	waiting, stop := context.WithTimeout(ctx, a.timing.silence)
	defer stop()
	msg, err := inbox.NextMsgWithContext(waiting)
	switch {
	case err == nil:
		return msg, nil
	case errors.Is(err, nats.ErrNoResponders):
		return nil, errNoMailer
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return nil, errTooSlow
	case ctx.Err() != nil:
		return nil, ctx.Err()
	}
	return nil, errLost
}

func decodeAnswer(data []byte) (*backtest.Report, error) {
	var got answer
	if err := json.Unmarshal(data, &got); err != nil {
		return nil, fmt.Errorf("read the mailer's answer: %w", err)
	}
	if got.Report == nil {
		return nil, errors.New(events.CleanText(got.Error, events.MaxReason))
	}
	return got.Report, nil
}

// settingsFormat is the oldest format that gets none of today's settings wrong. So --since goes on working during an upgrade to a
// release that adds no such setting.
const settingsFormat = 7

func (a asker) audit(ctx context.Context, p Proposal) error {
	ctx, stop := context.WithTimeout(ctx, a.timing.majority)
	defer stop()
	return desk.Audit(ctx, a.bus, store.AuditEntry{
		Time: p.Now(), Kind: store.AuditSource, By: p.By, Action: "tried files for", Target: p.Source.Name(), Node: p.Node,
		Detail: "since " + p.Since.String(),
	})
}
