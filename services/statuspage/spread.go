package statuspage

import (
	"context"
	"maps"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// spread queues the updates that are new. Every node does that, and the queue accepts each notice once.
func (s *Service) spread(ctx context.Context, f *customer.Facts) error {
	maps.DeleteFunc(s.queued, func(_ string, at time.Time) bool { return f.Now.Sub(at) > 2*customer.News })
	for _, n := range f.Notices() {
		if !s.queued[n.ID].IsZero() {
			continue
		}
		if err := s.queue(ctx, n); err != nil {
			return err // Later updates wait, so that their order stays.
		}
	}
	return nil
}

// queue queues a notice, unless a node has done that. After a restore the queue doesn't remember it, but the deliveries do.
func (s *Service) queue(ctx context.Context, n events.Notice) error {
	found, err := s.o.Bus.FindNotice(ctx, n.ID)
	if err == nil && found.Queued == 0 && found.Record == nil && found.Delivered == nil {
		err = s.o.Bus.PutNotice(ctx, n)
	}
	if err == nil {
		s.queued[n.ID] = n.Created
	}
	return err
}
