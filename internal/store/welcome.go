package store

import (
	"context"

	"github.com/dmonitor/dmonitor/internal/bus"
)

// WelcomeStage says how far a cluster is with the first steps on the web page.
type WelcomeStage string

// The stages. A cluster never goes back to an earlier one.
const (
	WelcomeUnseen WelcomeStage = ""      // nobody has opened the web page while the cluster was empty
	WelcomeBegun  WelcomeStage = "begun" // somebody has
	WelcomeOver   WelcomeStage = "over"  // a test notification was delivered, or somebody has hidden the steps
)

// Welcome is the record of that stage.
type Welcome struct{ record Record[string] }

// NewWelcome returns the record on a bus.
func NewWelcome(b *bus.Bus) Welcome {
	return Welcome{welcomeKind.at(b, "all").about("how far the first steps are")}
}

// Stage reads the nearest copy, so it needs no majority.
func (w Welcome) Stage(ctx context.Context) (WelcomeStage, error) {
	stored, err := w.record.nearest(ctx)
	return WelcomeStage(stored.Value), err
}

// Begin stores WelcomeBegun, unless a stage is stored.
func (w Welcome) Begin(ctx context.Context) error {
	return w.record.putFirst(ctx, string(WelcomeBegun))
}

// End stores WelcomeOver.
func (w Welcome) End(ctx context.Context) error {
	if stage, err := w.Stage(ctx); err == nil && stage == WelcomeOver {
		return nil
	}
	return w.record.overwrite(ctx, string(WelcomeOver))
}
