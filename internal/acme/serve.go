package acme

import (
	"context"
	"crypto/tls"
	"errors"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/acme"
)

var errNone = errors.New("there is no certificate for this name")

// Get implements proc.Certificates. An expired certificate is served, because a browser's warning says more than a closed connection.
func (m *Manager) Get(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
	s := m.state.Load()
	name := strings.ToLower(hello.ServerName)
	if name == "" { // A load balancer's probe names none.
		name = s.page
	}
	k := s.names[name]
	if k == nil {
		return nil, errNone
	}
	if slices.Equal(hello.SupportedProtos, []string{acme.ALPNProto}) {
		answer := []byte(k.fresh(hello.Context()).Answer)
		cert, err := tls.X509KeyPair(answer, answer)
		return &cert, err
	}
	if cert := k.now.Load().cert; cert != nil {
		return cert, nil
	}
	return nil, errNone
}

// Site implements proc.Certificates.
func (m *Manager) Site(name string) (address string, page, valid bool) {
	s := m.state.Load()
	k := s.names[name]
	if k == nil {
		return "", false, false
	}
	return s.sites[name], name == s.page, time.Now().Before(k.now.Load().Until)
}

// Challenge implements proc.Certificates.
func (m *Manager) Challenge(ctx context.Context, name, path string) string {
	k := m.state.Load().names[name]
	if k == nil {
		return ""
	}
	r := k.now.Load()
	if r.Path != path {
		r = k.fresh(ctx)
	}
	if r.Path != path {
		return ""
	}
	return r.Answer
}

// expiry returns when the first of the certificates ends; zero if there is none.
func (m *Manager) expiry() (first time.Time) {
	for _, k := range m.state.Load().names {
		if r := k.now.Load(); r.cert != nil && (first.IsZero() || r.Until.Before(first)) {
			first = r.Until
		}
	}
	return first
}
