package board

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// justEnded returns the latest outage of a check if the check may only be up between two crashes; otherwise nil.
func (b *Board) justEnded(c events.Check, now time.Time) *Span {
	var last Span
	for _, s := range b.spans {
		if s.Check == c && s.Opened.After(last.Opened) {
			last = *s
		}
	}
	if last.Removed || !series.InPause(last.Closed, now) {
		return nil
	}
	return &last
}
