package plugins

import (
	"crypto/x509"
	"errors"
	"fmt"
	"time"
)

// maxShown is how many certificates of a server are checked.
const maxShown = 20

// findings are the results of checking a server's certificates. They are independent of each other.
type findings struct {
	leaf, last   *x509.Certificate // the server's own; the one of its chain that ends first
	place        chainPlace        // of last
	begins, ends time.Time         // the whole chain is valid from and to
	name         error             // it is for another name
	trust        error             // its chain leads to no authority that is trusted
	odd          []string          // what OpenSSL accepts in it and some clients refuse: a warning
}

// inspect checks a server's certificates, its own first. If several chains lead to trusted authorities, the one that is
// valid longest counts, because clients accept any valid one.
func inspect(certs []*x509.Certificate, name string, roots *x509.CertPool, now time.Time) (findings, time.Time) {
	certs = copies(certs[:min(len(certs), maxShown)])
	leaf := certs[0]
	f := findings{leaf: leaf, odd: allowExtensions(leaf)}
	odd, err := verifyName(leaf, name)
	f.name = err
	if odd != "" {
		f.odd = append(f.odd, odd)
	}
	between := x509.NewCertPool()
	for _, c := range certs[1:] {
		allowExtensions(c)
		between.AddCert(c)
	}
	at := now
	if now.Before(leaf.NotBefore) || now.After(leaf.NotAfter) {
		at = leaf.NotAfter // whether it would be trusted is another matter than whether it is valid today
	}
	chains, err := leaf.Verify(x509.VerifyOptions{Roots: roots, Intermediates: between, CurrentTime: at})
	var invalid x509.CertificateInvalidError
	switch {
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired && invalid.Cert != nil:
		f.hold(append(sentChain(certs), invalid.Cert), certs) // one of the others isn't valid today
		return f, now
	case err != nil:
		f.trust = chainError{err, certs}
		f.hold(sentChain(certs), certs)
		return f, now
	}
	f.holdLongest(chains, certs)
	return f, now
}

// holdLongest is hold for the chain that is valid longest.
func (f *findings) holdLongest(chains [][]*x509.Certificate, sent []*x509.Certificate) {
	for _, chain := range chains {
		other := *f
		other.hold(chain, sent)
		if other.ends.After(f.ends) {
			*f = other
		}
	}
}

// hold stores how long all certificates of a chain are valid. Sent has the certificates as the server sent them.
func (f *findings) hold(chain, sent []*x509.Certificate) {
	f.last, f.begins, f.ends = chain[0], chain[0].NotBefore, chain[0].NotAfter
	for _, c := range chain[1:] {
		if c.NotAfter.Before(f.ends) {
			f.last, f.ends = c, c.NotAfter
		}
		if c.NotBefore.After(f.begins) {
			f.begins = c.NotBefore
		}
	}
	f.place = placeIn(sent, f.last)
}

// sentChain returns the chain from the server's own certificate upwards, as far as the server sent it.
func sentChain(certs []*x509.Certificate) []*x509.Certificate {
	chain := certs[:1:1]
	for range certs {
		last := chain[len(chain)-1]
		for _, c := range certs[1:] {
			if c != last && string(c.RawSubject) == string(last.RawIssuer) && last.CheckSignatureFrom(c) == nil {
				chain = append(chain, c)
				break
			}
		}
		if chain[len(chain)-1] == last {
			break
		}
	}
	return chain
}

// life describes how long the certificate is, or was, valid.
func (f *findings) life(left time.Duration) string {
	day := f.ends.UTC().Format(time.DateOnly)
	whose := ""
	if f.last != f.leaf {
		whose = "has an authority, " + quote(f.last.Subject.String()) + ", whose certificate "
	}
	if left < 0 {
		return fmt.Sprintf("%sexpired %s ago (%s)", whose, days(-left), day)
	}
	return fmt.Sprintf("%sexpires in %s (%s)", whose, days(left.Round(time.Minute)), day)
}
