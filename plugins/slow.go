package plugins

import (
	"context"
	"time"
)

// slow has the optional limits for the response time.
type slow struct{ warn, crit timeSpan }

func slowness(c *call) *slow {
	var s slow
	c.flags.VarP(&s.warn, "warning", "w", "warning if the response time is longer")
	c.flags.VarP(&s.crit, "critical", "c", "fail if the response time is longer")
	return &s
}

// judge worsens a good outcome if the response took too long.
func (s *slow) judge(elapsed time.Duration, o outcome) outcome {
	switch crit, warn := time.Duration(s.crit), time.Duration(s.warn); {
	case crit > 0 && elapsed > crit:
		o.overLimit = o.overLimit || o.exit != exitFail
		o.exit = exitFail
		o.text += ", slower than " + fineSpan(crit)
	case warn > 0 && elapsed > warn && o.exit == exitOK:
		o.exit = exitWarning
		o.text += ", slower than " + fineSpan(warn)
	}
	return o
}

// sooner returns when a wait of at most d must end, which is never after the run.
func sooner(ctx context.Context, d time.Duration) time.Time {
	t := time.Now().Add(d)
	if end, ok := ctx.Deadline(); ok && end.Before(t) {
		return end
	}
	return t
}

// timeLeft returns the time until a context ends.
func timeLeft(ctx context.Context) time.Duration { return time.Until(sooner(ctx, maxTimeout)) }
