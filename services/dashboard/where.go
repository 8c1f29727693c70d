package dashboard

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/rules/paths"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// diagnosesEvery is how often a board asks for new diagnoses. Their stream announces nothing, and one request covers all outages.
	diagnosesEvery = time.Second
	// narrowPaths is how many paths fit beside the column at the right of a page.
	narrowPaths = 5
)

// readDiagnoses passes to the board the diagnoses after a sequence or, if that is 0, since a time. The board keeps no traces.
func (w *watcher) readDiagnoses(ctx context.Context, seq uint64, since time.Time) error {
	known := w.diagnosed.Load()
	last, err := store.NewDiagnoses(w.bus).After(ctx, seq, since, func(d cause.Diagnosis, seq uint64) {
		w.update(func(b *board.Board) bool {
			if d.Outage == "" { // Only the page of its check reads it.
				return seq > known
			}
			return b.Diagnosis(d.Outage, d.Where, seq)
		})
	})
	w.diagnosed.Store(last)
	return err
}

// followDiagnoses passes new diagnoses to the board until ctx ends.
func (w *watcher) followDiagnoses(ctx context.Context) {
	since := w.now().Add(-time.Minute) // of the stream's clock, which may be behind
	for tick := time.Tick(diagnosesEvery); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick:
		}
		try, stop := context.WithTimeout(ctx, readWait)
		_ = w.readDiagnoses(try, w.diagnosed.Load(), since) // the next one goes on from where this one failed
		stop()
	}
}

// whereCard is the data of the card that says where a check breaks.
type whereCard struct {
	Where *events.Where // nil: there are only paths
	Paths paths.Picture
	Ended bool
}

// Wide reports whether the paths need the whole width of the page, and so a card of their own.
func (c whereCard) Wide() bool { return len(c.Paths.Columns) > narrowPaths }

// Beside reports whether there is something to show at the top of the page.
func (c whereCard) Beside() bool { return c.Where != nil || !c.Wide() }

// Breaks returns where the outage breaks; nil if nothing is known.
func (o apiOutage) Breaks() *whereCard { return newWhereCard(o.Where, o.Traces, !o.Closed.IsZero()) }

// Breaks returns where the paths break of a check that is down for too few nodes; nil if nothing is known.
func (c checkData) Breaks() *whereCard { return newWhereCard(c.Where, c.Traces, false) }

func newWhereCard(where *events.Where, traces []events.Trace, ended bool) *whereCard {
	if c := (whereCard{where, paths.Draw(traces), ended}); where != nil || len(c.Paths.Columns) > 0 {
		return &c
	}
	return nil
}
