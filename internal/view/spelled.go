package view

import (
	"context"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Spelled returns a check with the spelling that the bus uses, because host names ignore case. It searches the configuration, and then the
// outages, which include removed checks. If it finds nothing, or can't search, it returns the check as typed.
func Spelled(ctx context.Context, b *bus.Bus, check events.Check) events.Check {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	contributions, err := b.Contributions(ctx)
	if err != nil {
		return check
	}
	if known, ok := events.Merge(contributions).Spelled(check); ok {
		return known
	}
	last, err := b.LastOutages(ctx)
	if err != nil {
		return check
	}
	return SpelledBefore(check, last)
}

// SpelledBefore returns a check as its outages spell it, or else as typed.
func SpelledBefore(check events.Check, last map[events.Check]bus.Committed) events.Check {
	past := events.Catalog{Checks: map[events.Check]events.Definition{}}
	for c := range last {
		past.Checks[c] = events.Definition{}
	}
	known, _ := past.Spelled(check)
	return known
}
