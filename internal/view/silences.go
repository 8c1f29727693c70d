package view

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Silence is one silence in a list.
type Silence struct {
	events.Silence
	Active  bool `json:"active"`
	Planned bool `json:"planned,omitempty"` // it begins later
}

// SilenceAt returns a silence with its state at a moment.
func SilenceAt(s events.Silence, now time.Time) Silence {
	return Silence{s, s.Active(now), s.Planned(now)}
}

// Silences lists the silences that are active or planned, sorted by their ends. withEnded adds the others of the last year.
func Silences(ctx context.Context, b *bus.Bus, now time.Time, withEnded bool) ([]Silence, error) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	found, err := b.Silences(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the silences: %w", err)
	}
	all := []Silence{}
	for _, s := range found {
		if one := SilenceAt(s, now); one.Active || one.Planned || withEnded {
			all = append(all, one)
		}
	}
	slices.SortStableFunc(all, func(a, b Silence) int { return a.Until.Compare(b.Until) })
	return all, nil
}

// mostAhead is how far ahead a silence can be planned. The log keeps it for a year, so it must end before that.
const mostAhead = 180 * 24 * time.Hour

// SilenceOrder returns the order for a silence as people write it: length is like "2h", and from like "tue 22:00", or empty for now. The
// caller sets By. An error about one of the values begins with "for: ", "from: " or "because: ".
func SilenceOrder(pattern, length, from, because string, now time.Time) (events.Order, error) {
	o := events.Order{Kind: events.OrderSilence, Pattern: pattern, Because: events.CleanText(because, 2*events.MaxBecause)}
	if err := ValidateSilencePattern(pattern); err != nil {
		return o, err
	}
	d, err := confdir.ParseDuration(length)
	switch {
	case err != nil:
		return o, fmt.Errorf("for: %q is not a duration such as 30m, 36h or 90d", events.Excerpt(length))
	case d < time.Second:
		return o, fmt.Errorf("for: %q: write at least 1s", length)
	case d > events.MaxSilence:
		return o, fmt.Errorf("for: %q: 90 days at most; for longer, write \"off: true\" into the check's file", length)
	case len(o.Because) > events.MaxBecause:
		return o, fmt.Errorf("because: write at most %d bytes", events.MaxBecause)
	}
	o.For = events.Millis(d)
	if from = strings.TrimSpace(from); from == "" || from == "now" {
		return o, nil
	}
	start, err := ParseAhead(events.Excerpt(from), now)
	switch {
	case err != nil:
		return o, fmt.Errorf("from: %w", err)
	case start.Before(now.Add(-time.Minute)): // A script's "now" is a moment ago when it arrives.
		return o, fmt.Errorf("from: %q is in the past: it is %s now", from, Moment(now))
	case start.Sub(now) > mostAhead:
		return o, fmt.Errorf("from: %q: 180 days ahead at most; for later, use the file _maintenance in the host's folder", from)
	case start.After(now):
		o.Kind, o.From = events.OrderPlan, start.UTC()
	}
	return o, nil
}
