package dashboard

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/bus"
)

// seriesAnswer returns an outage that has ended and can still be acknowledged, if possible one that isn't yet; nil if there is none.
func seriesAnswer(all ...bus.Answered) *bus.Answered {
	i := slices.IndexFunc(all, func(is bus.Answered) bool { return is.InSeries && is.By == nil })
	if i < 0 {
		i = slices.IndexFunc(all, func(is bus.Answered) bool { return is.InSeries })
	}
	if i < 0 {
		return nil
	}
	return &all[i]
}
