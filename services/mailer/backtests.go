package mailer

import (
	"context"

	"github.com/dmonitor/dmonitor/internal/desk/backtestdesk"
	"github.com/dmonitor/dmonitor/services/mailer/backtester"
)

// runBacktests answers dmonitor validate --since and dmonitor apply --since, until ctx ends. It never enters the loop.
func (m *Mailer) runBacktests(ctx context.Context) error {
	busy := func() bool { return len(m.steps) > 0 }
	likeThis := backtester.Mailer{Flapping: m.flapping, Remind: m.remind, Traits: m.traits()}
	return backtestdesk.Server{Bus: m.bus, Node: m.node, Try: likeThis.Try, Busy: busy, Now: m.now, Log: m.log}.Run(ctx)
}
