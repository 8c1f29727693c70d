package alert_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// world is a cluster of real books around a bus in memory. It does what the arbiter's shell and the intake do.
type world struct {
	t      *testing.T
	rand   *rand.Rand
	now    time.Time
	limits alert.Limits
	files  map[string]events.Inbound
	people []events.Recipient
	nodes  []*node
	faulty bool // writes are slow, fail, or lose their reply; events get lost on the way
	gaps   bool // nodes may miss reports
	lost   bool // there is no majority

	seq       uint64
	records   map[string]stored[alert.Record]
	last      map[events.Check]stored[events.Outage]
	findings  map[events.Check]stored[events.Finding]
	log       []events.Outage
	warned    []events.Finding
	remarks   []events.Remark
	announced []events.Outage
	missed    map[string][]alert.Report // by node
	writes    int
	received  time.Time // the time that the last report got
	hint      string    // in the reply to the last request
	unclear   string    // what status says of that request
}

type stored[T any] struct {
	is  T
	seq uint64
	at  time.Time
}

type node struct {
	name    string
	book    *alert.Book // nil: it is down
	cut     bool
	ahead   time.Duration
	journal []alert.Record
	jobs    []alert.Job
	read    time.Time
	hasRead bool // the records, since its start
}

func newWorld(t *testing.T, seed uint64, limits alert.Limits) *world {
	w := &world{
		t: t, rand: rand.New(rand.NewPCG(seed, 1)), now: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC), limits: limits,
		missed:  map[string][]alert.Report{},
		files:   map[string]events.Inbound{"prom": {}, "zabbix": {}},
		records: map[string]stored[alert.Record]{}, last: map[events.Check]stored[events.Outage]{}, findings: map[events.Check]stored[events.Finding]{},
	}
	for _, name := range []string{"a", "b", "c"} {
		w.nodes = append(w.nodes, &node{name: name})
		w.start(w.nodes[len(w.nodes)-1])
	}
	w.pass(time.Second, time.Second)
	return w
}

func (w *world) clock(n *node) time.Time { return w.now.Add(n.ahead) }
func (n *node) there() bool              { return n.book != nil && !n.cut }

// copied returns what a reader gets.
func copied[T any](v T) (c T) {
	data, err := json.Marshal(v)
	if err == nil {
		err = json.Unmarshal(data, &c)
	}
	if err != nil {
		panic(err)
	}
	return c
}

func (w *world) start(n *node) {
	n.book, n.jobs, n.read = alert.NewBook(n.name, w.limits), nil, time.Time{}
	n.hasRead = false
	for _, r := range n.journal {
		n.book.Recall(copied(r), w.clock(n))
	}
}

func (w *world) majority() bool {
	return !w.lost && len(slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return !n.there() })) > 1
}

// send reports whether the reports are accepted by a node.
func (w *world) send(to *node, reports ...alert.Report) bool {
	if !to.there() {
		return false
	}
	reports = slices.Clone(reports)
	for i := range reports {
		w.now = w.now.Add(alert.Tick)
		reports[i].Node, reports[i].Received = to.name, w.clock(to)
		if reports[i] = reports[i].Tidied(); reports[i].Validate() != nil {
			w.t.Fatal(reports[i].Validate())
		}
	}
	copies, behind := 0, map[string]time.Time{}
	for again := false; len(reports) > 0; again = true {
		copies, w.received = 0, reports[len(reports)-1].Received
		for _, n := range w.nodes {
			if !n.there() || w.gaps && n != to && w.rand.IntN(8) == 0 {
				w.missed[n.name] = append(w.missed[n.name], reports...)
				continue
			}
			own := reports
			if late := n.book.Behind(reports, w.clock(n)); !again && len(late) > 0 {
				maps.Copy(behind, late)
				own = slices.DeleteFunc(slices.Clone(own), func(r alert.Report) bool { return !late[r.ID()].IsZero() })
			}
			n.journal, copies = append(n.journal, n.book.Take(own, false, w.clock(n))...), copies+1
		}
		reports = slices.DeleteFunc(reports, func(r alert.Report) bool { return again || behind[r.ID()].IsZero() })
		for i := range reports {
			reports[i].Received = behind[reports[i].ID()].Add(time.Duration(i+1) * alert.Tick)
		}
	}
	return copies > 1
}

// accept sends reports to the first node, and lets the cluster work for a second.
func (w *world) accept(reports ...alert.Report) {
	w.t.Helper()
	if !w.send(w.nodes[0], reports...) {
		w.t.Fatal("not accepted")
	}
	w.pass(time.Second, time.Second)
}

func (w *world) pass(d, step time.Duration) {
	for end := w.now.Add(d); w.now.Before(end); {
		w.now = w.now.Add(step)
		maps.DeleteFunc(w.records, func(_ string, r stored[alert.Record]) bool { return w.now.Sub(r.at) > alert.Memory && r.is.Over() })
		for _, n := range w.nodes {
			if n.book != nil {
				w.tick(n)
			}
		}
		for busy := true; busy && (!w.faulty || w.rand.IntN(6) > 0); {
			busy = false
			for _, i := range w.rand.Perm(len(w.nodes)) {
				busy = w.nodes[i].book != nil && w.work(w.nodes[i]) || busy
			}
		}
	}
}

func (w *world) tick(n *node) {
	now := w.clock(n)
	for _, other := range w.nodes {
		n.book.Peer(other.name, other != n && other.there() && !n.cut, now)
	}
	n.book.Configure(events.Catalog{Inbound: maps.Clone(w.files), Recipients: w.people})
	if slow := now.Sub(n.read) >= 30*time.Second; !n.cut && (slow || n.book.Summary(now).Waiting > 0) && (!w.faulty || w.rand.IntN(3) == 0) {
		w.read(n, slow)
	}
	for _, u := range n.book.Tick(w.majority() && !n.cut, now) {
		if _, err := events.Encode(&u); err != nil {
			w.t.Fatal(err)
		}
		w.announced = append(w.announced, *u.Outage)
	}
	if len(n.book.Unsaved()) == 0 {
		n.journal = nil
	}
}

func (w *world) read(n *node, log bool) {
	now := w.clock(n)
	n.hasRead = true
	for _, id := range slices.Sorted(maps.Keys(w.records)) {
		n.book.Stored(w.records[id].is, w.records[id].seq, now)
	}
	for _, c := range slices.SortedFunc(maps.Keys(w.findings), events.Check.Compare) {
		n.book.Found(new(w.findings[c].is), w.findings[c].seq, now)
	}
	if log {
		n.read = now
		for _, c := range slices.SortedFunc(maps.Keys(w.last), events.Check.Compare) {
			n.book.Logged(new(w.last[c].is), w.last[c].seq, now)
		}
	}
}

// work takes a node's new jobs, and finishes those that it had. So other things happen while a job is under way.
func (w *world) work(n *node) (busy bool) {
	jobs := n.jobs
	n.jobs = nil
	for _, job := range jobs {
		_, exists := w.files[job.Lacks]
		if !w.majority() || n.cut || exists || w.faulty && w.rand.IntN(10) == 0 {
			n.book.Failed(job, w.clock(n))
			continue
		}
		switch first, won := w.write(job); {
		case w.faulty && w.rand.IntN(10) == 0:
			n.book.Failed(job, w.clock(n))
		case won:
			n.book.Done(job, w.seq, w.clock(n))
		default:
			n.book.Lost(first, w.clock(n))
		}
	}
	for job, ok := n.book.Next(w.clock(n)); ok; job, ok = n.book.Next(w.clock(n)) {
		n.jobs = append(n.jobs, job)
	}
	return len(jobs)+len(n.jobs) > 0
}

// write is the compare-and-swap. If it refuses, it returns the job with what the bus has.
func (w *world) write(job alert.Job) (first alert.Job, won bool) {
	w.seq, w.writes = w.seq+1, w.writes+1
	if w.writes > 200_000 {
		w.t.Fatalf("the writes never end: %+v", job)
	}
	switch first = job; {
	case job.Record != nil:
		old := w.records[job.ID]
		old.is.ID = job.ID
		if first.Record, first.Last = &old.is, old.seq; old.seq == job.Last {
			w.must(job.Record.Validate())
			w.records[job.ID] = stored[alert.Record]{copied(*job.Record), w.seq, w.now}
		}
	case job.Outage != nil:
		old := w.last[job.Outage.Check]
		old.is.Check = job.Outage.Check
		if first.Outage, first.Last = &old.is, old.seq; old.seq == job.Last {
			w.commit(*job.Outage)
		}
	case job.Finding != nil:
		old := w.findings[job.Finding.Check]
		old.is.Check = job.Finding.Check
		if first.Finding, first.Last = &old.is, old.seq; old.seq == job.Last {
			w.must(job.Finding.Validate())
			w.findings[job.Finding.Check], w.warned = stored[events.Finding]{copied(*job.Finding), w.seq, w.now}, append(w.warned, *job.Finding)
		}
	default:
		w.remarks = append(w.remarks, *job.Remark)
	}
	return first, first.Last == job.Last
}

func (w *world) commit(o events.Outage) {
	w.must(o.Validate())
	for c, other := range w.last {
		if o.Event == events.Opened && other.is.Event == events.Opened && c.AlertID() == o.AlertID() {
			w.t.Errorf("%s opens while %s is open", o.Check, c)
		}
	}
	w.seq++
	w.last[o.Check], w.log = stored[events.Outage]{copied(o), w.seq, w.now}, append(w.log, o)
	for _, n := range w.nodes {
		if n.there() && (!w.faulty || w.rand.IntN(8) > 0) {
			n.book.Logged(&o, w.seq, w.clock(n))
		}
	}
}

func (w *world) must(err error) {
	if err != nil {
		w.t.Fatal(err)
	}
}

// story returns the events of an alert.
func (w *world) story(r alert.Report) string {
	var all []events.Event
	for _, o := range w.log {
		if o.AlertID() == r.ID() {
			all = append(all, o.Event)
		}
	}
	return fmt.Sprint(all)
}

func (w *world) want(r alert.Report, story string) {
	w.t.Helper()
	if got := w.story(r); got != "["+story+"]" {
		w.t.Fatalf("events of %s: got %s, want [%s]", r.Key, got, story)
	}
}

func fire(key string) alert.Report {
	return alert.Report{Sender: "prom", Key: key, Action: alert.Fire, Host: "db1", Name: "DiskFull", Alert: events.Alert{Title: "The disk is full"}}
}

func resolve(key string) alert.Report {
	return alert.Report{Sender: "prom", Key: key, Action: alert.Resolve}
}
