package access

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc/named"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	providerWait = 8 * time.Second // for all requests of one step
	describedFor = 5 * time.Second // Strangers can begin a login, so the provider isn't asked for each.
	mostReply    = 1 << 20         // bytes
)

// discovery has the latest description of the provider, or why there is none.
type discovery struct {
	mu       sync.Mutex
	issuer   string
	at       time.Time
	provider *oidc.Provider
	err      error
}

func (d *discovery) of(ctx context.Context, issuer string) (*oidc.Provider, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.issuer != issuer || time.Since(d.at) > describedFor {
		d.provider, d.err = oidc.NewProvider(ctx, issuer)
		d.issuer, d.at = issuer, time.Now()
	}
	return d.provider, d.err
}

// careful is a transport that sends nothing in clear text, and limits the replies.
type careful struct{}

func (careful) RoundTrip(r *http.Request) (*http.Response, error) {
	if !confdir.SafeForSecrets(r.URL) {
		return nil, errors.New("the provider's address doesn't begin with https")
	}
	r = r.Clone(r.Context())
	r.Close = true // Logins are rare.
	res, err := http.DefaultTransport.RoundTrip(r)
	if err == nil {
		res.Body = http.MaxBytesReader(nil, res.Body, mostReply)
	}
	return res, err
}

// providerContext returns the context for requests to the provider. Others may share their result, so it outlasts the person's request.
func providerContext(r *http.Request) (context.Context, context.CancelFunc) {
	client := &http.Client{Transport: careful{}, Timeout: providerWait}
	return context.WithTimeout(oidc.ClientContext(context.WithoutCancel(r.Context()), client), providerWait)
}

// client is dmonitor as a client of the provider.
type client struct {
	oauth2.Config
	provider *oidc.Provider
	logins   events.Logins
	offers   struct {
		Methods []string `json:"token_endpoint_auth_methods_supported"`
		Scopes  []string `json:"scopes_supported"`
	}
}

func (g *Guard) client(ctx context.Context, cat events.Catalog, returnTo string) (client, error) {
	p := *cat.Logins.Provider
	provider, err := g.discovery.of(ctx, p.Issuer)
	if other, ok := errors.AsType[*oidc.IssuerMismatchError](err); ok {
		if strings.Contains(other.Discovered, "{") { // Entra ID's address for all tenants
			return client{}, fmt.Errorf("it calls itself %s; write the id of your own tenant into issuer", other.Discovered)
		}
		return client{}, fmt.Errorf("it calls itself by another address; if that is right, write `issuer: %s`", other.Discovered)
	}
	if err != nil {
		return client{}, fmt.Errorf("read its description: %w", err)
	}
	c := client{
		provider: provider, logins: cat.Logins,
		ClientID: p.ClientID, Endpoint: provider.Endpoint(), RedirectURL: returnTo, Scopes: scopesOf(p),
	}
	_ = provider.Claims(&c.offers) // They stay empty.
	c.Endpoint.AuthStyle = oauth2.AuthStyleInParams
	if !p.HasSecret {
		return c, nil
	}
	secret, err := g.o.Key().Open(cat.Secrets[events.ProviderSecret].Sealed, events.SecretContext(events.ProviderSecret))
	if err != nil {
		return c, fmt.Errorf("read the client secret of %s: %w", p.From, err)
	}
	if c.ClientSecret, err = (named.Secrets{Catalog: &cat, Ring: g.o.Key(), Config: g.o.Config}).Text(string(secret)); err != nil {
		return c, fmt.Errorf("read the client secret: %w", err)
	}
	if len(c.offers.Methods) == 0 || slices.Contains(c.offers.Methods, "client_secret_basic") {
		c.Endpoint.AuthStyle = oauth2.AuthStyleInHeader
	}
	return c, nil
}

// exchange returns the tokens for a code. A provider lists all the ways in which it takes a client secret, but may allow each client only
// one. So if it refuses the header, the form is tried.
func (c client) exchange(ctx context.Context, code string, a attempt) (*oauth2.Token, error) {
	token, err := c.Exchange(ctx, code, oauth2.VerifierOption(a.Verifier))
	refused, ok := errors.AsType[*oauth2.RetrieveError](err) // Its text has the reply, which may repeat the client secret.
	switch {
	case !ok:
		return token, err
	case refused.ErrorCode == "invalid_grant":
		return nil, unauthorized("The identity provider doesn't know this login any more. Try again.")
	}
	answer := strings.TrimSpace(fmt.Sprint(refused.Response.StatusCode, " ", events.Excerpt(refused.ErrorCode)))
	if refused.Response.StatusCode > http.StatusForbidden {
		return nil, fmt.Errorf("it answered %s", answer)
	}
	if c.Endpoint.AuthStyle == oauth2.AuthStyleInHeader {
		c.Endpoint.AuthStyle = oauth2.AuthStyleInParams
		if token, err = c.exchange(ctx, code, a); err == nil {
			return token, nil
		}
	}
	return nil, fmt.Errorf("it answered %s; are client_id and client_secret right, and may this client use client_secret_basic or client_secret_post?", answer)
}

// verify returns the ID token, if the provider has signed it for this very login.
func (c client) verify(ctx context.Context, token *oauth2.Token, a attempt, now func() time.Time) (claims, error) {
	raw, _ := token.Extra("id_token").(string)
	if raw == "" {
		return nil, errors.New("it sent no ID token; it must allow dmonitor the scope openid")
	}
	const refused = "The identity provider's token is refused: "
	signed, err := c.provider.VerifierContext(ctx, &oidc.Config{ClientID: c.ClientID, Now: now}).Verify(ctx, raw)
	var all claims
	if err == nil {
		err = signed.Claims(&all)
	}
	switch { // The library has no types for these errors.
	case err == nil:
	case strings.Contains(err.Error(), "fetching keys"):
		return nil, err
	case strings.Contains(err.Error(), `algorithm "HS`):
		return nil, unauthorized(refused + "it is signed with the client secret (HS256). An administrator must choose a signing key there, such as one for RS256.")
	case strings.Count(raw, ".") == 4:
		return nil, unauthorized(refused + "it is encrypted. An administrator must remove the encryption key for dmonitor there.")
	default:
		return nil, unauthorized(refused + events.CleanText(err.Error(), 300))
	}
	// Others in the audience could present the token, too. They are trusted only if the provider names dmonitor as its holder.
	shared := slices.ContainsFunc(signed.Audience, func(one string) bool { return one != c.ClientID })
	switch {
	case shared && all["azp"] == nil:
		return nil, unauthorized(refused + "its audience has other clients, and no claim azp says that it was issued to dmonitor.")
	case signed.Nonce != a.Nonce || all["azp"] != nil && all.text("azp") != c.ClientID:
		return nil, unauthorized(refused + "it was made for another login.")
	}
	return all, nil
}

// identify exchanges a code for the person's identity. The error is a refusal, unless the provider has failed.
func (c client) identify(ctx context.Context, code string, a attempt, now func() time.Time) (identity, error) {
	token, err := c.exchange(ctx, code, a)
	if err != nil {
		return identity{}, fmt.Errorf("exchange the code: %w", err)
	}
	signed, err := c.verify(ctx, token, a, now)
	if err != nil {
		return identity{}, fmt.Errorf("check the ID token: %w", err)
	}
	id := identityIn(signed, *c.logins.Provider)
	if id.isEnough(c.logins) || c.provider.UserInfoEndpoint() == "" {
		return id, nil
	}
	var more claims
	info, err := c.provider.UserInfo(ctx, oauth2.StaticTokenSource(token))
	if err == nil {
		err = info.Claims(&more)
	}
	switch {
	case err != nil:
		return id, fmt.Errorf("ask for the user info: %s. The ID token alone is not enough: %s", events.CleanText(err.Error(), 200), id.refusal(c.logins, c.offers.Scopes))
	case info.Subject != signed.text("sub"):
		return id, unauthorized("The identity provider has answered about another person.")
	}
	return id.with(identityIn(more, *c.logins.Provider)), nil
}
