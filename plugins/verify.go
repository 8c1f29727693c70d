package plugins

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/asn1"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"time"
)

// setVerification makes a TLS client verify that the server's certificate is trusted and valid for the name. It replaces the
// verification of crypto/tls, because OpenSSL and curl accept a little more. t.odd lists what was accepted for that reason.
func (t *trust) setVerification(conf *tls.Config, name string) {
	conf.ServerName, _, _ = strings.Cut(name, "%") // no certificate is for a zone
	conf.InsecureSkipVerify = true                 // VerifyConnection does that
	t.odd = nil
	t.verified = findings{}
	if t.insecure {
		return
	}
	conf.VerifyConnection = func(s tls.ConnectionState) error {
		if len(s.PeerCertificates) == 0 {
			return errors.New("tls: the server shows no certificate")
		}
		if err := t.verify(s.PeerCertificates, conf.ServerName, conf.RootCAs); err != nil {
			return &tls.CertificateVerificationError{UnverifiedCertificates: s.PeerCertificates, Err: err}
		}
		return nil
	}
}

// verify checks a certificate chain that starts with the server's own certificate.
func (t *trust) verify(certs []*x509.Certificate, name string, roots *x509.CertPool) error {
	certs = copies(certs)
	between := x509.NewCertPool()
	for _, c := range certs[1:] {
		allowExtensions(c)
		between.AddCert(c)
	}
	t.odd = allowExtensions(certs[0])
	chains, err := certs[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between, CurrentTime: time.Now()})
	if err != nil {
		return chainError{err, certs}
	}
	t.verified = findings{leaf: certs[0]}
	t.verified.holdLongest(chains, certs)
	odd, err := verifyName(certs[0], name)
	if odd != "" {
		t.odd = append(t.odd, odd)
	}
	return err
}

// verifyName checks that a certificate is valid for a name. OpenSSL and curl also accept the common name if the certificate has
// no other names; browsers don't. In that case odd says so.
func verifyName(cert *x509.Certificate, name string) (odd string, err error) {
	err = cert.VerifyHostname(name)
	if err == nil || len(cert.DNSNames) > 0 || len(cert.IPAddresses) > 0 || cert.Subject.CommonName == "" {
		return "", err
	}
	common := cert.Subject.CommonName
	if _, perr := netip.ParseAddr(name); perr == nil && common != name || perr != nil && (&x509.Certificate{DNSNames: []string{common}}).VerifyHostname(name) != nil {
		return "", err
	}
	return "its certificate has its name only as common name, which browsers don't accept", nil
}

// copies returns certificates that may be changed: crypto/tls gives the same ones to all its connections.
func copies(certs []*x509.Certificate) []*x509.Certificate {
	out := make([]*x509.Certificate, len(certs))
	for i, cert := range certs {
		c := *cert
		c.UnhandledCriticalExtensions = slices.Clone(c.UnhandledCriticalExtensions)
		out[i] = &c
	}
	return out
}

// allowExtensions accepts critical extensions that OpenSSL knows and crypto/x509 doesn't. Their content is not checked, and odd
// says so.
func allowExtensions(cert *x509.Certificate) (odd []string) {
	known := []asn1.ObjectIdentifier{
		{2, 16, 840, 1, 113730, 1, 1}, // Netscape certificate type
		{2, 5, 29, 30},                // name constraints, if crypto/x509 knows only some of them
		{1, 3, 6, 1, 5, 5, 7, 1, 7},   // IP address blocks (RFC 3779)
		{1, 3, 6, 1, 5, 5, 7, 1, 8},
	}
	cert.UnhandledCriticalExtensions = slices.DeleteFunc(cert.UnhandledCriticalExtensions, func(id asn1.ObjectIdentifier) bool {
		ok := slices.ContainsFunc(known, id.Equal)
		if ok {
			odd = append(odd, "its certificate has a condition that can't be checked here ("+id.String()+")")
		}
		return ok
	})
	return odd
}
