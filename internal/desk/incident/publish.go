package incident

import (
	"context"
	"errors"
	"maps"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/store"
)

// Publish adds what has happened to the records of the pages, and puts them into f. Every node tries that, and the first one counts.
//
// Nothing that is stored can be taken back. So it decides anew, from facts that are no older than those of the node that wrote last.
func (d *Desk) Publish(ctx context.Context, f *customer.Facts) error {
	due := f.Advance()
	if len(due) == 0 {
		return nil
	}
	stored, err := d.readFromLeader(ctx, slices.Collect(maps.Keys(due)))
	if err != nil {
		return err
	}
	cat, err := d.bus.Catalog(ctx)
	if err == nil {
		err = d.store.CatchUp(ctx)
	}
	if err != nil {
		return err
	}
	sure, err := d.Logs(ctx, cat)
	if err != nil {
		return err
	}
	sure.Summaries, sure.Summed, sure.NewPages, sure.Records = f.Summaries, f.Summed, f.NewPages, maps.Clone(sure.Records)
	sure.Unconfirmed = f.Unconfirmed
	sure.Unsummed = f.Unsummed
	if sure.Now.Round(0).Sub(f.Now).Abs() > clockWasSet { // The caller has trusted another time.
		return nil
	}
	for name, p := range stored {
		sure.Records[name] = p.Record
	}
	var writing errgroup.Group
	writing.SetLimit(pagesAtOnce)
	for name, r := range sure.Advance() {
		if p, ok := stored[name]; ok {
			p.Record = r
			writing.Go(func() error { return d.putPage(ctx, p) })
		}
	}
	err = writing.Wait()
	d.mu.Lock()
	defer d.mu.Unlock()
	f.Records, f.Updates, f.Outages, f.Now = d.last.Records, sure.Updates, sure.Outages, sure.Now
	return err
}

// pagesAtOnce is how many records are read or written side by side. All pages change when a day ends, and nodes may be far apart.
const pagesAtOnce = 32

// readFromLeader returns the latest records of some pages, by name.
func (d *Desk) readFromLeader(ctx context.Context, names []string) (map[string]store.StoredPage, error) {
	found := make([]store.StoredPage, len(names))
	var reading errgroup.Group
	reading.SetLimit(pagesAtOnce)
	for i, name := range names {
		reading.Go(func() (err error) {
			found[i], err = d.store.Page(ctx, name)
			return err
		})
	}
	if err := reading.Wait(); err != nil {
		return nil, err
	}
	stored := map[string]store.StoredPage{}
	for i, p := range found {
		stored[names[i]] = p
		d.remember(p)
	}
	return stored, nil
}

// putPage stores a record. It is no error if another node was first.
func (d *Desk) putPage(ctx context.Context, p store.StoredPage) (err error) {
	p.Seq, err = d.store.PutPage(ctx, p)
	if errors.Is(err, bus.ErrConflict) {
		return nil
	}
	if err == nil {
		d.remember(p)
	}
	return err
}

// remember keeps a record that the leader of the stream has.
func (d *Desk) remember(p store.StoredPage) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if p.Seq < d.seqs[p.Name] { // The stream was made anew.
		d.read = 0
	}
	d.keep(p)
}

func (d *Desk) keep(p store.StoredPage) {
	d.last.Records = maps.Clone(d.last.Records) // Facts that were returned don't change.
	d.last.Records[p.Name], d.seqs[p.Name] = p.Record, p.Seq
}

// readRecords reads the records that are new. A copy of the stream that is behind takes nothing back.
func (d *Desk) readRecords(ctx context.Context) error {
	all, err := d.store.Pages(ctx, d.read)
	for _, p := range all {
		d.read = p.Seq
		if p.Seq > d.seqs[p.Name] {
			d.keep(p)
		}
	}
	return err
}
