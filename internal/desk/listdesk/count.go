package listdesk

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// CountWait is short, because somebody is waiting to write to customers.
const CountWait = 2 * time.Second

// A Counter counts the subscribers of a page. It needs no role.
type Counter func(ctx context.Context, page string) (subscriber.Tally, error)

// Audiences returns one for each of the pages that sends mail. What can't be counted within CountWait is unknown.
func (count Counter) Audiences(ctx context.Context, pages ...events.StatusPage) (all []subscriber.Audience) {
	ctx, stop := context.WithTimeout(ctx, CountWait)
	defer stop()
	for _, p := range pages {
		if p.Mail != nil {
			all = append(all, subscriber.Audience{Page: p.Name, PerMinute: p.Mail.PerMinute})
		}
	}
	var counting sync.WaitGroup
	for i := range all {
		counting.Go(func() {
			if n, err := count(ctx, all[i].Page); err == nil {
				all[i].Counts = &n
			}
		})
	}
	counting.Wait()
	return all
}

// Audiences is Counter.Audiences with this desk's Count.
func (d *Desk) Audiences(ctx context.Context, pages ...events.StatusPage) []subscriber.Audience {
	return Counter(d.Count).Audiences(ctx, pages...)
}

// Count is the Counter of a node.
func (d *Desk) Count(ctx context.Context, page string) (subscriber.Tally, error) {
	list, err := d.lists.List(ctx, page)
	if err != nil || len(list) == 0 { // Only the name of a list that exists is fit for a subject.
		return subscriber.Tally{}, err
	}
	mailing, _, err := d.lists.Mailing(page).Get(ctx)
	return subscriber.TallyOf(list, mailing, d.now()), err
}

type question struct {
	Page string `json:"page"`
}

var remote = desk.Remote[question, subscriber.Tally]{
	Prefix: events.SubjectAudience, Wait: CountWait, ErrNoDesk: errors.New("no node that counts subscribers answers"),
}

// Asking returns the Counter of a command, which may lack the cluster key. It asks a node.
func Asking(b *bus.Bus, operator string) Counter {
	return func(ctx context.Context, page string) (subscriber.Tally, error) {
		return remote.Ask(ctx, b, operator, question{page})
	}
}

// Run counts for commands until ctx ends.
func (d *Desk) Run(ctx context.Context) error {
	return remote.Serve(ctx, d.bus, func(ctx context.Context, _ string, q question) (subscriber.Tally, error) { return d.Count(ctx, q.Page) })
}

// Of returns the one desk of a process.
func Of(p *proc.Process) *Desk {
	return proc.Shared(p, "subscribers' desk", func() *Desk { return New(p.Bus, p.Ring, p.Clock.Now) })
}
