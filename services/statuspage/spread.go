package statuspage

import (
	"context"
	"errors"
	"maps"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// spread stores departures and the maintenance that has begun, and queues the updates that are new. Every node does that: they write the same
// records, and the queue accepts each notice once.
func (s *Service) spread(ctx context.Context, f *customer.Facts, pages []customer.Page) error {
	begun, departed, notices := f.Begun(), f.Departed(), s.unqueued(f, pages)
	if len(begun)+len(departed)+len(notices) == 0 {
		return nil
	}
	// None of that can be undone, so this node's copy of the configuration must not be behind.
	cat, err := s.o.Bus.Catalog(ctx)
	if err != nil {
		return err
	}
	if !cat.Equal(f.Catalog) {
		return errors.New("this node's copy of the configuration is behind")
	}
	for _, n := range notices {
		if err := s.queue(ctx, n); err != nil {
			return err // Later updates wait, so that their order stays.
		}
	}
	for _, p := range begun {
		if err := s.store.PutMaintenance(ctx, p); err != nil {
			return err
		}
	}
	for _, d := range departed {
		if err := s.store.PutDeparture(ctx, d); err != nil {
			return err
		}
	}
	return nil
}

// unqueued returns the notices that this process hasn't queued yet.
func (s *Service) unqueued(f *customer.Facts, pages []customer.Page) (all []events.Notice) {
	maps.DeleteFunc(s.queued, func(_ string, at time.Time) bool { return f.Now.Sub(at) > 2*customer.News })
	for i, settings := range f.Catalog.Pages {
		for _, b := range pages[i].Bulletins(settings.Edited) {
			for _, to := range settings.Recipients {
				if id := events.BulletinNoticeID(b.Key, to); s.queued[id].IsZero() {
					all = append(all, events.Notice{ID: id, Recipient: to, Created: f.Now, Bulletin: &b})
				}
			}
		}
	}
	return all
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
