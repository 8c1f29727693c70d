package access

import (
	"crypto/rand"
	"errors"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
)

// SessionCookie is the name of the cookie that has a session.
const SessionCookie = "dmonitor-session"

// IsSecure reports whether the browser uses https, perhaps to a proxy in front. Somebody who forges that header only gets a cookie that
// the browser doesn't send back.
func IsSecure(r *http.Request) bool {
	return r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https"
}

// setCookie sets a cookie, or removes it if the value is empty. Without a path, it applies to the folder of the request: the whole page,
// also below a path of a web server in front.
func setCookie(w http.ResponseWriter, r *http.Request, name, value string, until time.Time) {
	c := &http.Cookie{ //nolint:gosec // Secure wherever the browser uses https
		Name: name, Value: value, Expires: until, HttpOnly: true, Secure: IsSecure(r),
		SameSite: http.SameSiteLaxMode, // so that links in mails and chats don't lead to the login form
	}
	if value == "" {
		c.MaxAge = -1
	}
	http.SetCookie(w, c)
}

// session returns the claim in a request's cookie, if that hasn't expired.
func (g *Guard) session(r *http.Request) (claim, bool) {
	cookie, err := r.Cookie(SessionCookie)
	if err != nil {
		return claim{}, false
	}
	ring := g.o.Key()
	c, err := open[claim](ring, forSession, cookie.Value)
	return c, err == nil && ring.Accepts(c.KeyID) && g.o.Now().Before(c.Expires)
}

// LogIn begins a session for the owner of a token. It ends when the token expires, at the latest.
func (g *Guard) LogIn(w http.ResponseWriter, r *http.Request, token string) error {
	if err := g.Admits(r); err != nil {
		return err
	}
	c, p, err := g.token(r.Context(), token)
	if err != nil {
		return g.failed(r, byToken, err)
	}
	if most := g.o.Now().Add(SessionLife); c.Expires.After(most) {
		c.Expires = most
	}
	return g.begin(w, r, c, p, "with a token")
}

var errLinkSpent = unauthorized("This link was used already. A link logs in once. Ask for a new one: dmonitor login NAME")

// link returns what a link proves, if it can still be used.
func (g *Guard) link(r *http.Request, text string) (claim, Person, error) {
	if err := g.Admits(r); err != nil {
		return claim{}, Person{}, err
	}
	if c, err := open[claim](g.o.Key(), forDevice, text); err == nil && c.Session != nil {
		p, err := g.deviceRights(r.Context(), c)
		return c, p, err
	}
	c, err := open[claim](g.o.Key(), forLink, text)
	switch {
	case g.o.Key() == nil:
		return c, Person{}, errNoKey
	case errors.Is(err, key.ErrIssuer):
		return c, Person{}, unauthorized("This link is for another cluster, or was made with a cluster key that was removed.")
	case err != nil:
		return c, Person{}, unauthorized("This link is not complete. Copy all of the line that `dmonitor login NAME` prints.")
	case !g.o.Now().Before(c.Expires):
		return c, Person{}, unauthorized("This link has expired. Ask for a new one: " + c.loginCommand())
	case g.ledger.isSpent(r.Context(), c.ID):
		return c, Person{}, errLinkSpent
	case c.Maker != nil && !g.isStillAdmin(r.Context(), *c.Maker):
		return c, Person{}, unauthorized("The admin who made this link has logged out, or is no admin any more. Ask for a new link.")
	case c.First && g.HadLogin():
		return c, Person{}, unauthorized("This link was for the first login, and somebody has logged in since. Ask for a new one: " + c.loginCommand())
	}
	c.KeyID = key.SealedBy(text)
	c.Maker = nil // The session that begins with the link doesn't depend on her.
	p, err := g.rights(r.Context(), c)
	return c, p, err
}

// LinkOwner returns whom a link would log in, and doesn't use it up.
func (g *Guard) LinkOwner(r *http.Request, text string) (Person, error) {
	_, p, err := g.link(r, text)
	return p, g.failed(r, byLink, err)
}

// LogInByLink uses a link up, and begins a session.
func (g *Guard) LogInByLink(w http.ResponseWriter, r *http.Request, text string) error {
	c, p, err := g.link(r, text)
	if err == nil && !g.ledger.spend(r.Context(), store.Spent{ID: c.ID, Until: c.Expires}) {
		err = errLinkSpent
	}
	if err != nil {
		return g.failed(r, byLink, err)
	}
	if c.Session != nil {
		return g.begin(w, r, *c.Session, p, "with a link from another device")
	}
	c.Expires = g.o.Now().Add(SessionLife)
	if g.o.LAN && store.Lone(g.o.Bus) { // In one container, a new link needs a shell.
		c.Expires = g.o.Now().Add(LongSessionLife)
	}
	return g.begin(w, r, c, p, "with a link")
}

func (g *Guard) begin(w http.ResponseWriter, r *http.Request, c claim, p Person, how string) error {
	if !g.logins.Allow(p.Name, time.Now()) {
		return refusal.New(refusal.TooOften,
			"You have logged in too often. Wait a minute. A script needs no login: it sends its token as Authorization: Bearer TOKEN.")
	}
	if _, err := g.setSession(w, r, c); err != nil {
		return err
	}
	g.ledger.noteLogin()
	g.o.Log.Info().Msgf("%s has logged in on the page %s", p.Name, how)
	if g.withinShare(p) == nil { // Otherwise she may still read, and only the log has her login.
		g.Record(store.AuditEntry{Kind: store.AuditLogin, By: p.Name, Action: "logged in", Target: p.Name, Detail: how + ", from " + origin(r)})
	}
	return nil
}

// setSession gives the browser a session that begins now, and returns the value of its cookie.
func (g *Guard) setSession(w http.ResponseWriter, r *http.Request, c claim) (string, error) {
	c.ID, c.Began, c.Expires = rand.Text(), g.o.Now().UTC(), c.Expires.UTC().Truncate(time.Second)
	text, err := seal(g.o.Key(), forSession, c)
	if err != nil {
		return "", err
	}
	if len(SessionCookie+text) >= mostSealed { // The browser would drop the cookie without a word.
		return "", refusal.New(refusal.Forbidden, "Too many of your groups have a file in people.d. Ask an administrator for a file of your own.")
	}
	setCookie(w, r, SessionCookie, text, c.Expires)
	return text, nil
}

// HadLogin reports whether anybody has ever logged in on this node.
func (g *Guard) HadLogin() bool {
	g.ledger.mu.Lock()
	defer g.ledger.mu.Unlock()
	return g.ledger.HadLogin
}

// LogOut ends the session of a request, on every node.
func (g *Guard) LogOut(w http.ResponseWriter, r *http.Request) {
	setCookie(w, r, SessionCookie, "", time.Time{})
	if c, ok := g.session(r); ok && g.ledger.spend(r.Context(), store.Spent{ID: c.ID, Until: c.Expires}) {
		g.Record(store.AuditEntry{Kind: store.AuditLogin, By: c.Name, Action: "logged out", Target: c.Name})
	}
}
