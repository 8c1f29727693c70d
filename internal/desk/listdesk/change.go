package listdesk

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ChangeWait is how long a change may take. It writes the parts of a list one after the other, and the nodes may be far apart.
const ChangeWait = 2 * time.Minute

// Add subscribes addresses whose owners have agreed elsewhere, and returns how many are new. After an error, the same call adds the rest.
func (d *Desk) Add(ctx context.Context, who access.Person, page string, all []subscriber.Address) (added int, _ error) {
	l, err := d.open(ctx, who, page)
	if err != nil {
		return 0, err
	}
	if l.perMinute == 0 {
		return 0, refusal.Newf(refusal.Conflict, "the status page %s takes no subscribers: %s/page needs the line `subscribe: mail`", page, folderOf(page))
	}
	edits, err := l.Add(l.secret, all, d.now())
	if err != nil || len(edits) == 0 {
		return 0, err
	}
	err = d.audited(ctx, who, page, "added "+events.Count(len(edits), "subscriber"), func(ctx context.Context) (err error) {
		added, err = d.lists.Add(ctx, page, all, d.now())
		return err
	})
	return added, err
}

// Remove deletes an address, also one that is unconfirmed or set aside. It refuses one that the list lacks, which may be misspelled.
func (d *Desk) Remove(ctx context.Context, who access.Person, page string, a subscriber.Address) error {
	l, err := d.open(ctx, who, page)
	if err != nil {
		return err
	}
	if len(l.Remove(l.secret.ID(a))) == 0 {
		return refusal.Newf(refusal.NotFound, "that address is not on the list of %s", page)
	}
	return d.audited(ctx, who, page, "removed 1 subscriber", func(ctx context.Context) error {
		_, err := d.lists.Remove(ctx, page, a)
		return err
	})
}

// Clear deletes all addresses of a page, even if they can't be decrypted, and says what it has deleted. The person must have confirmed that.
func (d *Desk) Clear(ctx context.Context, who access.Person, page string, confirmed bool) (what string, _ error) {
	l, err := d.open(ctx, who, page)
	n := l.Counts()
	switch {
	case errors.Is(err, store.ErrListKey):
		what = "all subscribers (they can't be decrypted)"
	case err != nil:
		return "", err
	default:
		what = fmt.Sprintf("all subscribers (%d subscribed, %d set aside, %d unconfirmed)", n.Subscribed, n.Aside, n.Unconfirmed)
	}
	if !confirmed {
		return "", refusal.Newf(refusal.Unconfirmed, "this would remove %s from %s; nothing was changed", what, page)
	}
	return what, d.audited(ctx, who, page, "removed "+what, func(ctx context.Context) error { return d.lists.Clear(ctx, page) })
}

// audited writes the audit's entry, and then makes the change. If that fails, it tries to say so in a second entry.
func (d *Desk) audited(ctx context.Context, who access.Person, page, detail string, change func(context.Context) error) error {
	entry := store.AuditEntry{Kind: store.AuditPage, By: who.Name, Action: "changed", Target: folderOf(page), Detail: detail}
	if err := d.audit(ctx, entry); err != nil {
		return fmt.Errorf("nothing was changed: %w", err)
	}
	changing, stop := context.WithTimeout(ctx, ChangeWait)
	defer stop()
	err := change(changing)
	if err != nil {
		entry.Action = "failed to change"
		entry.Detail = "may not have " + detail
		_ = d.audit(ctx, entry) // The person gets the first error.
	}
	return err
}

func (d *Desk) audit(ctx context.Context, e store.AuditEntry) error {
	ctx, stop := context.WithTimeout(ctx, stepWait)
	defer stop()
	e.Time = d.now()
	return desk.Audit(ctx, d.bus, e)
}

func folderOf(page string) string { return confdir.StatusDir + "/" + page }
