package pipeline

import (
	"encoding/json"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/bench/floor"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// checks is how many one node has when we look for its highest rate, and for the memory it takes.
var checks = 2000

// capacity is what one node can do, and what the plain loop can do beside the same server.
type capacity struct {
	memory        int64         // with all checks at the slowest rate, after many results
	sustained     float64       // http checks per second
	plain         float64       // requests per second
	late          time.Duration // 99th percentile of how late checks start, at half the sustained rate
	cpu, leastCPU time.Duration // of a check at that rate, and of a request at the same rate
}

// single is one node that checks the same server 2,000 times in each interval.
type single struct {
	node   *rig.Node
	window time.Duration
}

func measureCapacity(b *testing.B, web kind, loop string, window time.Duration, steps int) (c capacity) {
	b.Helper()
	_, stop := floor.Start(b, loop, web.name, web.target.address(), "0")
	time.Sleep(time.Second)
	n, start := web.target.served(), time.Now()
	time.Sleep(window)
	c.plain = float64(web.target.served()-n) / time.Since(start).Seconds()
	stop()

	args, err := json.Marshal(web.ours[1:])
	if err != nil {
		b.Fatal(err)
	}
	files := map[string]string{}
	for i := range checks {
		files[fmt.Sprintf("hosts.d/host-%04d.example.com/%s", i, web.name)] = fmt.Sprintf("args: %s\n", args)
	}
	s := single{rig.NewNodes(b, 1, files, "DMONITOR_AGREE=1")[0], window}

	s.start(b, lowest)
	fill(b, s.node)
	time.Sleep(window)
	c.memory = s.node.Memory(b)
	s.node.Stop()

	c.sustained = highest(lowest, c.plain, steps, func(rate float64) bool { return s.sustains(b, rate) })
	half := c.sustained / 2
	c.late, c.cpu = s.lateness(b, half)
	pid, stop := floor.Start(b, loop, web.name, web.target.address(), fmt.Sprint(int(half)))
	time.Sleep(time.Second)
	n, before := web.target.served(), rig.CPU(b, pid)
	time.Sleep(window)
	c.leastCPU = (rig.CPU(b, pid) - before) / time.Duration(max(1, web.target.served()-n))
	stop()
	return c
}

// lowest is a rate that every machine should sustain.
const lowest = 200

// highest looks for the highest rate between two that works, in steps that halve the ratio of the two.
func highest(works, fails float64, steps int, try func(rate float64) bool) float64 {
	for range steps {
		if middle := math.Sqrt(works * fails); try(middle) {
			works = middle
		} else {
			fails = middle
		}
	}
	return works
}

// start starts the node with an interval that makes so many checks per second, and waits until it runs them.
func (s single) start(b *testing.B, rate float64) (interval time.Duration) {
	b.Helper()
	interval = time.Duration(float64(checks) / rate * float64(time.Second)).Round(time.Millisecond)
	s.node.Set("DMONITOR_INTERVAL", interval.String())
	s.node.Set("DMONITOR_TIMEOUT", min(interval, 10*time.Second).String())
	s.node.Start()
	rig.WaitClients(b, []*rig.Node{s.node})
	begin := time.Now()
	rig.Until(b, "every check has run", func() bool { // unless there are too many for this node
		ran := results(b, s.node, events.OK)
		return ran >= int64(checks) || ran > 0 && time.Since(begin) > 2*interval+settle
	})
	time.Sleep(time.Second) // after the first ones, which may have been many at once
	return interval
}

// sustains reports whether the node runs so many checks per second, and drops none.
func (s single) sustains(b *testing.B, rate float64) bool {
	b.Helper()
	s.start(b, rate)
	defer s.node.Stop()
	late := func() int64 { return metric(b, s.node, "dmonitor_jobs_late_total") }
	dropped, n, start := late(), results(b, s.node, events.OK), time.Now()
	time.Sleep(s.window)
	got := float64(results(b, s.node, events.OK)-n) / time.Since(start).Seconds()
	return got > 0.97*rate && late() == dropped
}

// lateness returns the 99th percentile of the time between the moment at which a check is due and its start, by the node's own
// clock, and the processor time of a check.
func (s single) lateness(b *testing.B, rate float64) (p99, cpu time.Duration) {
	b.Helper()
	s.start(b, rate)
	defer s.node.Stop()
	n, before := results(b, s.node, events.OK), s.node.CPU(b)
	time.Sleep(s.window)
	cpu = (s.node.CPU(b) - before) / time.Duration(max(1, results(b, s.node, events.OK)-n))

	seen := rig.Subscribe(b, s.node.Addr+":4222", events.AllResults)
	time.Sleep(s.window)
	rig.Until(b, "a result", func() bool { return seen.Count() > 0 })
	var late []time.Duration
	for _, e := range seen.Events() {
		r, err := events.Decode[events.Result](e.Subject, e.Data)
		if err != nil {
			b.Fatal(err)
		}
		late = append(late, r.Started.Sub(r.Due))
	}
	return rig.Percentile(late, 99), cpu
}

// fill makes the node keep as many results as it ever will, so that its memory is that of a node that has run for long.
func fill(b *testing.B, n *rig.Node) {
	b.Helper()
	messages := map[string][]byte{}
	for i := range 50 {
		r := events.Result{
			ID: "filler", Node: "filler", Site: "filler", Host: fmt.Sprintf("filler-%02d.example.com", i), Test: "static",
			Status: events.OK, Output: "OK", Started: time.Now(), Due: time.Now(), Elapsed: events.Millis(time.Millisecond),
		}
		body, err := events.Encode(&r)
		if err != nil {
			b.Fatal(err)
		}
		messages[r.Subject()] = body
	}
	for range checks * 3 / 100 { // 60,000 of some 300 bytes, in portions that no subscriber is cut off for
		rig.Publish(b, n.Addr+":4222", messages, 20)
		time.Sleep(50 * time.Millisecond)
	}
}
