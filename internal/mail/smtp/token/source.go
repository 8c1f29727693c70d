// Package token gets the OAuth tokens with which a mail server is logged in to, by client credentials (RFC 6749, section 4.4).
//
//   - However many mails wait, one request is under way at most. After a failure, the next request waits, up to a minute.
//   - A token is renewed long before it expires. It stays in use while that fails, and no mail waits for it.
//   - A token's age is measured by the monotonic clock, so a wrong or corrected time of day changes nothing. If the machine was suspended, or
//     the token was revoked, the mail server refuses the token, and it is replaced.
//   - The secret goes only to the token's address, by TLS or within this host. No redirect is followed.
//   - No failure has the secret or a token in its text.
package token

import (
	"context"
	"crypto/x509"
	"fmt"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/setting"
)

// Client is what smtp_oauth says.
type Client struct {
	URL, ID, Secret string
	Scope           string // may be empty
}

// Source has the token of one client. It is safe for concurrent use.
type Source struct {
	asking   chan struct{} // full while a request is under way
	endpoint endpoint      // used by whoever has filled asking

	mu    sync.Mutex
	state state
}

// New returns a source, or what is wrong with the client. It asks nobody. With nil roots, it trusts the system's authorities.
func New(c Client, roots *x509.CertPool) (*Source, error) {
	if err := setting.ValidateTokenURL(c.URL); err != nil {
		return nil, fmt.Errorf("token_url: %w", err)
	}
	return &Source{asking: make(chan struct{}, 1), endpoint: endpoint{client: c, roots: roots}}, nil
}

// Get returns a token. It asks for one only if it has none that can be used.
func (s *Source) Get(ctx context.Context) (string, *Failure) {
	if known := s.current(); known.isUsable(time.Now()) {
		return known.token, nil
	}
	known, f := s.askIf(ctx, func(known state, now time.Time) bool { return !known.isUsable(now) })
	if f != nil {
		return "", f
	}
	return known.token, nil
}

// IsDue reports whether it is time to call Renew.
func (s *Source) IsDue(now time.Time) bool { return s.current().isDue(now) }

// Renew asks for the next token, if that is due. Endangered returns its failure.
func (s *Source) Renew(ctx context.Context) { _, _ = s.askIf(ctx, state.isDue) }

// Endangered returns why the token can't be renewed, and since when. The failure is nil if all is well, and if there never was a token.
func (s *Source) Endangered() (f *Failure, since time.Time) {
	known := s.current()
	if known.token == "" {
		return nil, time.Time{}
	}
	return known.failure, known.failingSince
}

// Accepted records that the mail server has accepted a token.
func (s *Source) Accepted(token string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.accept(token)
}

// Refused records that the mail server has refused a token, and reports whether Get has a better one to try.
func (s *Source) Refused(token string) (tryAnother bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state.refuse(token)
}

func (s *Source) current() state {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state
}

// askIf waits for a request that is under way, and then makes its own if one is still needed.
func (s *Source) askIf(ctx context.Context, needed func(state, time.Time) bool) (state, *Failure) {
	interrupted := &Failure{Temporary: true, Text: "no token came in time", Remedy: unreachable}
	select {
	case s.asking <- struct{}{}:
		defer func() { <-s.asking }()
	case <-ctx.Done():
		return state{}, interrupted
	}
	known := s.current()
	asked := time.Now()
	if !needed(known, asked) {
		return known, nil
	}
	if known.pauses(asked) {
		return known, known.failure
	}
	got, f := s.endpoint.ask(ctx, known.token)
	if f != nil && ctx.Err() != nil { // The mail was given up, which says nothing about the server.
		return known, interrupted
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if f != nil {
		s.state.fail(f, time.Now())
	} else {
		s.state.replace(got, asked)
	}
	return s.state, f
}
