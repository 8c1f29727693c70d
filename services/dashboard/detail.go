package dashboard

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/history/past"
	"github.com/dmonitor/dmonitor/internal/store"
	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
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

func (d *Dashboard) host(r *http.Request) (apiHost, error) {
	name := r.PathValue("host")
	var h apiHost
	alerts := false
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		at := d.now()
		alerts = b.HasAlerts(name)
		h = apiHost{b.Known().Hosts[name], b.Quiet(events.Check{Host: name}, at), b.OfHost(name, at), b.Unacknowledged(name)}
	})
	h.Host = name
	if len(h.Matrix.Rows) == 0 && !alerts {
		return apiHost{}, pageError{http.StatusNotFound, "No check of such a host is configured."}
	}
	return h, nil
}

// Title returns the title of the browser's tab.
func (o apiOutage) Title() string { return o.Host + "/" + o.Name() }

func (d *Dashboard) outage(r *http.Request) (apiOutage, error) {
	id := r.PathValue("outage")
	c, opened, err := d.findOutage(r.Context(), id)
	if err != nil {
		return apiOutage{}, err
	}
	data := apiOutage{}
	one := board.New()
	var mu sync.Mutex // of one
	update := func(f func()) error { mu.Lock(); defer mu.Unlock(); f(); return nil }
	since := opened.Add(-time.Minute)
	var all reads
	all.read(r.Context(), "votes", func(ctx context.Context) error {
		var paired past.Outage
		return d.bus.OutagesOf(ctx, c, since, func(o bus.Committed) error {
			if o.Outage.Outage != id {
				return nil
			}
			event := o.Outage
			var ends bool
			paired, ends = paired.With(&event)
			if event.Event == events.Opened {
				data.Opening = &event
			} else if ends {
				data.Closing = &event
			}
			return update(func() { one.Outage(&event) })
		})
	})
	all.read(r.Context(), "remarks", func(ctx context.Context) error {
		return d.bus.RemarksOf(ctx, c, time.Time{}, func(m events.Remark) error {
			if m.Outage != id {
				return nil
			}
			return update(func() { one.Remark(m) })
		})
	})
	all.read(r.Context(), "notices", func(ctx context.Context) error {
		return d.bus.Deliveries(ctx, since, func(s events.Delivery) error { return update(func() { one.Delivery(&s) }) })
	})
	all.read(r.Context(), "diagnosis", func(ctx context.Context) error {
		found, err := store.NewDiagnoses(d.bus).Read(ctx, c, id)
		if found == nil {
			return err
		}
		return update(func() { data.Traces = found.Traces; one.Diagnosis(id, found.Where, 1) })
	})
	all.group.Wait()
	if data.Opening == nil && data.Closing == nil { // otherwise the page would show it as down since the year 1
		return apiOutage{}, pageError{http.StatusServiceUnavailable, "The history can't be read right now. Look again in a moment."}
	}
	data.Lacks = all.Lacks
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		data.Span = one.Outages(id)
		data.DeliveriesUnread = slices.Contains(all.Lacks, "notices")
		data.NoteWait(b.HasMajority())
		data.File, data.Wanted = b.Known().Hosts[c.Host], append([]string{}, data.In(b.Known(), c).RecipientsOf(c)...)
		data.Note = b.Known().Checks[c].Note
		if data.Closed.IsZero() {
			data.Quiet, data.Together = b.Quiet(c, d.now()), b.Together(c.Host)
			data.Where = b.WhereNow(&data.Span, d.now())
			data.Failing = b.Failing(c, d.now())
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
	o, err := views.SearchOutage(ctx, d.bus, id)
	if errors.Is(err, views.ErrNoOutage) {
		err = pageError{http.StatusNotFound, "No such outage is in the history, which keeps them for a year."}
	}
	return o.Check, o.Opened, err
}
