// Package duty makes and undoes swaps and absences. The command line, the API and the page all go through a Desk. Package roster makes the
// decisions.
//
// Guarantees:
//
//   - The store is the truth, and changes are decided one after the other, on whichever nodes they are made.
//   - A change succeeds only when it is published with the configuration. From then on it holds without a majority, and without its node.
//   - Each stored change is published, reaches the audit, and is notified, also if its writer died or got an error.
//   - A request that is repeated changes nothing, and succeeds.
//
// What may go wrong: after an error that is no refusal, a change may or may not be stored. Without a majority nothing can be changed.
package duty

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/publish"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	changeWait = 15 * time.Second // for all that a change does; an election takes less
	retryAfter = 300 * time.Millisecond
)

// Desk is the way to the swaps and absences. It has no state, so everybody may make one.
type Desk struct {
	bus       *bus.Bus
	store     store.Duties
	publisher *publish.Publisher
	node      string
	now       func() time.Time
}

// NewDesk returns a desk on a node.
func NewDesk(b *bus.Bus, p *publish.Publisher, node string, now func() time.Time) *Desk {
	return &Desk{bus: b, store: store.NewDuties(b), publisher: p, node: node, now: now}
}

// Actor returns a person as package roster knows her. The error is a refusal if she may change nothing.
func Actor(who access.Person) (roster.Actor, error) {
	return roster.Actor{Name: who.Name, Admin: who.Can(access.Admin, access.Everything)}, who.May(access.Operator, access.Everything)
}

// List returns the swaps and absences in force that haven't ended. It needs no majority. Who has a catalog calls roster.List.
func (d *Desk) List(ctx context.Context) (roster.Listing, error) {
	all, err := d.bus.Contributions(ctx)
	return roster.List(events.Merge(all), d.now()), err
}

// Preview returns what Do would do, with its warnings, and stores nothing.
func (d *Desk) Preview(ctx context.Context, who access.Person, r roster.Request) (roster.Outcome, error) {
	ctx, stop := context.WithTimeout(ctx, changeWait)
	defer stop()
	r.Confirmed = true
	actor, err := Actor(who)
	if err != nil {
		return roster.Outcome{}, err
	}
	book, _, err := d.store.Get(ctx)
	if err != nil {
		return roster.Outcome{}, err
	}
	out, _, err := d.decide(ctx, actor, r, book)
	return out, err
}

// Do carries out a request, and returns when the change is in force.
func (d *Desk) Do(ctx context.Context, who access.Person, r roster.Request) (roster.Outcome, error) {
	ctx, stop := context.WithTimeout(ctx, changeWait)
	defer stop()
	actor, err := Actor(who)
	if err != nil {
		return roster.Outcome{}, err
	}
	var out roster.Outcome
	err = d.store.Update(ctx, func(book roster.Book) (next roster.Book, differs bool, err error) {
		out, next, err = d.decide(ctx, actor, r, book)
		return next, out.Changed, err
	})
	_, refused := refusal.As(err)
	switch {
	case err == nil:
		return out, d.publish(ctx)
	case refused:
		return out, err
	case store.MayBeStored(err):
		return roster.Outcome{}, fmt.Errorf("%w; it may be stored all the same, and repeating the request does no harm", err)
	default:
		return roster.Outcome{}, err
	}
}

// decide returns what a request does to a book, under the configuration of this moment.
func (d *Desk) decide(ctx context.Context, actor roster.Actor, r roster.Request, book roster.Book) (roster.Outcome, roster.Book, error) {
	catalog, err := d.bus.Catalog(ctx)
	if err != nil {
		return roster.Outcome{}, book, err
	}
	facts := roster.Facts{Catalog: catalog, Book: book, Now: d.now(), Node: d.node, NewID: strings.ToLower(rand.Text()[:8])}
	return facts.Decide(actor, r)
}

// publish tries until ctx ends. After that, every node goes on trying.
func (d *Desk) publish(ctx context.Context) error {
	for {
		err := d.publisher.Publish(ctx)
		if err == nil {
			return nil
		}
		if !sleep.For(ctx, retryAfter) {
			return fmt.Errorf("the change is stored, but not in force yet; the nodes go on trying: %w", err)
		}
	}
}
