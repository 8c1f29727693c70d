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

// chainPlace is where a certificate stands in its chain.
type chainPlace struct {
	number int  // 1 is the server's own, 2 its issuer's; 0: unknown
	root   bool // it is a root authority's
}

// ownPlace is that of the server's own certificate.
var ownPlace = chainPlace{number: 1}

// placeIn returns the place of a certificate in a chain that begins with the server's own. A root needn't be in the chain.
func placeIn(chain []*x509.Certificate, cert *x509.Certificate) chainPlace {
	if cert.Equal(chain[0]) {
		return ownPlace
	}
	place := chainPlace{root: issuedBy(cert, cert)}
	if i := slices.IndexFunc(chain, func(c *x509.Certificate) bool { return issuedBy(c, cert) }); i >= 0 {
		place.number = i + 2
	}
	return place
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
	return placeIn(sentChain(chain.sent[:min(len(chain.sent), maxShown)]), cert)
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
