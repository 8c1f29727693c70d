package admit

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// batch is some requests for checks with the same history.
type batch struct {
	name          string // the id of each
	n             int    // 0: one
	owner, plugin string // without a plugin, they are web checks
	pace          pace   // with confirming, they are confirmations
	cost          cost
	fails         int
	used          time.Duration // the processor time that each has used lately
	served        int           // how often each was started lately
}

func (b batch) times(n int) batch {
	b.n = n
	return b
}

// add queues the requests.
func (b batch) add(q *Queue) (all []*Request) {
	for range max(b.n, 1) {
		r := job(b.name)
		r.Host, r.Owner, r.Plugin = fmt.Sprint(b.name, len(q.checks)), b.owner, cmp.Or(b.plugin, events.WebPlugin)
		h := q.historyOf(r)
		h.cost, h.fails = b.cost, b.fails
		if b.pace == confirming {
			r.Confirms = "round"
		} else {
			h.pace = b.pace
		}
		q.Add(r)
		for _, s := range q.shares(r.line) {
			s.cpu += b.used
			s.served += b.served
		}
		all = append(all, r)
	}
	return all
}

// run starts the requests at noon, whatever the limits are.
func (b batch) run(q *Queue) []*Request {
	all := b.add(q)
	for _, r := range all {
		q.start(q.take(r.line, slices.Index(r.line.requests, r)), noon)
	}
	return all
}

// next calls Next until it returns nothing, and has a word for each answer: "a" for a start, "3*a" for three in a row, or "stop:a".
func next(q *Queue, after time.Duration) string {
	var ids, words []string
	for start, stop := q.Next(noon.Add(after)); start != nil || stop != nil; start, stop = q.Next(noon.Add(after)) {
		if stop != nil {
			ids = append(ids, "stop:"+stop.ID)
		} else {
			ids = append(ids, start.ID)
		}
	}
	inRow := 0
	for i, id := range ids {
		inRow++
		if i+1 < len(ids) && ids[i+1] == id {
			continue
		}
		words = append(words, strings.TrimPrefix(fmt.Sprint(inRow, "*", id), "1*"))
		inRow = 0
	}
	return strings.Join(words, " ")
}

// turn says whose turn it is, if some requests run and others wait.
type turn struct {
	rule             string
	limits           Limits // zero: 64 slots, one core, and unknown memory
	prepare          func(*Queue)
	running, waiting []batch
	after            time.Duration
	want             string // see next
	lacks            *Short // what the overload names if the rest is dropped
}

func wantTurns(t *testing.T, turns []turn) {
	t.Helper()
	for _, c := range turns {
		t.Run(c.rule, func(t *testing.T) {
			c.limits.Slots, c.limits.Cores, c.limits.Room = cmp.Or(c.limits.Slots, 64), cmp.Or(c.limits.Cores, 1), 1<<20
			q := New(c.limits)
			if c.prepare != nil {
				c.prepare(q)
			}
			for _, b := range c.running {
				b.run(q)
			}
			for _, b := range c.waiting {
				b.add(q)
			}
			if got := next(q, c.after); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
			late := noon.Add(time.Minute + 1)
			q.Expire(late)
			if o, ok := q.Overload(late); c.lacks != nil && (!ok || o.Short != *c.lacks) {
				t.Errorf("the overload is %+v, want a lack of %d", o, *c.lacks)
			}
		})
	}
}

func TestMemoryLimitsPluginsThatNeedMuch(t *testing.T) {
	limits := Limits{Memory: 1000}
	needs := func(plugin string, n int, memory uint64) batch {
		return batch{name: plugin, plugin: plugin, n: n, cost: cost{memory: memory, known: true}}
	}
	wantTurns(t, []turn{
		{rule: "they may fill it", limits: limits, waiting: []batch{needs("java", 3, 500)}, want: "2*java", lacks: new(Memory)},
		{rule: "but not exceed it", limits: limits, waiting: []batch{needs("java", 3, 501)}, want: "java", lacks: new(Memory)},
		{
			rule: "each plugin may run once, however much it needs", limits: limits,
			running: []batch{needs("java", 1, 2000)}, waiting: []batch{needs("ruby", 2, 2000)}, want: "ruby",
		},
		{
			rule: "a check that needs little doesn't wait for memory", limits: limits,
			running: []batch{needs("java", 1, 2000)}, waiting: []batch{needs("java", 2, 0)}, want: "2*java",
		},
		{rule: "unknown memory is no limit", waiting: []batch{needs("java", 3, 2000)}, want: "3*java"},
	})
}
