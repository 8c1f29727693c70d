package store

import (
	"context"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// PhoneAnswers carries out what people answer in a call, or by SMS. An answer is about a bundle of outages.
type PhoneAnswers struct {
	bus     *bus.Bus
	bundles bus.Bundles
}

// NewPhoneAnswers returns the answers on a bus.
func NewPhoneAnswers(b *bus.Bus) PhoneAnswers { return PhoneAnswers{b, b.Bundles()} }

// Acknowledge acknowledges the first n outages of a call, and returns how many of them are open, and how many of those are acknowledged.
// The answer counts as given when the call was dialed. So to repeat it changes nothing after somebody has undone the acknowledgement.
func (s PhoneAnswers) Acknowledge(ctx context.Context, c *phone.Call, n int, a bus.Answer) (open, acknowledged int, err error) {
	a.Time = c.Dialed
	all, err := s.Answer(ctx, c.Bundle(n), a)
	open, acknowledged = CountAnswers(all)
	return open, acknowledged, err
}

// CountAnswers is bus.CountAnswered. But if no outage is open, it counts those whose checks may be up between two crashes.
func CountAnswers(all []bus.Answered) (answerable, acknowledged int) {
	answerable, acknowledged = bus.CountAnswered(all)
	if answerable > 0 {
		return answerable, acknowledged
	}
	for _, is := range all {
		if !is.InSeries {
			continue
		}
		answerable++
		if is.By != nil {
			acknowledged++
		}
	}
	return answerable, acknowledged
}

// Answer stores a bundle, and gives an answer for each of its outages.
func (s PhoneAnswers) Answer(ctx context.Context, bundle events.Bundle, a bus.Answer) ([]bus.Answered, error) {
	if len(bundle.Outages) == 0 {
		return nil, nil
	}
	if err := s.bundles.Put(ctx, bundle); err != nil {
		return nil, err
	}
	a.Outage = bundle.Name()
	return s.bundles.Answer(ctx, a)
}

// BundlesSince returns the names of the bundles that were stored since a time.
func (s PhoneAnswers) BundlesSince(ctx context.Context, since time.Time) (names []string, err error) {
	prefix := events.RecordSubject(events.RecordBundle, "")
	err = s.bus.Entries(ctx, events.StreamRecords, prefix+"*", 0, since, func(e bus.Entry) { names = append(names, strings.TrimPrefix(e.Subject, prefix)) })
	return names, err
}
