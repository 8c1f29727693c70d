package arbiter

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/unheard"
)

const (
	// hearingWait bounds the reading for one judgement, and so does the writing. The next one goes on from there.
	hearingWait = 10 * time.Second
	// mostHeardWrites is how many records one judgement stores, and how many it deletes. Each costs every node a sync.
	mostHeardWrites = 100
)

// hearing is the shell around package unheard. It judges in a goroutine of its own, whenever the arbiter has asked whether there is a
// majority. While no outage is open that may be unheard, it reads and writes nothing.
type hearing struct {
	log      zerolog.Logger
	now      func() time.Time // on which the nodes agree
	key      key.Source
	problems problem.Reporter
	gauge    prometheus.Gauge
	majority chan bool

	mu      sync.Mutex // guards witness
	witness *unheard.Witness

	// Owned by the goroutine of run.
	store    *store.HeardOutages
	took     time.Duration             // the last judgement
	reported map[string]events.Problem // by key
	logged   map[string]bool           // the outages that were unheard at the last judgement
}

func newHearing(o Options) *hearing {
	return &hearing{
		log: o.Log, now: o.Clock.Now, problems: o.Problems, majority: make(chan bool, 1), witness: unheard.New(), store: store.NewHeardOutages(o.Bus),
		key: o.Key,
		gauge: promauto.With(o.Metrics).NewGauge(prometheus.GaugeOpts{
			Name: "dmonitor_outages_unheard", Help: "Outages that have reached nobody for five minutes, as this arbiter reads the logs.",
		}),
	}
}

// tell gives something to the witness, with the time.
func (h *hearing) tell(do func(w *unheard.Witness, now time.Time)) {
	h.mu.Lock()
	defer h.mu.Unlock()
	do(h.witness, h.now().Round(0))
}

func (h *hearing) configure(c events.Catalog) {
	calls := acknowledgeableCalls(c, h.key)
	h.tell(func(w *unheard.Witness, _ time.Time) {
		w.Configure(c)
		w.Acknowledgeable(calls)
	})
}

func (h *hearing) troubled(t *events.Trouble) {
	h.tell(func(w *unheard.Witness, _ time.Time) { w.Troubled(t) })
}

func (h *hearing) committed(c bus.Committed) {
	h.tell(func(w *unheard.Witness, _ time.Time) { w.Committed(&c.Outage, c.Seq) })
}

// read takes the last event of each check, whenever the arbiter has read the log.
func (h *hearing) read(last map[events.Check]bus.Committed) {
	all := make(map[events.Check]unheard.Logged, len(last))
	for check, c := range last {
		all[check] = unheard.Logged{Event: &c.Outage, Seq: c.Seq}
	}
	h.tell(func(w *unheard.Witness, _ time.Time) { w.Read(all) })
}

// sawMajority asks for a judgement, unless one is waiting already.
func (h *hearing) sawMajority(there bool) {
	select {
	case h.majority <- there:
	default:
	}
}

// run judges until ctx ends.
func (h *hearing) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case there := <-h.majority:
			h.judge(ctx, there)
			h.rest(ctx)
		}
	}
}

// rest waits after a judgement that has taken long, and drops the request that has grown old meanwhile.
func (h *hearing) rest(ctx context.Context) {
	if d := restAfter(h.took); d > majorityEvery && sleep.For(ctx, d) {
		select {
		case <-h.majority:
		default:
		}
	}
	h.took = 0
}

func (h *hearing) judge(ctx context.Context, majority bool) {
	var lost, overlooked bool
	h.tell(func(w *unheard.Witness, now time.Time) {
		lost = w.Majority(majority, now)
		overlooked = w.Overlooked(now)
	})
	if lost || overlooked {
		h.store.Rewind()
	}
	if !majority && !lost {
		return // During an election, the last judgement holds.
	}
	if majority {
		// If the logs can't be read, the witness judges without them: not to know whether anybody has heard is no reason to be OK.
		if err := h.readLogs(ctx); err != nil && ctx.Err() == nil {
			h.log.Debug().Err(err).Msg("can't read who was notified; trying again")
		}
	}
	began := time.Now()
	var j unheard.Judgement
	h.tell(func(w *unheard.Witness, now time.Time) { j = w.Judge(now) })
	h.took = time.Since(began)
	h.show(&j)
	if err := h.write(ctx, &j); err != nil && ctx.Err() == nil {
		h.log.Debug().Err(err).Msg("can't store which outages are heard; trying again")
	}
}

func (h *hearing) watches() (yes bool) {
	h.tell(func(w *unheard.Witness, _ time.Time) { yes = w.Watches() })
	return yes
}

// readLogs gives the witness what is new. The records come first: after a start they usually make the rest needless.
func (h *hearing) readLogs(ctx context.Context) error {
	if !h.watches() {
		return nil
	}
	ctx, stop := context.WithTimeout(ctx, hearingWait)
	defer stop()
	recordsErr := h.store.Records(ctx, func(outage string) {
		h.tell(func(w *unheard.Witness, _ time.Time) { w.Recorded(outage) })
	})
	if !h.watches() {
		return recordsErr
	}
	remarksErr := h.store.Remarks(ctx,
		func(r *events.Remark) { h.tell(func(w *unheard.Witness, now time.Time) { w.Remarked(r, now) }) },
		func(s events.Silence) { h.tell(func(w *unheard.Witness, _ time.Time) { w.Silenced(s) }) })
	deliveriesErr := h.store.Deliveries(ctx, func(d *events.Delivery) {
		h.tell(func(w *unheard.Witness, now time.Time) { w.Delivered(d, now) })
	})
	return errors.Join(recordsErr, remarksErr, deliveriesErr)
}

// show puts a judgement into the problems of this process, its metric and its log.
func (h *hearing) show(j *unheard.Judgement) {
	h.gauge.Set(float64(len(j.Unheard)))
	logged := map[string]bool{}
	for _, o := range j.Unheard {
		logged[o.ID] = true
		if !h.logged[o.ID] {
			h.log.Error().Str("host", o.Host).Str("test", o.Test).Str("outage", o.ID).Msg(o.Problem.Text)
		}
	}
	if len(logged) == 0 && len(h.logged) > 0 {
		h.log.Info().Msg("no outage counts as unheard any more")
	}
	h.logged = logged
	if h.problems == nil {
		return
	}
	problems := j.Problems()
	for key, p := range problems {
		h.problems.Report(key, p)
	}
	for key := range h.reported {
		if _, lasts := problems[key]; !lasts {
			h.problems.Resolve(key)
		}
	}
	h.reported = problems
}

// write stores and deletes the records of heard outages. The next reading brings the new ones to the witness.
func (h *hearing) write(ctx context.Context, j *unheard.Judgement) error {
	ctx, stop := context.WithTimeout(ctx, hearingWait)
	defer stop()
	for _, outage := range j.Erase[:min(len(j.Erase), mostHeardWrites)] {
		if err := h.store.Delete(ctx, outage); err != nil {
			return err
		}
		h.tell(func(w *unheard.Witness, _ time.Time) { w.Erased(outage) })
	}
	for _, outage := range j.Record[:min(len(j.Record), mostHeardWrites)] {
		if err := h.store.Put(ctx, outage); err != nil {
			return err
		}
	}
	return nil
}
