package summary

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// tally has the statistics of one node's results of a check.
type tally struct {
	node       string
	down, none uint32
	min, max   uint32 // microseconds; like the slots, only of results that count as up
	slots      []slot // sorted, each once
}

// slot counts response times of about the same length. The upper eight bits are the number of the slot, the others the count. The
// quickest possible check has 36,000 results in an hour.
type slot uint32

const (
	countBits = 24
	maxCount  = 1<<countBits - 1
)

func newSlot(at, count int) slot { return slot(at<<countBits | min(count, maxCount)) }
func (s slot) at() int           { return int(s >> countBits) }
func (s slot) count() int        { return int(s & maxCount) }

// The first slot is for response times up to half a millisecond. Each other slot reaches 6 % further than the one before it. The
// last one begins at 20 min: no run takes longer than 10.
const (
	firstSlot = 500 * time.Microsecond
	widthSlot = 1.06
	lastSlot  = events.MaxSlots - 1
)

var logWidth = math.Log(widthSlot)

// slotOf returns the slot of a response time.
func slotOf(d time.Duration) int {
	if d <= firstSlot {
		return 0
	}
	return min(int(math.Ceil(math.Log(float64(d)/float64(firstSlot))/logWidth)), lastSlot)
}

// middle returns the response time that stands for a slot. It is off by half the slot's width at most.
func middle(at int) time.Duration {
	return time.Duration(float64(firstSlot) * math.Pow(widthSlot, float64(at)-0.5))
}

// node returns the tally of a node, and adds it if it is new. It returns nil if there are too many.
func (p *page) node(name string) *tally {
	for i := range p.nodes {
		if p.nodes[i].node == name {
			return &p.nodes[i]
		}
	}
	if len(p.nodes) == events.MaxVotes {
		return nil
	}
	p.nodes = append(p.nodes, tally{node: name})
	return &p.nodes[len(p.nodes)-1]
}

func (t *tally) addResult(v events.Vote, took time.Duration) {
	switch v {
	case events.Up:
		t.took(micros(took), micros(took))
		t.put(slotOf(took), 1)
	case events.Down:
		t.down++
	default:
		t.none++
	}
}

// took records the shortest and the longest of some response times. Call it before they are put into slots.
func (t *tally) took(shortest, longest uint32) {
	if len(t.slots) == 0 {
		t.min, t.max = shortest, longest
		return
	}
	t.min, t.max = min(t.min, shortest), max(t.max, longest)
}

func (t *tally) put(at, count int) {
	i, ok := slices.BinarySearchFunc(t.slots, at, func(s slot, at int) int { return cmp.Compare(s.at(), at) })
	if !ok {
		t.slots = slices.Insert(t.slots, i, newSlot(at, count))
		return
	}
	t.slots[i] = newSlot(at, t.slots[i].count()+count)
}

// add adds a summary. It ignores slots that this version doesn't know.
func (t *tally) add(n *events.NodeSummary) {
	t.down += uint32(n.Down)
	t.none += uint32(n.None)
	if len(n.Slots) > 0 {
		t.took(micros(n.Min.Duration()), micros(n.Max.Duration()))
	}
	for i, at := range n.Slots {
		if at >= 0 && at <= lastSlot {
			t.put(at, n.Counts[i])
		}
	}
}

func (t *tally) summary() events.NodeSummary {
	n := events.NodeSummary{Node: t.node, Down: int(t.down), None: int(t.none)}
	for _, s := range t.slots {
		n.Up += s.count()
		n.Slots = append(n.Slots, s.at())
		n.Counts = append(n.Counts, s.count())
	}
	if n.Up > 0 {
		n.Min, n.Max = millis(t.min), millis(t.max)
		n.P50, n.P95 = t.rank((n.Up+1)/2), t.rank((n.Up*95+99)/100)
	}
	return n
}

// rank returns the n-th shortest response time.
func (t *tally) rank(n int) events.Millis {
	for _, s := range t.slots {
		n -= s.count()
		if n <= 0 {
			d := middle(s.at()).Round(time.Microsecond)
			return min(max(events.Millis(d), millis(t.min)), millis(t.max))
		}
	}
	return millis(t.max)
}

// micros returns a response time in microseconds, of at most 71 min.
func micros(d time.Duration) uint32 {
	return uint32(min(max(d.Round(time.Microsecond)/time.Microsecond, 0), math.MaxUint32))
}

func millis(us uint32) events.Millis { return events.Millis(time.Duration(us) * time.Microsecond) }
