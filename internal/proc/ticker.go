package proc

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/ticker"
)

// NewTicker returns a ticker whose ticks are at the same moments as those of all others; see package ticker.
func NewTicker(every time.Duration) *time.Ticker { return ticker.New(every) }
