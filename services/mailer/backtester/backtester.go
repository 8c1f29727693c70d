package backtester

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// MostMessages is how many messages one run may have. It bounds the memory: a check with a reminder each minute sends 50,000 in a month.
const MostMessages = 250_000

// ErrTooMany says that a run has more than MostMessages. It is the asker's to remedy.
var ErrTooMany = fmt.Errorf("there would be more than %d notifications in that time; choose a shorter one", MostMessages)

// Mailer has the settings of a mailer that no file has. They mean the same as in outbox.Options.
type Mailer struct {
	Flapping int
	Remind   time.Duration
	Traits   func(recipient string) outbox.Traits
}

// Try runs a history with the configuration in force and with a proposed one, and returns how the two runs differ. It calls goOn often, and
// gives up with the first error of that function. So the caller can set a deadline, or let other work go first.
func (m Mailer) Try(h *backtest.History, inForce, proposed events.Catalog, goOn func() error) (backtest.Report, error) {
	was, err := m.Run(h, inForce, goOn)
	if err != nil {
		return backtest.Report{}, err
	}
	would, err := m.Run(h, proposed, goOn)
	if err != nil {
		return backtest.Report{}, err
	}
	would.Left = gaps(h, &inForce, &proposed)
	return backtest.Compare(h, &inForce, &proposed, was, would), nil
}

// Run returns what one configuration makes of a history, without Left. It changes neither of them.
func (m Mailer) Run(h *backtest.History, files events.Catalog, goOn func() error) (backtest.Run, error) {
	w := newWorld(m, h, timeless(files, beginningOf(h), h.Until))
	if err := w.play(goOn); err != nil {
		return backtest.Run{}, err
	}
	return backtest.Run{Stories: w.stories()}, nil
}

// beginningOf returns when a run of a history begins. Like all times of a run, it has no reading of the monotonic clock.
func beginningOf(h *backtest.History) time.Time { return h.From.UTC().Round(0).Add(-backtest.LeadIn) }
