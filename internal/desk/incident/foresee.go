package incident

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/listdesk"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// foreseeWait is short, because a deployment may be waiting.
const foreseeWait = 5 * time.Second

// Unforeseen is what people are told if Foresee fails. The silence doesn't depend on it.
const Unforeseen = "What customers see on status pages can't be read now."

// SilenceOf returns the silence that an order would store now. It has no id.
func SilenceOf(o events.Order, now time.Time) events.Silence {
	from := cmp.Or(o.From, now)
	return events.Silence{Pattern: o.Pattern, From: from, Until: from.Add(o.For.Duration()), Because: o.Because, By: o.By}
}

// Foresee returns what a silence means for customers: see customer.Facts.Foresee.
func Foresee(ctx context.Context, b *bus.Bus, count listdesk.Counter, s events.Silence, now time.Time, mayAnnounce bool) ([]customer.Outlook, error) {
	return ForeseeAll(ctx, b, count, []events.Silence{s}, now, mayAnnounce)
}

// ForeseeAll is Foresee for silences that differ only in their patterns. It says nothing twice.
func ForeseeAll(ctx context.Context, b *bus.Bus, count listdesk.Counter, silences []events.Silence, now time.Time, mayAnnounce bool) ([]customer.Outlook, error) {
	ctx, stop := context.WithTimeout(ctx, foreseeWait)
	defer stop()
	f := customer.Facts{Now: now}
	all, err := b.Contributions(ctx)
	if err == nil && slices.ContainsFunc(all, func(c events.Contribution) bool { return len(c.Pages) > 0 }) {
		f.Catalog = events.Merge(all)
		f.Silences, err = b.Silences(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("read what customers see: %w", err)
	}
	var outlook []customer.Outlook
	for _, s := range silences {
		for _, one := range f.Foresee(s, mayAnnounce) {
			if !slices.ContainsFunc(outlook, func(said customer.Outlook) bool { return reflect.DeepEqual(said, one) }) {
				outlook = append(outlook, one)
			}
		}
	}
	if len(outlook) > 1 { // Then it isn't true of all that no page shows them.
		outlook = slices.DeleteFunc(outlook, func(o customer.Outlook) bool { return o.Page == "" })
	}
	AddAudiences(ctx, count, f.Catalog.Pages, outlook)
	return outlook, nil
}
