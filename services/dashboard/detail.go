package dashboard

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// How far back the page of a check goes, and how many entries it lists.
const (
	pastDays    = 90
	pastHours   = 7 * 24
	mostListed  = 50
	detailWait  = 5 * time.Second // for one log
	roundsSince = 7 * 24 * time.Hour
)

// reads reads several logs at once, and collects the names of those that can't be read.
type reads struct {
	group sync.WaitGroup
	mu    sync.Mutex
	Lacks []string `json:"lacks,omitempty"` // the logs that could not be read
}

func (r *reads) read(ctx context.Context, what string, f func(context.Context) error) {
	r.group.Go(func() {
		ctx, stop := context.WithTimeout(ctx, detailWait)
		defer stop()
		if err := f(ctx); err != nil {
			r.mu.Lock()
			defer r.mu.Unlock()
			r.Lacks = append(r.Lacks, what)
			slices.Sort(r.Lacks)
		}
	})
}

// hostData is the data of a host's page.
type hostData struct {
	events.HostFile
	Quiet          *board.Quiet   `json:"quiet,omitempty"`
	Matrix         board.Matrix   `json:"matrix"`
	Unacknowledged []events.Check `json:"unacknowledged"` // checks that are DOWN
}

// Title returns the title of the browser's tab.
func (h hostData) Title() string { return h.Host }

func (d *Dashboard) host(r *http.Request) (any, error) {
	name := r.PathValue("host")
	var h hostData
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		at := now()
		h = hostData{b.Known().Hosts[name], b.Quiet(events.Check{Host: name}, at), b.OfHost(name, at), b.Unacknowledged(name)}
	})
	h.Host = name
	if len(h.Matrix.Rows) == 0 {
		return nil, problem{http.StatusNotFound, "No check of such a host is configured."}
	}
	return h, nil
}

// checkData is the data of a check's page.
type checkData struct {
	events.Check
	board.Detail
	Beats     *views.Beats   `json:"beats,omitempty"` // of a heartbeat check
	History   []board.Strip  `json:"history"`
	Latency   board.Chart    `json:"latency"`                     // of the last day, hour by hour
	Runs      board.Chart    `json:"latency_hour"`                // of the last hour, run by run
	RunsSince time.Time      `json:"latency_hour_since,omitzero"` // the oldest stored run, if older ones of this hour are lost
	Rounds    []events.Round `json:"rounds"`                      // of the last week, the newest first, without their tapes
	Outages   []board.Span   `json:"outages"`                     // of 90 days, the newest first
	Lacks     []string       `json:"lacks,omitempty"`
	Addresses string         `json:"addresses,omitempty"` // see why.OtherAddress
}

// Title returns the title of the browser's tab.
func (c checkData) Title() string { return c.Check.String() }

func (d *Dashboard) check(r *http.Request) (any, error) {
	c := events.Check{Host: r.PathValue("host"), Test: r.PathValue("test")}
	if err := c.Validate(); err != nil {
		return nil, problem{http.StatusNotFound, "There can't be such a check: " + err.Error()}
	}
	data := checkData{Check: c, Rounds: []events.Round{}, Outages: []board.Span{}}
	d.watch.withBoard(r.Context(), func(b *board.Board) { data.Detail = b.Detail(c, now()) })
	at := now()
	var past board.Past
	var runs []board.Measured
	outages := board.New()
	var all reads
	all.group.Go(func() { data.Beats = d.heartbeat(r, data.Definition) })
	all.read(r.Context(), "days", func(ctx context.Context) error {
		return d.bus.SummariesOf(ctx, c, events.Day, at.AddDate(0, 0, -pastDays), func(s events.Summary) error { past.Days = append(past.Days, s); return nil })
	})
	all.read(r.Context(), "hours", func(ctx context.Context) error {
		return d.bus.SummariesOf(ctx, c, events.Hour, at.Add(-pastHours*time.Hour), func(s events.Summary) error { past.Hours = append(past.Hours, s); return nil })
	})
	all.read(r.Context(), "results", func(ctx context.Context) error {
		return d.bus.ResultsOf(ctx, c, at.Add(-max(time.Hour, why.Reach(data.Definition))), func(r bus.Arrived) error {
			if data.AddDetails(&r.Result); r.Time.Before(at.Add(-time.Hour)) {
				return nil
			}
			// Not r.Started: the node's clock may differ from this one's, and the run would be outside of the chart.
			runs = append(runs, board.Measured{Node: r.Node, At: r.Time, Up: r.Status.Vote() == events.Up, Elapsed: r.Elapsed})
			return nil
		})
	})
	all.read(r.Context(), "rounds", func(ctx context.Context) error {
		return d.bus.RoundsOf(ctx, c, at.Add(-roundsSince), func(r events.Round) error {
			r.Tape = ""
			data.Rounds = append(data.Rounds, r)
			return nil
		})
	})
	all.read(r.Context(), "outages", func(ctx context.Context) error {
		return d.bus.OutagesOf(ctx, c, at.AddDate(0, 0, -pastDays), func(o bus.Committed) error { outages.Outage(&o.Outage); return nil })
	})
	all.group.Wait()
	data.Lacks, data.Addresses = all.Lacks, why.OtherAddress(data.Votes())
	if data.Definition == nil && len(data.Rounds) == 0 && outages.Empty() && len(data.Lacks) == 0 {
		return nil, problem{http.StatusNotFound, "No such check is configured, and none was in the last 90 days."}
	}
	past.Outages = outages.Spans()
	strip := func(name string, of events.Period, n int, source string) board.Strip {
		if slices.Contains(data.Lacks, source) {
			return new(board.Past).Strip(name, of, n, at) // no figure is better than an incomplete one
		}
		return past.Strip(name, of, n, at)
	}
	data.History = []board.Strip{strip("24 hours", events.Hour, 24, "hours"), strip("7 days", events.Hour, pastHours, "hours"), strip("90 days", events.Day, pastDays, "days")}
	data.Latency = board.Latency(past.Hours, at.Add(-24*time.Hour), at)
	var interval time.Duration
	if data.Definition != nil {
		interval = data.Definition.Interval.Duration()
	}
	data.Runs = board.LatencyOfRuns(runs, interval, at.Add(-time.Hour), at)
	data.RunsSince = board.StoredSince(runs, past.Hours, interval, at.Add(-time.Hour))
	slices.Reverse(data.Rounds)
	data.Rounds = data.Rounds[:min(len(data.Rounds), mostListed)]
	data.Outages = past.Outages[:min(len(past.Outages), mostListed)]
	return data, nil
}

// outageData is the data of an outage's page: its proof.
type outageData struct {
	board.Span
	Opening *events.Outage  `json:"opening,omitempty"`
	Closing *events.Outage  `json:"closing,omitempty"`
	Story   []board.Step    `json:"story"` // all events, oldest first
	File    events.HostFile `json:"host_file"`
	Wanted  []string        `json:"recipients"` // of the check, by the present configuration
	Lacks   []string        `json:"lacks,omitempty"`
}

// Title returns the title of the browser's tab.
func (o outageData) Title() string { return o.Check.String() }

func (d *Dashboard) outage(r *http.Request) (any, error) {
	id := r.PathValue("outage")
	c, opened, err := d.findOutage(r.Context(), id)
	if err != nil {
		return nil, err
	}
	data := outageData{}
	one := board.New()
	var mu sync.Mutex // of one
	update := func(f func()) error { mu.Lock(); defer mu.Unlock(); f(); return nil }
	since := opened.Add(-time.Minute)
	var all reads
	all.read(r.Context(), "votes", func(ctx context.Context) error {
		return d.bus.OutagesOf(ctx, c, since, func(o bus.Committed) error {
			if o.Outage.Outage != id {
				return nil
			}
			event := o.Outage
			if event.Event == events.Opened {
				data.Opening = &event
			} else if data.Closing == nil {
				data.Closing = &event
			}
			return update(func() { one.Outage(&event) })
		})
	})
	all.read(r.Context(), "remarks", func(ctx context.Context) error {
		return d.bus.RemarksOf(ctx, c, since, func(m events.Remark) error { return update(func() { one.Remark(m) }) })
	})
	all.read(r.Context(), "notices", func(ctx context.Context) error {
		return d.bus.Deliveries(ctx, since, func(s events.Delivery) error { return update(func() { one.Delivery(&s) }) })
	})
	all.group.Wait()
	if data.Opening == nil && data.Closing == nil { // otherwise the page would show it as down since the year 1
		return nil, problem{http.StatusServiceUnavailable, "The log of outages can't be read right now. Look again in a moment."}
	}
	data.Lacks = all.Lacks
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		data.File, data.Wanted = b.Known().Hosts[c.Host], append([]string{}, b.Known().RecipientsOf(c)...)
		data.Span = one.Outages(id)
		if data.Note = b.Known().Checks[c].Note; data.Closed.IsZero() {
			data.Quiet, data.Together = b.Quiet(c, now()), b.Together(c.Host)
		}
	})
	data.Story = data.Span.Story(data.Closing)
	return data, nil
}

// findOutage returns the check and the start of an outage. It searches the board first, which has recent ones, and then the log.
func (d *Dashboard) findOutage(ctx context.Context, id string) (c events.Check, opened time.Time, err error) {
	d.watch.withBoard(ctx, func(b *board.Board) {
		s := b.Outages(id)
		c, opened = s.Check, s.Opened
	})
	if !opened.IsZero() {
		return c, opened, nil
	}
	ctx, stop := context.WithTimeout(ctx, detailWait)
	defer stop()
	err = d.bus.Outages(ctx, time.Time{}, func(o bus.Committed) error {
		if o.Outage.Outage == id {
			c, opened = o.Check, o.Opened
		}
		return nil
	})
	if err == nil && opened.IsZero() {
		err = problem{http.StatusNotFound, "No such outage is in the log, which keeps them for a year."}
	}
	return c, opened, err
}
