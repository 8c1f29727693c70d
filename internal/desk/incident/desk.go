// Package incident reads from the bus what status pages are made of, and stores their records and what people write about incidents. The service, the command
// line, the operators' page and the API all go through a Desk. Package customer makes the decisions.
//
// Reading needs only an operator's rights, and no majority. Writing needs a node's rights and a majority.
package incident

import (
	"context"
	"crypto/rand"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	readWait = 10 * time.Second       // for all that a request reads
	copyLag  = 300 * time.Millisecond // a copy of a log is rarely further behind
)

// Desk remembers what it has read, and so reads only what is new. It is safe for concurrent use.
type Desk struct {
	bus   *bus.Bus
	store store.Incidents
	now   func() time.Time
	log   zerolog.Logger

	mu      sync.Mutex
	last    customer.Facts // what can't be read stays as it is here
	outages outages
	seqs    map[string]uint64 // of last.Records
	read    uint64            // up to where the records were read
}

// NewDesk returns a desk that has read nothing yet.
func NewDesk(b *bus.Bus, now func() time.Time) *Desk {
	return &Desk{
		bus: b, store: store.NewIncidents(b), now: now, log: zerolog.Nop(), seqs: map[string]uint64{},
		last: customer.Facts{Unread: true, Records: map[string]*customer.Record{}}, outages: outages{log: store.OutageNews{OnlyOpen: true}},
	}
}

// WithLog gives a new desk a log. One that writes needs it.
func (d *Desk) WithLog(log zerolog.Logger) *Desk {
	d.log = log
	return d
}

// Pages returns all pages for operators: without their availability, and with what a node is about to store.
func (d *Desk) Pages(ctx context.Context) ([]customer.Page, error) {
	pages, _, err := d.PagesWithFiles(ctx)
	return pages, err
}

// PagesWithFiles is Pages, and also returns what the files say about each page.
func (d *Desk) PagesWithFiles(ctx context.Context) ([]customer.Page, []events.StatusPage, error) {
	ctx, stop := context.WithTimeout(ctx, readWait)
	defer stop()
	all, err := d.bus.Contributions(ctx)
	if err != nil {
		return nil, nil, err
	}
	cat := events.Merge(all)
	if len(cat.Pages) == 0 {
		return []customer.Page{}, nil, nil
	}
	f, err := d.Logs(ctx, cat)
	if err != nil {
		return nil, nil, err
	}
	_, _ = d.AddStates(ctx, &f) // Without them, the components are unknown.
	return f.Advanced().Pages(), cat.Pages, nil
}

// Write carries out a person's request, and returns the incident after the change. A mistake in the request is a refusal.
func (d *Desk) Write(ctx context.Context, r customer.Request, by string) (customer.Incident, error) {
	ctx, stop := context.WithTimeout(ctx, readWait)
	defer stop()
	f, u, err := d.decide(ctx, r, by)
	if refusal.Is(err, refusal.NotFound) || refusal.Is(err, refusal.StillDown) { // It may refer to what was stored just now.
		select {
		case <-time.After(copyLag):
			f, u, err = d.decide(ctx, r, by)
		case <-ctx.Done():
		}
	}
	if err == nil {
		err = d.store.PutUpdate(ctx, u)
	}
	if err != nil {
		return customer.Incident{}, err
	}
	f.Updates = append(slices.DeleteFunc(slices.Clone(f.Updates), func(old customer.Update) bool { return old.ID == u.ID && old.Incident == u.Incident }), u)
	i, err := customer.FindIncident(f.Advanced().Pages(), u.Incident)
	if err == nil {
		d.audit(ctx, r, by, u, &i)
	}
	return i, err
}

func (d *Desk) decide(ctx context.Context, r customer.Request, by string) (f customer.Facts, u customer.Update, err error) {
	cat, err := d.bus.Catalog(ctx)
	if err == nil {
		f, err = d.Logs(ctx, cat)
	}
	if err == nil {
		u, err = f.Write(r, by, rand.Text())
	}
	return f, u, err
}
