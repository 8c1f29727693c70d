package arbiter

import (
	"context"
	"maps"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/unheard"
)

// followedLog is what an arbiter has read of the log of outages. One goroutine uses it.
type followedLog struct {
	store.OutageNews
	checks map[events.Check]bus.Committed // the last event of each; not of alerts, of which there are more every day
}

// readOutages reads what is new in the log, and returns the last event of each check. It passes on those of alerts itself.
func (a *Arbiter) readOutages(ctx context.Context, log *followedLog) (map[events.Check]bus.Committed, error) {
	last, news, err := log.Read(ctx, a.bus)
	if err != nil {
		return nil, err
	}
	if last != nil {
		a.hearing.read(last)
		log.checks = map[events.Check]bus.Committed{}
	} else {
		last = lastOfEach(news)
		a.hearing.readNews(last)
	}
	a.alerts.Read(last)
	for check, c := range last {
		if c.Alert == nil {
			log.checks[check] = c
		} else {
			delete(log.checks, check)
		}
	}
	return maps.Clone(log.checks), nil
}

func lastOfEach(all []bus.Committed) map[events.Check]bus.Committed {
	last := map[events.Check]bus.Committed{}
	for _, c := range all {
		last[c.Check] = c
	}
	return last
}

// readNews takes the last event of those checks that have new ones.
func (h *hearing) readNews(last map[events.Check]bus.Committed) {
	h.tell(func(w *unheard.Witness, _ time.Time) {
		for _, c := range last {
			w.ReadNew(unheard.Logged{Event: &c.Outage, Seq: c.Seq})
		}
	})
}
