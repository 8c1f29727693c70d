package access

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The secret of a calendar feed is a claim that stays in the cluster. So it ends as a token does, and no login accepts it.

const (
	forFeed purpose = "calendar feed"
	// An address ends if nobody uses it for as long as a token can last. So a use stores it again, but only once in feedRenewal.
	feedRenewal = 24 * time.Hour
)

var (
	errNoFeed     = refusal.New(refusal.NotFound, "There is no calendar at this address. Log in, and copy the present address from your page.")
	errFeedUnread = refusal.New(refusal.Undecided,
		"The addresses of calendars can't be read or changed right now, because too few nodes are up or reachable. Try again later.")
)

// File returns the person's own file in people.d. Somebody who came by a group's file, or with an operator's token alone, has none.
func (p Person) File() (events.Person, bool) {
	if len(p.files) != 1 || p.files[0].Name != p.Name || p.files[0].Group != "" {
		return events.Person{}, false
	}
	return p.files[0], true
}

// Feed is the state of a person's calendar feed.
type Feed struct {
	Secret  string // empty: she has no valid address
	Made    time.Time
	Version uint64 // changes with the secret
}

// Feed returns the state of a person's feed. It needs a majority.
func (g *Guard) Feed(ctx context.Context, name string) (Feed, error) {
	f, _, err := g.feed(ctx, name)
	return f, err
}

func (g *Guard) feed(ctx context.Context, name string) (Feed, store.Stored[string], error) {
	if _, err := g.configuration(ctx); err != nil {
		return Feed{}, store.Stored[string]{}, err
	}
	ask, stop := context.WithTimeout(ctx, storeWait)
	defer stop()
	e, err := store.Feed(g.o.Bus, name).Newest(ask)
	if err != nil {
		return Feed{}, e, errFeedUnread
	}
	c, err := open[claim](g.o.Key(), forFeed, e.Value)
	if err != nil || c.Name != name {
		return Feed{}, e, nil // She has none, has turned it off, or its cluster key was removed.
	}
	if p, err := g.rights(ctx, c); err != nil || p.IsCustomer() {
		return Feed{}, e, nil // It has ended.
	}
	return Feed{c.ID, c.Issued, uint64(c.Issued.UnixNano())}, e, nil //nolint:gosec // after 1970
}

// SetFeed ends the address that a person has seen, and gives her a new one if on is true. It does nothing if she has another address by now,
// so a form that is sent twice counts once.
func (g *Guard) SetFeed(ctx context.Context, p Person, seen uint64, on bool) error {
	old, e, err := g.feed(ctx, p.Name)
	if err != nil || old.Version != seen || !on && old.Secret == "" {
		return err
	}
	sealed, action := "off", "turned off the calendar feed of"
	if on {
		action = "made a new address for the calendar feed of"
		if sealed, err = seal(g.o.Key(), forFeed, claim{ID: rand.Text(), Name: p.Name, Issued: g.o.Now().UTC()}); err != nil {
			return err
		}
	}
	switch err := store.Feed(g.o.Bus, p.Name).Put(ctx, sealed, e.Seq); {
	case errors.Is(err, bus.ErrConflict):
		return refusal.New(refusal.Conflict, "The address of your calendar was changed at the same moment. Open your page again.")
	case err != nil:
		return errFeedUnread
	}
	g.Record(store.AuditEntry{Kind: store.AuditPerson, By: p.Name, Action: action, Target: p.Name})
	return nil
}

// OpenFeed returns the configuration if a secret is that of a person's feed. The error is a refusal: 404, or 503 if this node can't know.
func (g *Guard) OpenFeed(ctx context.Context, name, secret string) (events.Catalog, error) {
	if events.ValidateCredential(events.CredentialOperator, name) != nil {
		return events.Catalog{}, errNoFeed
	}
	f, e, err := g.feed(ctx, name)
	if err != nil {
		return events.Catalog{}, err
	}
	if f.Secret == "" || subtle.ConstantTimeCompare([]byte(f.Secret), []byte(secret)) != 1 {
		return events.Catalog{}, errNoFeed
	}
	if g.o.Now().Sub(e.Time) > feedRenewal {
		_ = store.Feed(g.o.Bus, name).Put(ctx, e.Value, e.Seq) // The next request tries again.
	}
	return g.configuration(ctx)
}
