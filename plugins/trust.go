package plugins

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/dmonitor/dmonitor/plugins/internal/oldtls"
)

// maxNames is how many of a certificate's names are printed.
const maxNames = 3

// trust is which certificates are trusted.
type trust struct {
	caFile   string // PEM; empty: the system's authorities
	insecure bool

	verified findings // how long the latest chain is valid; empty if it wasn't verified
	odd      []string // what OpenSSL accepts in a certificate and some clients refuse: a warning
}

// flags declares the options.
func (t *trust) flags(f *pflag.FlagSet) {
	f.StringVar(&t.caFile, "ca-file", "", "trust the certificate authorities in this PEM file instead of the system's")
	f.BoolVar(&t.insecure, "insecure", false, "don't verify the certificate")
}

// config returns the configuration of a client that trusts them; setVerification adds the name.
func (t *trust) config() (*tls.Config, error) {
	roots, err := t.roots()
	if err != nil {
		return nil, err
	}
	return &tls.Config{
		RootCAs:          roots,
		MinVersion:       tls.VersionTLS10, // older versions are a warning, not a failure
		CipherSuites:     usualSuites(),
		CurvePreferences: usualCurves(),
	}, nil
}

// roots returns the authorities in --ca-file, and nil if the system's apply. Its errors are the node's own.
func (t *trust) roots() (*x509.CertPool, error) {
	if t.caFile == "" {
		return nil, nil
	}
	text, err := os.ReadFile(t.caFile)
	if err != nil {
		return nil, own("read certificate authorities: %w", err)
	}
	roots, some := x509.NewCertPool(), false
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if cert, _, err := oldtls.ReadCertificate(block.Bytes); err == nil && block.Type == "CERTIFICATE" {
			allowExtensions(cert)
			roots.AddCert(cert)
			some = true
		}
	}
	if !some {
		return nil, own("no certificate in %s", t.caFile)
	}
	return roots, nil
}

// explain describes what is wrong with a certificate, and returns nil if the error is about something else. It is the node's
// own fault if the node has no authorities.
func (t *trust) explain(err error, host string) error {
	var (
		invalid x509.CertificateInvalidError
		name    x509.HostnameError
		who     x509.UnknownAuthorityError
		roots   x509.SystemRootsError
		verify  *tls.CertificateVerificationError
	)
	switch {
	case errors.As(err, &roots):
		return own("it has no certificate authorities to verify %s with: %w", host, err)
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return untimely(invalid.Cert, certificateName(invalid.Cert, placeOf(invalid.Cert, err), host), time.Now(), ownClock())
	case errors.As(err, &name):
		return fmt.Errorf("certificate is not for %s but for %s", host, forNames(name.Certificate))
	case errors.As(err, &who):
		if file := os.Getenv("SSL_CERT_FILE"); t.caFile == "" && file != "" {
			if _, err := (&trust{caFile: file}).roots(); err != nil { // The library ignores that.
				return own("SSL_CERT_FILE: %w", err)
			}
		}
		if t.caFile == "" && !haveRoots() {
			return own("it has no certificate authorities to verify %s with; Debian has them in the package ca-certificates", host)
		}
		return fmt.Errorf("certificate of %s is %s%s", host, signedBy(who.Cert), missingIssuer(err))
	case errors.As(err, &verify), errors.As(err, &invalid):
		return fmt.Errorf("certificate of %s: %w", host, err)
	}
	return nil
}

// untimely returns the error for a certificate that isn't valid at this time. Name is what the message calls it.
func untimely(cert *x509.Certificate, name string, now time.Time, mine clockState) error {
	if now.Before(cert.NotBefore) {
		return early(fmt.Errorf("%s is not valid for another %s (from %s on)", name, days(cert.NotBefore.Sub(now)), cert.NotBefore.UTC().Format(time.RFC3339)), mine)
	}
	return fmt.Errorf("%s expired %s ago (%s)", name, days(now.Sub(cert.NotAfter)), cert.NotAfter.UTC().Format(time.RFC3339))
}

// early makes a certificate that isn't valid yet the node's own fault if the node's clock isn't synchronised: servers rarely
// show one that is too new, and a clock that is behind finds one wherever a certificate has just been renewed. An expired
// certificate remains the host's fault: many virtual machines have such a clock, and it is right all the same.
func early(err error, mine clockState) error {
	if mine == clockUnsynced {
		return own("its own clock is not synchronised, and by that the %w", err)
	}
	return err
}

// days formats a time span in the largest unit that fits.
func days(d time.Duration) string {
	switch {
	case d >= 48*time.Hour:
		return fmt.Sprintf("%d days", int(d.Hours()/24))
	case d >= 2*time.Hour:
		return fmt.Sprintf("%d hours", int(d.Hours()))
	default:
		return fmt.Sprintf("%d minutes", int(d.Minutes()))
	}
}

func forNames(cert *x509.Certificate) string {
	names := cert.DNSNames
	for _, ip := range cert.IPAddresses {
		names = append(names, ip.String())
	}
	switch {
	case len(names) == 0:
		return "no name at all (subject " + quote(cert.Subject.String()) + ")"
	case len(names) > maxNames:
		return quote(strings.Join(names[:maxNames], ", ")) + fmt.Sprintf(" and %d more", len(names)-maxNames)
	}
	return quote(strings.Join(names, ", "))
}

func signedBy(cert *x509.Certificate) string {
	switch {
	case cert == nil:
		return "signed by an unknown authority"
	case cert.Subject.String() == cert.Issuer.String():
		return "self-signed (" + quote(cert.Subject.String()) + ")"
	}
	return "signed by an authority unknown here (" + quote(cert.Issuer.String()) + ")"
}

// missingIssuer returns a hint if the certificate of the issuer didn't come with the server's own.
func missingIssuer(err error) string {
	chain, _ := errors.AsType[chainError](err)
	switch {
	case distrust(err) != faultNoIntermediate:
		return ""
	case len(chain.sent) == 1:
		return "; no other certificate came with it, so an intermediate may be missing"
	}
	return "; none of the certificates that came with it is its issuer's, so an intermediate may be missing"
}

// haveRoots reports whether this system has any certificate authority: without one every certificate looks invalid.
func haveRoots() bool {
	pool, err := x509.SystemCertPool()
	return err == nil && !pool.Equal(x509.NewCertPool())
}

// errHandshakeFailure is the alert of a server that has no common parameters with the client (RFC 8446, section 6).
const errHandshakeFailure = tls.AlertError(40)

// alertOf returns the alert with which the other side ended a handshake.
func alertOf(err error) (tls.AlertError, bool) {
	if alert, ok := errors.AsType[tls.AlertError](err); ok {
		return alert, true
	}
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "remote error" && op.Err.Error() == errHandshakeFailure.Error() {
		return errHandshakeFailure, true // crypto/tls has a type of its own for what came from afar
	}
	return 0, false
}

// handshakeFailed explains why client and server could not agree on TLS parameters; empty if the error is about something
// else.
func handshakeFailed(err error) string {
	if alert, ok := errors.AsType[tls.AlertError](err); ok {
		return "it said " + quote(strings.TrimPrefix(alert.Error(), "tls: "))
	}
	if op, ok := errors.AsType[*net.OpError](err); ok && op.Op == "remote error" {
		return "it said " + quote(strings.TrimPrefix(op.Err.Error(), "tls: "))
	}
	if why, ok := strings.CutPrefix(err.Error(), "tls: "); ok {
		return why
	}
	return ""
}
