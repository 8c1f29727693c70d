package backtestdesk

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Since is where a backtest begins. It has only one of its fields, or none if nobody has asked for a backtest. 30d stays a duration until a mailer
// runs the backtest, because the clock of a CI job may be wrong.
type Since struct {
	Ago time.Duration `json:"ago,omitzero"`
	At  time.Time     `json:"at,omitzero"`
}

var errNoPeriod = errors.New("that leaves no time to try the files on; write for example 30d")

// ParseSince accepts what view.ParseMoment accepts, up to backtest.Longest before now.
func ParseSince(text string, now time.Time) (Since, error) {
	text = strings.TrimSpace(events.Excerpt(text))
	at, err := view.ParseMoment(text, now)
	if err != nil {
		return Since{}, err
	}
	ago := now.Sub(at)
	if ago < time.Second {
		return Since{}, fmt.Errorf("%q: %w", text, errNoPeriod)
	}
	if ago > backtest.Longest {
		return Since{}, fmt.Errorf("%q is too long ago: write at most %s, because swaps and absences are kept no longer", text, Since{Ago: backtest.Longest})
	}
	if _, err := confdir.ParseDuration(strings.TrimSuffix(text, " ago")); err == nil {
		return Since{Ago: ago}, nil
	}
	return Since{At: at.UTC()}, nil
}

// IsZero reports whether nobody has asked for a backtest.
func (s Since) IsZero() bool { return s.Ago == 0 && s.At.IsZero() }

// String returns a text that ParseSince reads alike in every time zone.
func (s Since) String() string {
	const day = 24 * time.Hour
	switch {
	case !s.At.IsZero():
		return s.At.Format(time.RFC3339Nano)
	case s.Ago%day == 0:
		return fmt.Sprintf("%dd", s.Ago/day)
	}
	return confdir.Duration(s.Ago)
}

// from returns the beginning of a backtest that ends now. A request may have waited, so it shortens a period that has become too long.
func (s Since) from(now time.Time) time.Time {
	ago := s.Ago
	if !s.At.IsZero() {
		ago = now.Sub(s.At)
	}
	return now.Add(-min(ago, backtest.Longest))
}
