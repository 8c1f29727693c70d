package plan

import "time"

// Jobs are published in windows: all that have become due in one, at its end. To wake up the scheduler, the bus and a prober costs as much as
// several checks. So a window is so long that a node gets about as many jobs at once as together, but short compared with the intervals.
const together = 16

// windows are the possible lengths besides the Grid's, of which all are multiples. The longest delays jobs by a fifth of Grace at most.
var windows = []time.Duration{Grace / 5, 100 * time.Millisecond, 40 * time.Millisecond}

// loneWindow is one more length for a single node, whose jobs cross no network.
const loneWindow = Grace / 2

// windowOf returns how long the windows of these wheels are, if so many nodes share the runs.
func windowOf(wheels []wheel, nodes int) time.Duration {
	perSecond, shortest := 0.0, time.Duration(1<<63-1)
	for _, w := range wheels {
		interval := time.Duration(w.interval)
		perSecond += float64(len(w.runs)) / interval.Seconds()
		shortest = min(shortest, interval)
	}
	perSecond /= float64(max(nodes, 1))
	possible := windows
	if nodes == 1 {
		possible = append([]time.Duration{loneWindow}, windows...)
	}
	for _, w := range possible {
		if 20*w <= shortest && perSecond*w.Seconds() <= together {
			return w
		}
	}
	return Grid
}

// Wake returns when to take the jobs that are due after those taken until t; false if nothing is ever due.
func (p *Plan) Wake(t time.Time) (time.Time, bool) {
	next, ok := p.Next(t)
	return moment(floor(next.UnixNano()+int64(p.window)-1, int64(p.window))), ok
}
