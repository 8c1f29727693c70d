package alerts

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// askWait bounds what a job reads first. Its write has no limit here: only the bus knows whether it waits behind others of this
// process, and it gives up when those aren't answered either.
const askWait = 3 * time.Second

// work does the book's jobs until ctx ends.
func (k *Keeper) work(ctx context.Context) {
	var all sync.WaitGroup
	defer all.Wait()
	var running atomic.Int64
	for ctx.Err() == nil {
		job, due := alert.Job{}, false
		if int(running.Load()) < store.Writers(k.o.Bus) {
			k.locked(func(now time.Time) { job, due = k.book.Next(now) })
		}
		if !due {
			await(ctx, k.wake)
			continue
		}
		running.Add(1)
		all.Go(func() {
			k.do(ctx, job)
			running.Add(-1)
			signal(k.wake)
		})
	}
}

// do writes a job. If another write was first, it reads that one from the leader.
func (k *Keeper) do(ctx context.Context, job alert.Job) {
	job.Outage = k.o.Formats.Stamped(job.Outage)
	seq, err := k.write(ctx, job)
	if err == nil {
		k.change(func(now time.Time) { k.book.Done(job, seq, now); k.stored(job.ID) })
		return
	}
	if errors.Is(err, bus.ErrConflict) {
		var first alert.Job
		if first, err = k.newest(ctx, job); err == nil {
			k.change(func(now time.Time) { k.book.Lost(first, now); k.stored(job.ID) })
			return
		}
	}
	k.o.Log.Debug().Err(err).Str("alert", job.ID).Msg("can't store an alert; trying again")
	k.metrics.failure.Store(new(err.Error()))
	k.change(func(now time.Time) { k.book.Failed(job, now) })
}

func (k *Keeper) write(ctx context.Context, job alert.Job) (seq uint64, err error) {
	switch {
	case job.Record != nil:
		if err := k.lacks(ctx, job.Lacks); err != nil {
			return 0, err
		}
		return k.records.Put(ctx, job.Record, job.Last)
	case job.Outage != nil:
		if seq, err = k.o.Bus.Propose(ctx, *job.Outage, job.Last); err == nil {
			o := job.Outage
			k.o.Log.Info().Str("host", o.Host).Str("test", o.Test).Str("outage", o.Outage).Msgf("outage %s: %s", o.Event, o.Reason)
		}
		return seq, err
	case job.Finding != nil:
		return k.o.Bus.PutFinding(ctx, *job.Finding, job.Last)
	default:
		return 0, k.acknowledge(ctx, *job.Remark)
	}
}

// lacks returns nil if the stored configuration certainly doesn't have a file in inbound.d. This arbiter's copy may be old.
func (k *Keeper) lacks(ctx context.Context, file string) error {
	if file == "" {
		return nil
	}
	ctx, stop := context.WithTimeout(ctx, askWait)
	defer stop()
	c, err := k.o.Bus.WholeCatalog(ctx)
	if _, has := c.Inbound[file]; has {
		return fmt.Errorf("inbound.d/%s exists", file)
	}
	return err
}

// acknowledge stores the remark as the next acknowledgement of its outage, unless one holds for good.
func (k *Keeper) acknowledge(ctx context.Context, r events.Remark) error {
	var all []events.Remark
	r.Step = 1
	read, stop := context.WithTimeout(ctx, askWait)
	defer stop()
	err := k.o.Bus.RemarksOf(read, r.Check, time.Time{}, func(old events.Remark) error {
		all = append(all, old)
		if old.Outage == r.Outage && old.Kind == events.Acknowledged {
			r.Step = max(r.Step, old.Step+1)
		}
		return nil
	})
	if by := events.AcknowledgedBy(r.Outage, all); err != nil || by != nil && by.Ends.IsZero() {
		return err
	}
	r.ID = events.RemarkID(r.Outage, r.Kind, r.Step)
	return k.o.Bus.PutRemark(ctx, r)
}

// newest returns a job with what the bus has in its place.
func (k *Keeper) newest(ctx context.Context, job alert.Job) (alert.Job, error) {
	var err error
	switch {
	case job.Record != nil:
		var r alert.Record
		r, job.Last, err = k.records.Newest(ctx, job.ID)
		job.Record = &r
	case job.Outage != nil:
		var c bus.Committed
		c, err = k.o.Bus.LastOutage(ctx, job.Outage.Check)
		c.Check = job.Outage.Check
		job.Outage, job.Last = &c.Outage, c.Seq
	case job.Finding != nil:
		var f bus.StoredFinding
		f, err = k.o.Bus.LastFinding(ctx, job.Finding.Kind, job.Finding.Check)
		f.Check = job.Finding.Check
		job.Finding, job.Last = &f.Finding, f.Seq
	default:
		err = bus.ErrConflict
	}
	if errors.Is(err, bus.ErrNotFound) {
		err = nil
	}
	return job, err
}
