package incident

import (
	"context"
	"errors"
	"maps"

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
	stored := map[string]store.StoredPage{}
	for name := range due {
		p, err := d.store.Page(ctx, name)
		if err != nil {
			return err
		}
		stored[name] = p
		d.remember(p)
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
	if sure.Now.Round(0).Sub(f.Now).Abs() > clockWasSet { // The caller has trusted another time.
		return nil
	}
	for name, p := range stored {
		sure.Records[name] = p.Record
	}
	for name, r := range sure.Advance() {
		p, ok := stored[name]
		if !ok {
			continue
		}
		p.Record = r
		if seq, failed := d.store.PutPage(ctx, p); failed == nil {
			d.remember(store.StoredPage{Name: name, Record: r, Seq: seq})
		} else if !errors.Is(failed, bus.ErrConflict) {
			err = errors.Join(err, failed)
		}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	f.Records, f.Updates, f.Outages, f.Now = d.last.Records, sure.Updates, sure.Outages, sure.Now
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
