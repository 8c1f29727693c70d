package bus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	bundleLife    = key.AnswerLife + 24*time.Hour // a bundle outlives its tokens, also if clocks differ
	bundledAtOnce = 128                           // outages of a bundle that are read or acknowledged at the same time
)

// Bundles stores which outages one link or button acknowledges.
type Bundles struct{ b *Bus }

// Bundles returns that store.
func (b *Bus) Bundles() Bundles { return Bundles{b} }

// Put stores a bundle for a little longer than its tokens are valid. If it is stored already, that time begins again.
func (s Bundles) Put(ctx context.Context, bundle events.Bundle) error {
	data, err := events.Encode(&bundle)
	if err != nil {
		return err
	}
	if _, err := s.b.store(ctx, &nats.Msg{Subject: bundle.Subject(), Data: data}, jetstream.WithMsgTTL(bundleLife)); err != nil {
		return fmt.Errorf("store the bundle of %d outages: %w", len(bundle.Outages), err)
	}
	return nil
}

// Find returns the outages of a bundle, without those whose checks have had a newer outage, unless they are InSeries. It returns
// ErrNotFound if there is no such bundle.
func (s Bundles) Find(ctx context.Context, name string) ([]Answered, error) {
	return s.each(ctx, name, func(is Answered) (Answered, error) { return is, nil })
}

// Answer is Bus.Answer for each outage of the bundle that a.Outage names, and returns them as Find does. It skips an outage that
// Bus.Answer refuses with ErrNotFound, and returns only those that are Allowed. After an error some may be acknowledged, and it is safe to
// call it again.
func (s Bundles) Answer(ctx context.Context, a Answer) ([]Answered, error) {
	all, err := s.each(ctx, a.Outage, func(is Answered) (Answered, error) {
		if !a.Allows(&is.Outage) {
			return is, nil
		}
		one := a
		one.Outage = is.Outage.Outage
		is, err := s.b.answer(ctx, is, one)
		if errors.Is(err, ErrNotFound) {
			err = nil
		}
		return is, err
	})
	if err != nil {
		return nil, err
	}
	return a.Allowed(all)
}

// each calls do for each outage of a bundle that is still the latest of its check, or InSeries.
func (s Bundles) each(ctx context.Context, name string, do func(Answered) (Answered, error)) ([]Answered, error) {
	bundle, err := s.read(ctx, name)
	if err != nil {
		return nil, fmt.Errorf("read the bundle %s: %w", events.Excerpt(name), err)
	}
	all := make([]Answered, len(bundle.Outages))
	group, failed := errgroup.WithContext(ctx)
	group.SetLimit(bundledAtOnce)
	for i, o := range bundle.Outages {
		group.Go(func() error {
			is, err := s.find(failed, o)
			if err == nil && is.Seq > 0 {
				all[i], err = do(is)
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, fmt.Errorf("the outages of the bundle %s: %w", name, err)
	}
	return slices.DeleteFunc(all, func(is Answered) bool { return is.Seq == 0 }), nil
}

func (s Bundles) read(ctx context.Context, name string) (events.Bundle, error) {
	ctx, stop := context.WithTimeout(ctx, callWait)
	defer stop()
	m, err := s.b.lastFromLeader(ctx, events.StreamRecords, events.RecordSubject(events.RecordBundle, name))
	if err != nil {
		return events.Bundle{}, err
	}
	return events.Decode[events.Bundle](m.subject, m.data)
}

// find returns an outage; nothing if it is neither the latest of its check nor InSeries.
func (s Bundles) find(ctx context.Context, o events.Bundled) (Answered, error) {
	ctx, stop := context.WithTimeout(ctx, callWait)
	defer stop()
	last, err := s.b.outageToAcknowledge(ctx, o.Check, o.Outage)
	if errors.Is(err, ErrNotFound) {
		return Answered{}, nil
	}
	if err != nil {
		return Answered{}, err
	}
	if last.Outage.Outage == o.Outage {
		return s.b.withRemarks(ctx, last)
	}
	is, err := s.b.findInSeries(ctx, o.Outage, last)
	if errors.Is(err, ErrNotFound) {
		return Answered{}, nil
	}
	return is, err
}

// CountAnswered returns how many of these outages are open, and how many of the open ones are acknowledged.
func CountAnswered(all []Answered) (open, acknowledged int) {
	for _, is := range all {
		if is.Event != events.Opened {
			continue
		}
		open++
		if is.By != nil {
			acknowledged++
		}
	}
	return open, acknowledged
}
