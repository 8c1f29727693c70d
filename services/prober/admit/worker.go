package admit

import (
	"cmp"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// leastWindow is how many included plugins may always begin at once. With fewer, the processes would wake for each run.
	leastWindow = 16
	// mostWindow is how many may begin at once in a worker that has time. Its pipe holds their calls.
	mostWindow = 128
	// briefStay is how long a run stays in a window that isn't narrowed. By then it waits for its host.
	briefStay = 50 * time.Millisecond
	// fullLoad is the Load.Busy from which the worker is short of processor time.
	fullLoad = 0.9
)

// Load is how the worker, the process that runs the included plugins, has lately used its one core.
type Load struct {
	Busy float64       // the part of the time in which it computed or waited for a processor
	Each time.Duration // its processor time for one run, on average
}

// adjustWindow narrows the window while the worker is short of processor time, and widens it otherwise. So it limits no node that has enough.
func (q *Queue) adjustWindow(l Load) {
	switch {
	case l.Busy <= 0:
		return
	case l.Busy > fullLoad:
		q.window = max(q.window*3/4, leastWindow)
	default:
		q.window = min(int(float64(q.window)*min(fullLoad/l.Busy, 2))+1, q.limits.widestWindow())
	}
	q.load = l
}

func (l Limits) widestWindow() int {
	if l.Runs > 0 {
		return mostWindow
	}
	return max(l.Slots+l.Reserve, leastWindow)
}

// narrowed reports whether the worker has lately been short of processor time.
func (q *Queue) narrowed() bool { return q.window < q.limits.widestWindow() }

// stayInWindow returns how long a run counts as beginning. In a busy worker, it may wait for its turn for a while.
func (q *Queue) stayInWindow() time.Duration {
	if q.narrowed() {
		return quickRun
	}
	return briefStay
}

// byWorker orders lines: the first gets the next place in a narrowed window. The worker can't say what each run costs, so runs are counted.
func (q *Queue) byWorker(a, b *line) int {
	leastServed := cmp.Or(cmp.Compare(a.ofOwner.served, b.ofOwner.served), cmp.Compare(a.ofGroup.served, b.ofGroup.served))
	return cmp.Or(leastServed, cmp.Compare(q.urgency(b), q.urgency(a)), bySlots(a, b))
}

// urgency lets confirmations go first, because their rounds don't wait. That ends at half of the window, or healthy checks would get no turn.
func (q *Queue) urgency(l *line) int {
	if l.pace == confirming && l.included < q.window/2 {
		return 1
	}
	return 0
}

// ranInBusyWorker reports whether a run has ended in a worker that is short of processor time. It can't say how long one run waited.
func (q *Queue) ranInBusyWorker(r *Request, o Outcome) bool {
	return o.CPU == 0 && r.history.plugin != events.BeatPlugin && q.load.Busy > fullLoad
}
