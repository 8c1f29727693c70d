// Package listdesk shows and changes the subscribers of status pages for the team.
//
//   - Only an admin sees or changes addresses. An operator's credentials never count as one, so the command line needs the cluster key, and
//     decrypts the list itself. No request or answer on the bus has an address.
//   - A list outlives its page. It can then be read and emptied, but gets no new addresses.
//   - No record says who has changed a list, so the audit's entry is written first. Neither it nor any error has an address.
//   - Everything needs a majority. Without one there is an error, and never an empty list.
package listdesk

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/mail/smtp"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// stepWait is for reading a list, and for writing to the audit.
const stepWait = 10 * time.Second

// Desk remembers the lists that it has read. It is safe for concurrent use.
type Desk struct {
	bus   *bus.Bus
	lists *store.Subscribers
	now   func() time.Time
}

// New returns a desk that has read nothing yet. The ring is nil in a cluster without a key.
func New(b *bus.Bus, ring key.Source, now func() time.Time) *Desk {
	if ring == nil {
		ring = func() *key.Ring { return nil }
	}
	return &Desk{bus: b, lists: store.NewSubscribers(b, ring), now: now}
}

// ParseAddress reads an address whose domain may have any letters.
func ParseAddress(text string) (subscriber.Address, error) {
	return subscriber.ParseAddress(smtp.InDNS(text))
}

// List returns the list of a page. The error wraps store.ErrListKey if it can't be decrypted.
func (d *Desk) List(ctx context.Context, who access.Person, page string) (subscriber.Overview, error) {
	ctx, stop := context.WithTimeout(ctx, stepWait)
	defer stop()
	l, err := d.open(ctx, who, page)
	if err != nil {
		return subscriber.Overview{}, err
	}
	mailing, _, err := d.lists.Mailing(page).Get(ctx)
	if err != nil {
		return subscriber.Overview{}, err
	}
	if l.perMinute == 0 { // Nobody sends the mails that were waiting, or finds out whether the account works again.
		mailing = subscriber.Mailing{}
	}
	return subscriber.Overview{
		Page: page, PerMinute: l.perMinute, Counts: subscriber.TallyOf(l.List, mailing, d.now()), Failure: mailing.Failure, Subscribers: l.Listed(),
	}, nil
}

// opened is a list that a person may see.
type opened struct {
	subscriber.List
	secret    subscriber.Secret // zero if the page has no list yet
	perMinute int               // 0: the page sends no mail, or was removed
}

func (d *Desk) open(ctx context.Context, who access.Person, page string) (opened, error) {
	if err := who.May(access.Admin, access.Everything); err != nil {
		return opened{}, err
	}
	ctx, stop := context.WithTimeout(ctx, stepWait)
	defer stop()
	cat, err := d.bus.Catalog(ctx)
	if err != nil {
		return opened{}, err
	}
	list, err := d.lists.List(ctx, page)
	if err != nil {
		return opened{}, err
	}
	secret, hasList := d.lists.Secret(page)
	perMinute, hasPage := paceOf(cat.Pages, page)
	if !hasList && !hasPage {
		return opened{}, refusal.Newf(refusal.NotFound, "there is no status page %q; name a folder in status.d", events.Excerpt(page))
	}
	return opened{List: list, secret: secret, perMinute: perMinute}, nil
}

// paceOf returns how many mails a page sends in a minute, or 0 if it sends none.
func paceOf(pages []events.StatusPage, name string) (perMinute int, exists bool) {
	i := slices.IndexFunc(pages, func(p events.StatusPage) bool { return p.Name == name })
	if i < 0 || pages[i].Mail == nil {
		return 0, i >= 0
	}
	return pages[i].Mail.PerMinute, true
}
