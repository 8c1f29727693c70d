package access

import (
	"context"
	"crypto/rand"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
)

// DeviceLink returns an address below page that gives another browser a copy of a request's session: it has the same rights, and expires
// at the same time. So nobody can prolong a session with it.
func (g *Guard) DeviceLink(r *http.Request, page string) (string, error) {
	p, err := g.Person(r)
	if err != nil {
		return "", err
	}
	if HasToken(r) {
		return "", refusal.New(refusal.Forbidden, "Only a browser that is logged in can log in another device.")
	}
	now := g.o.Now().UTC().Truncate(time.Second)
	text, err := seal(g.o.Key(), forDevice, claim{ID: rand.Text(), Issued: now, Expires: now.Add(DeviceLinkLife), Session: &p.claim})
	if err != nil {
		return "", err
	}
	g.Record(store.AuditEntry{Kind: store.AuditLogin, By: p.Name, Action: "made a link for another device", Target: p.Name})
	return linkAt(page, text), nil
}

// deviceRights returns whom a link of DeviceLink logs in, if it can still be used.
func (g *Guard) deviceRights(ctx context.Context, link claim) (Person, error) {
	const again = " Make a new one where you are logged in: on My page, press “Log in another device”."
	session, now := *link.Session, g.o.Now()
	switch {
	case !now.Before(link.Expires):
		return Person{}, unauthorized("This link has expired." + again)
	case g.ledger.isSpent(ctx, link.ID):
		return Person{}, unauthorized("This link was used already." + again)
	case !now.Before(session.Expires), !g.o.Key().Accepts(session.KeyID), g.ledger.hasEnded(ctx, session):
		return Person{}, unauthorized("The session that made this link has ended." + again)
	}
	return g.rights(ctx, session)
}
