package token

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"syscall"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"
)

// patience limits the wait for one token.
const patience = 30 * time.Second

// endpoint is the server that issues tokens.
type endpoint struct {
	client   Client
	roots    *x509.CertPool
	inHeader bool // it has accepted the secret only in the header Authorization
}

// ask requests a token. The failure hides the previous one, too.
func (e *endpoint) ask(ctx context.Context, previous string) (grant, *Failure) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	got, err := e.request(ctx, e.inHeader)
	if mayWantOtherStyle(err) {
		if other, otherErr := e.request(ctx, !e.inHeader); otherErr == nil {
			e.inHeader = !e.inHeader
			return other, nil
		}
	}
	if err != nil {
		return grant{}, e.client.failure(err, previous)
	}
	return got, nil
}

// mayWantOtherStyle reports whether a server may have refused only the place of the secret: some want it in the form, others in a header.
// Microsoft takes both.
func mayWantOtherStyle(err error) bool {
	reply, ok := errors.AsType[*oauth2.RetrieveError](err)
	if !ok || microsoftCode(reply.ErrorDescription) != "" {
		return false
	}
	return reply.Response.StatusCode == http.StatusUnauthorized || reply.ErrorCode == "invalid_client"
}

func (e *endpoint) request(ctx context.Context, inHeader bool) (grant, error) {
	c := e.client
	config := clientcredentials.Config{
		TokenURL: c.URL, ClientID: c.ID, ClientSecret: c.Secret, Scopes: strings.Fields(c.Scope), AuthStyle: oauth2.AuthStyleInParams,
	}
	if inHeader {
		config.AuthStyle = oauth2.AuthStyleInHeader
	}
	t, err := config.Token(context.WithValue(ctx, oauth2.HTTPClient, e.httpClient()))
	if err != nil {
		return grant{}, err
	}
	if t.Expiry.IsZero() {
		return grant{token: t.AccessToken}, nil
	}
	return grant{token: t.AccessToken, life: time.Until(t.Expiry)}, nil
}

// httpClient returns a client for one request. The next one comes half an hour later, so no connection is kept.
func (e *endpoint) httpClient() *http.Client {
	transport := &http.Transport{
		Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: e.roots, MinVersion: tls.VersionTLS12},
	}
	if u, err := url.Parse(e.client.URL); err != nil || u.Scheme != "https" {
		transport.Proxy = nil
		transport.DialContext = (&net.Dialer{Control: onlyThisHost}).DialContext
	}
	return &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

var errElsewhere = errors.New("the name leads to another host, and the secret is not sent there in the clear")

// onlyThisHost refuses to connect if a wrong resolver sends localhost elsewhere.
func onlyThisHost(_, address string, _ syscall.RawConn) error {
	if to, err := netip.ParseAddrPort(address); err != nil || !to.Addr().Unmap().IsLoopback() {
		return errElsewhere
	}
	return nil
}
