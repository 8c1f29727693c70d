package proc

import (
	"sync/atomic"
	"time"
)

// Pulse records when one part of a process last worked, for another part to read. The zero value has never worked.
type Pulse struct{ last atomic.Pointer[time.Time] }

// Beat notes that the part works now.
func (p *Pulse) Beat() {
	now := time.Now()
	p.last.Store(&now)
}

// Beats reports whether the part has worked within this time.
func (p *Pulse) Beats(within time.Duration) bool {
	last := p.last.Load()
	return last != nil && time.Since(*last) < within
}
