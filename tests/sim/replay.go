package sim

import (
	"errors"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// checkReplay decides a round again from what an arbiter would store of it. The outcome must be the same.
func (w *World) checkReplay(d round.Decision) {
	stored := d.Ended.Round()
	got, err := round.Replay(stored, 0)
	if errors.Is(err, round.ErrNoTape) && stored.Started.Equal(stored.Ended) {
		return // It was decided before a restart.
	}
	if err != nil {
		w.wrong("round %s of %s can't be replayed: %v", stored.ID, d.Check, err)
		return
	}
	w.count("replayed rounds")
	var event []byte
	if d.Outage != nil {
		if event, err = events.Encode(new(*d.Outage)); err != nil {
			w.wrong("%v", err)
		}
	}
	if diff := got.Differs(stored, event); diff != "" {
		w.wrong("round %s of %s differs in a replay: %s", stored.ID, d.Check, diff)
	}
}
