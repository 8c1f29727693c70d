package plugins

import (
	"bytes"
	"crypto/x509"
	"errors"
	"slices"
	"time"
)

// expiry says which certificate of a chain has expired, and when.
type expiry struct {
	at time.Time
	chainPlace
}

// chainPlace is where a certificate stands among those that the server sent, and so in its chain file.
type chainPlace struct {
	number int  // 1 is the server's own; 0: it wasn't sent, or that is unknown
	root   bool // it is a root authority's
}

// ownPlace is that of the server's own certificate.
var ownPlace = chainPlace{number: 1}

// placeIn returns the place of a certificate among those that a server sent, its own first. One from this node's store gets no number.
func placeIn(sent []*x509.Certificate, cert *x509.Certificate) chainPlace {
	if cert.Equal(sent[0]) {
		return ownPlace
	}
	return chainPlace{number: slices.IndexFunc(sent, cert.Equal) + 1, root: issuedBy(cert, cert)}
}

// issuedBy reports whether a certificate names another one as its issuer.
func issuedBy(cert, issuer *x509.Certificate) bool {
	return bytes.Equal(cert.RawIssuer, issuer.RawSubject)
}

// chainError is an error of crypto/x509, with the certificates that the server sent. The library's errors don't say which of them they mean.
type chainError struct {
	error
	sent []*x509.Certificate // the server's own first
}

func (e chainError) Unwrap() error { return e.error }

// placeOf returns the place of the certificate that an error is about.
func placeOf(cert *x509.Certificate, err error) chainPlace {
	chain, ok := errors.AsType[chainError](err)
	if !ok {
		return chainPlace{}
	}
	return placeIn(chain.sent[:min(len(chain.sent), maxShown)], cert)
}

// distrust returns the fault of a chain that leads to no known authority.
func distrust(err error) fault {
	chain, ok := errors.AsType[chainError](err)
	if !ok {
		return faultUntrusted
	}
	leaf := chain.sent[0]
	switch {
	case issuedBy(leaf, leaf):
		return faultSelfSigned
	case slices.ContainsFunc(chain.sent[1:], func(c *x509.Certificate) bool { return issuedBy(leaf, c) }):
		return faultUntrusted
	}
	return faultNoIntermediate
}

// certificateName returns what a message calls the certificate at a place in a host's chain.
func certificateName(cert *x509.Certificate, place chainPlace, host string) string {
	switch {
	case place.root:
		return "root certificate " + quote(cert.Subject.String()) + " in the chain of " + host
	case place.number > ownPlace.number:
		return "intermediate certificate " + quote(cert.Subject.String()) + " in the chain of " + host
	case place != ownPlace:
		return "certificate " + quote(cert.Subject.String()) + " in the chain of " + host
	}
	return "certificate of " + host
}
