package access

import (
	"cmp"
	"crypto/rand"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Provider returns the name of the identity provider; empty if there is no single sign-on.
func (g *Guard) Provider(r *http.Request) string {
	cat, err := g.signOnConfiguration(r)
	if err != nil {
		return ""
	}
	return cmp.Or(cat.Logins.Provider.Name, "single sign-on")
}

func (g *Guard) signOnConfiguration(r *http.Request) (events.Catalog, error) {
	if err := g.Admits(r); err != nil {
		return events.Catalog{}, err
	}
	if g.o.Key() == nil {
		return events.Catalog{}, errNoKey
	}
	cat, err := g.configuration(r.Context())
	if err == nil && cat.Logins.Provider == nil {
		err = refusal.New(refusal.NotFound, "There is no single sign-on: no node has "+confdir.LoginFile+".")
	}
	return cat, err
}

// Page returns the address under which a browser has opened the first page, without a slash at its end. prefix is its path, if the
// request says so. The browser must return to the same name, because its cookies are for that name.
func (g *Guard) Page(r *http.Request, prefix string) string {
	asked := url.URL{Scheme: "http", Host: r.Host}
	page := g.o.Page
	if cat := g.catalog.Load(); page == "" && cat != nil && cat.Cluster != nil {
		page = cat.Cluster.URL
	}
	if u, err := url.Parse(page); err == nil && strings.EqualFold(u.Hostname(), asked.Hostname()) && (asked.Port() == "" || asked.Port() == u.Port()) {
		return page
	}
	if IsSecure(r) {
		asked.Scheme = "https"
	}
	if strings.HasPrefix(prefix, "/") {
		asked.Path = strings.TrimSuffix(prefix, "/")
	}
	return asked.String()
}

// BeginSignOn returns the address at which a person logs in at the identity provider. The provider then sends the browser to returnTo,
// whose handler calls EndSignOn.
func (g *Guard) BeginSignOn(w http.ResponseWriter, r *http.Request, returnTo, to string) (string, error) {
	cat, err := g.signOnConfiguration(r)
	if err != nil {
		return "", err
	}
	ctx, stop := providerContext(r)
	defer stop()
	c, err := g.client(ctx, cat, returnTo)
	if err != nil {
		return "", g.providerFailed(err)
	}
	if u, err := url.Parse(c.Endpoint.AuthURL); err != nil || !confdir.SafeForSecrets(u) {
		return "", g.providerFailed(errors.New("its description has no https address for logins"))
	}
	a := attempt{
		State: rand.Text(), Nonce: rand.Text(), Verifier: oauth2.GenerateVerifier(),
		Issuer: cat.Logins.Provider.Issuer, Return: returnTo, To: to, Expires: g.o.Now().Add(attemptLife),
	}
	if err := g.keepAttempt(w, r, a); err != nil {
		return "", err
	}
	return c.AuthCodeURL(a.State, oidc.Nonce(a.Nonce), oauth2.S256ChallengeOption(a.Verifier)), nil
}

// EndSignOn begins a session for somebody who returns from the identity provider. It returns the page that BeginSignOn got.
func (g *Guard) EndSignOn(w http.ResponseWriter, r *http.Request) (to string, err error) {
	cat, err := g.signOnConfiguration(r)
	if err != nil {
		return "", err
	}
	a, ok := g.takeAttempt(w, r)
	if !ok || a.Issuer != cat.Logins.Provider.Issuer {
		if _, err := g.Person(r); err == nil { // Another tab has logged in meanwhile, or the person has pressed Back.
			return a.To, nil
		}
		return a.To, g.failed(r, byProvider, unauthorized("This login didn't begin in this browser, or took too long. Try again."))
	}
	c, err := g.signedOnClaim(r, cat, a)
	var p Person
	if err == nil {
		p, err = c.person(cat)
	}
	if err != nil {
		return a.To, g.failed(r, byProvider, err)
	}
	c.Name = p.Name
	return a.To, g.begin(w, r, c, p, "by single sign-on as "+c.Address)
}

// signedOnClaim asks the provider who has logged in.
func (g *Guard) signedOnClaim(r *http.Request, cat events.Catalog, a attempt) (claim, error) {
	q := r.URL.Query()
	if !g.returns.Allow(network(sender(r)), time.Now()) {
		return claim{}, refusal.New(refusal.TooOften, "Too many logins from this address. Wait a moment, or use a token.")
	}
	reason := events.CleanText(cmp.Or(q.Get("error_description"), q.Get("error")), 300)
	switch {
	case q.Get("error") == "server_error", q.Get("error") == "temporarily_unavailable":
		return claim{}, g.providerFailed(errors.New("it sent the browser back: " + reason))
	case q.Has("error"):
		return claim{}, unauthorized("The identity provider has refused: " + reason)
	}
	ctx, stop := providerContext(r)
	defer stop()
	var id identity
	client, err := g.client(ctx, cat, a.Return)
	if err == nil {
		id, err = client.identify(ctx, q.Get("code"), a, g.o.Now)
	}
	if r, refused := refusal.As(err); refused {
		return claim{}, r
	} else if err != nil {
		return claim{}, g.providerFailed(err)
	}
	if text := id.refusal(cat.Logins, client.offers.Scopes); text != "" {
		return claim{}, unauthorized(text)
	}
	return claim{
		Address: id.address, Groups: known(id.groups, cat.Logins.People), Issuer: a.Issuer, Trusted: cat.Logins.Provider.TrustClaim,
		KeyID: g.o.Key().IDs()[0], Issued: g.o.Now(), Expires: g.o.Now().Add(ProviderLife),
	}, nil
}

// providerFailed counts and logs a failure of the provider. Strangers can see the returned error, so only the log has the reason.
func (g *Guard) providerFailed(err error) error {
	g.metrics.provider.Inc()
	if g.failures.Allow("the provider", time.Now()) {
		g.o.Log.Error().Msgf("single sign-on fails at the identity provider in %s: %s", confdir.LoginFile, events.CleanText(err.Error(), 1000))
	}
	return refusal.New(refusal.ProviderFailed,
		"The identity provider doesn't answer as it should; the log of "+g.o.Node+" says why. Log in with a token, or with a link from: dmonitor login NAME")
}
