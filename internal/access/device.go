package access

import (
	"context"
	"crypto/rand"
	"net/http"
	"slices"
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
	case g.isOver(ctx, session):
		return Person{}, unauthorized("The session that made this link has ended." + again)
	}
	return g.rights(ctx, session)
}

// isOver reports whether the session or the token that has made a link has ended.
func (g *Guard) isOver(ctx context.Context, maker claim) bool {
	isSession := !maker.Began.IsZero()
	loggedOut := isSession && g.ledger.hasEnded(ctx, maker)
	return loggedOut || !g.o.Now().Before(maker.Expires) || !g.o.Key().Accepts(maker.KeyID)
}

// isStillAdmin reports whether the session or the token that has made a colleague's link could make it again.
func (g *Guard) isStillAdmin(ctx context.Context, maker claim) bool {
	p, err := g.rights(ctx, maker)
	return err == nil && p.Can(Admin, Everything) && !g.isOver(ctx, maker)
}

// LogOutOthers ends all sessions of a person on every node, and all links that they have made. Her tokens stay valid. The
// browser that asks gets a new session with the same end; LogOutOthers returns the value of its cookie.
func (g *Guard) LogOutOthers(w http.ResponseWriter, r *http.Request, p Person) (string, error) {
	if HasToken(r) {
		return "", refusal.New(refusal.Forbidden, "Only a browser that is logged in can log out other devices.")
	}
	now := g.o.Now()
	cookie, err := g.setSession(w, r, p.claim)
	if err != nil {
		return "", err
	}
	g.ledger.spend(r.Context(), store.Spent{ID: rand.Text(), Until: now.Add(LongSessionLife), LoggedOut: p.claim.Name})
	g.Record(store.AuditEntry{Kind: store.AuditLogin, By: p.Name, Action: "logged out all other devices", Target: p.Name})
	return cookie, nil
}

// Colleagues returns the people for whom somebody may make a login link: none, unless she is an admin. She isn't among them, because with a
// link of her own she could prolong her session.
func (p Person) Colleagues() (names []string) {
	if !p.Can(Admin, Everything) {
		return nil
	}
	for _, other := range p.catalog.Logins.People {
		if other.Group == "" && other.Name != p.Name {
			names = append(names, other.Name)
		}
	}
	return names
}

// LinkFor returns an address below page that logs one of an admin's Colleagues in, as that of dmonitor login does. It ends when
// the admin logs out.
func (g *Guard) LinkFor(admin Person, name, page string) (string, error) {
	if err := admin.May(Admin, Everything); err != nil {
		return "", err
	}
	if !slices.Contains(admin.Colleagues(), name) {
		return "", refusal.New(refusal.Malformed, "Choose another person who has a file in people.d.")
	}
	link, err := Link{Page: page, Name: name, Life: ColleagueLinkLife, maker: &admin.claim}.URL(g.o.Key(), g.o.Now())
	if err != nil {
		return "", err
	}
	g.Record(store.AuditEntry{Kind: store.AuditLogin, By: admin.Name, Action: "made a login link for " + name, Target: name})
	return link, nil
}
