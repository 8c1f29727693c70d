package mailer

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// carryOut does what an effect says, or starts a worker that does. Only the loop calls it. It decides nothing.
func (m *Mailer) carryOut(ctx context.Context, e outbox.Effect) {
	call := func(in *slot, do func(context.Context) error) {
		m.work(ctx, e.ID, in, func(ctx context.Context, _ *outbox.Result) error { return do(ctx) })
	}
	switch a := e.Do.(type) {
	case outbox.Queue:
		m.work(ctx, e.ID, m.slots.queue, func(ctx context.Context, r *outbox.Result) error {
			err := m.bus.PutNotice(ctx, a.Notice)
			r.Rejected = err != nil && ctx.Err() == nil
			return err
		})
	case outbox.Remark:
		call(m.slots.queue, func(ctx context.Context) error { return m.bus.PutRemark(ctx, a.Remark) })
	case outbox.Store:
		m.store(ctx, e.ID, a)
	case outbox.Delete:
		call(m.slots.settle, func(ctx context.Context) error { return m.bus.DeleteRecord(ctx, a.Seq) })
	case outbox.Record:
		call(m.slots.settle, func(ctx context.Context) error { return m.record(ctx, a.Deliveries) })
	case outbox.Ack:
		t := m.tasks[a.Task]
		delete(m.tasks, a.Task)
		call(nil, func(ctx context.Context) error { defer close(t.ended); return t.Done(ctx) })
	case outbox.GiveBack:
		t := m.tasks[a.Task]
		if err := t.Retry(a.Delay); err != nil {
			m.log.Warn().Err(err).Msgf("can't put the notification to %s back into the queue; the bus will deliver it again", t.Recipient)
		}
		m.endTask(a.Task)
	case outbox.Handled:
		if a.Error != "" {
			m.handed[a.ID] <- errors.New(a.Error)
		}
		close(m.handed[a.ID])
		delete(m.handed, a.ID)
	case outbox.Journal:
		call(nil, func(context.Context) error {
			if a.Replace {
				return m.journal.rewrite(a.Told)
			}
			return m.journal.add(a.Sync, a.Told...)
		})
	case outbox.Publish:
		m.publish(a.Message)
	case outbox.Find:
		m.work(ctx, e.ID, m.slots.find, func(ctx context.Context, r *outbox.Result) error { return m.find(ctx, a, r) })
	case outbox.ReadEvents:
		call(nil, func(context.Context) error { return m.readEvents(ctx, a) }) // However long it takes: the bus limits each page.
	case outbox.ReadRest:
		call(nil, func(context.Context) error { return m.readRest(ctx, a) })
	case outbox.Probe:
		call(nil, m.probe)
	case outbox.RunCheck:
		call(nil, func(context.Context) error { return m.runCheck(ctx, e.ID, a) })
	case outbox.Send:
		var tasks []*task
		for _, id := range a.Tasks {
			tasks = append(tasks, m.tasks[id])
		}
		m.workers.Go(func() { r := m.send(ctx, e.ID, a, tasks); r.ID = e.ID; m.input(r) })
	case outbox.Note:
		m.note(a)
	case outbox.Report:
		m.report(a)
	}
}

func (m *Mailer) endTask(id uint64) {
	close(m.tasks[id].ended)
	delete(m.tasks, id)
}

func (m *Mailer) store(ctx context.Context, id uint64, a outbox.Store) {
	t := m.tasks[a.Task]
	in := m.slots.postpone
	if t == nil {
		in = m.slots.claim
	}
	m.work(ctx, id, in, func(ctx context.Context, r *outbox.Result) (err error) {
		switch {
		case t == nil:
			r.Seq, err = m.bus.ReplaceWaiting(ctx, a.Waiting, a.Expect)
		case !t.Held():
			err = bus.ErrConflict
		default:
			if err = t.Postpone(ctx, a.Waiting); err == nil {
				m.post(func(*outbox.State, time.Time) { m.endTask(a.Task) })
			}
		}
		r.Rejected = err != nil && ctx.Err() == nil && !errors.Is(err, bus.ErrConflict)
		r.Full = store.IsFull(err)
		return err
	})
}

// record stores deliveries in order. One that hangs doesn't keep the other mailers from hearing of the next.
func (m *Mailer) record(ctx context.Context, all []events.Delivery) (err error) {
	if store.Lone(m.bus) {
		all = delivery.OfLoneNode(all)
	}
	for _, d := range all[:len(all)-1] {
		soon, end := m.slots.settle.line.Begin(ctx, m.timing.Courtesy)
		err = cmp.Or(err, m.bus.PutDelivery(soon, d))
		end(false)
	}
	return cmp.Or(m.bus.PutDelivery(ctx, all[len(all)-1]), err)
}

func (m *Mailer) publish(message events.Message) {
	if err := m.bus.Publish(message); err != nil {
		m.log.Debug().Err(err).Msg("can't reach the other mailers; people may be notified twice")
	}
}

func (m *Mailer) probe(ctx context.Context) error {
	if err := problem.UnlessSlow(m.bus.Majority(ctx)); err != nil {
		return err
	}
	_, err := m.bus.UntakenNotices(ctx)
	return problem.UnlessSlow(err)
}

func (m *Mailer) runCheck(ctx context.Context, id uint64, a outbox.RunCheck) error {
	ctx, cancel := context.WithTimeout(ctx, a.Within)
	defer cancel()
	return m.bus.RunNow(ctx, a.Run, a.Nodes, func(r events.Result) { m.input(outbox.Voted{ID: id, Node: r.Node, Vote: r.Status.Vote()}) })
}

var levels = map[outbox.Level]zerolog.Level{
	outbox.Debug: zerolog.DebugLevel, outbox.Info: zerolog.InfoLevel, outbox.Warning: zerolog.WarnLevel, outbox.Error: zerolog.ErrorLevel,
}

func (m *Mailer) note(n outbox.Note) {
	m.metrics.count(n)
	line := m.log.WithLevel(levels[n.Level])
	switch {
	case n.Outage != "":
		line = line.Str("check", n.Check.String()).Str("outage", n.Outage)
	case n.Trouble != "":
		line = line.Str("trouble", n.Trouble)
	case n.Bulletin != "":
		line = line.Str("bulletin", n.Bulletin)
	}
	if n.Attempt > 0 {
		line = line.Int("attempt", n.Attempt)
	}
	if n.Error != "" {
		line = line.Str(zerolog.ErrorFieldName, n.Error)
	}
	line.Msg(n.Text)
}

func (m *Mailer) report(r outbox.Report) {
	switch {
	case m.problems == nil:
	case r.Problem == nil:
		m.problems.Resolve(r.Key)
	default:
		m.problems.Report(r.Key, *r.Problem)
	}
}
