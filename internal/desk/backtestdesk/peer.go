package backtestdesk

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// peer is the asker, as a mailer sees it.
type peer struct {
	nc     *nats.Conn
	inbox  string
	timing timing
}

// say sends one message, and returns the reply.
func (p peer) say(ctx context.Context, step string, data []byte) ([]byte, error) {
	ctx, stop := context.WithTimeout(ctx, p.timing.silence)
	defer stop()
	reply, err := p.nc.RequestMsgWithContext(ctx, &nats.Msg{Subject: p.inbox, Header: nats.Header{stepHeader: {step}}, Data: data})
	if err != nil {
		return nil, err
	}
	return reply.Data, nil
}

// watch sends signs of life. It returns when the asker is gone, or ctx has ended.
func (p peer) watch(ctx context.Context) {
	for {
		if !sleep.For(ctx, p.timing.working) {
			return
		}
		if _, err := p.say(ctx, stepWorking, nil); err != nil {
			return
		}
	}
}

// fetch returns the proposed source.
func (p peer) fetch(ctx context.Context) (source events.Contribution, _ error) {
	var whole []byte
	for {
		piece, err := p.say(ctx, stepFetch, nil)
		if err != nil {
			return source, fmt.Errorf("fetch the configuration: %w", err)
		}
		if len(piece) == 0 {
			break
		}
		whole = append(whole, piece...)
		if len(whole) > mostSource {
			return source, fmt.Errorf("the configuration is too large for a trial: more than %d MiB", mostSource>>20)
		}
	}
	err := json.Unmarshal(whole, &source)
	if err == nil {
		err = source.Validate()
	}
	if err != nil {
		return source, fmt.Errorf("read the configuration: %w", err)
	}
	return source, nil
}

// send sends an answer in pieces, and an empty one at the end.
func (p peer) send(ctx context.Context, rest []byte) error {
	for {
		var piece []byte
		piece, rest = cutPiece(rest)
		_, err := p.say(ctx, stepAnswer, piece)
		if err != nil || len(piece) == 0 {
			return err
		}
	}
}
