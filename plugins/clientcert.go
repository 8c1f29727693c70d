package plugins

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/pflag"
)

// renewWithin is how long before its end a client certificate becomes a warning. People often replace it by hand, on every node.
const renewWithin = 30 * 24 * time.Hour

// The statuses with which nginx refuses a client's certificate, if it is told to send them instead of 400.
const statusBadCertificate, statusNoCertificate = 495, 496

// clientCert is the certificate that this node shows, if any.
type clientCert struct {
	certFile, keyFile string

	chain []*x509.Certificate // of the file, once it has been read
	// atStake is set from when the server of the current connection asks for a certificate until it is known to have let this node in.
	atStake atomic.Bool
}

// flags declares the options.
func (c *clientCert) flags(f *pflag.FlagSet) {
	f.StringVarP(&c.certFile, "client-cert", "J", "", "client certificate (PEM file)")
	f.StringVarP(&c.keyFile, "private-key", "K", "", "key of the client certificate (PEM file)")
}

func (c *clientCert) given() bool { return c.certFile != "" || c.keyFile != "" }

// addTo makes a client show the certificate. Its errors are the node's own.
func (c *clientCert) addTo(conf *tls.Config) error {
	if !c.given() {
		return nil
	}
	pair, err := tls.LoadX509KeyPair(c.certFile, cmp.Or(c.keyFile, c.certFile))
	if err != nil {
		return own("read the certificate to show: %w", err)
	}
	c.chain = nil
	for _, der := range pair.Certificate {
		if cert, err := x509.ParseCertificate(der); err == nil { // The server may be able to read the others.
			c.chain = append(c.chain, cert)
		}
	}
	conf.Certificates = []tls.Certificate{pair}
	conf.GetClientCertificate = func(request *tls.CertificateRequestInfo) (*tls.Certificate, error) {
		c.atStake.Store(true)
		if usable := request.SupportsCertificate(&pair) == nil; usable {
			return &pair, nil
		}
		return new(tls.Certificate), nil // none, as crypto/tls does by itself
	}
	return nil
}

// ruleOut records that the certificate can't cause what follows, unless a server asks for it again.
func (c *clientCert) ruleOut() { c.atStake.Store(false) }

// refusal returns an error of this node's own if the server has ended TLS because of the certificate. It is a refused login.
func (c *clientCert) refusal(err error) error {
	if op, ok := errors.AsType[*net.OpError](err); ok && c.given() && op.Op == "remote error" && strings.Contains(op.Err.Error(), "certificate") {
		return own("the server refuses its certificate: %s", handshakeFailed(err))
	}
	return nil
}

// blame returns unknown instead of an outcome that isn't OK, if the certificate may be its reason. Servers refuse a certificate in many
// ways: with an alert, a reset, a status or a page. So with a certificate that isn't valid, it is enough that the server has asked for it.
func (c *clientCert) blame(k *course, o outcome) (_ outcome, blamed bool) {
	if !c.atStake.Load() || o.overLimit {
		return o, false
	}
	var status int
	var how fault
	k.change(func(l *leg) { status, how = int(l.status), l.fault })
	switch lapse := c.lapse(time.Now()); {
	case pastTheDoor(status, how):
		return o, false
	case lapse != "":
		return unknown("%s; with it, %s", lapse, strings.TrimPrefix(o.text, "this node can't tell: ")), true
	case status == statusBadCertificate, status == statusNoCertificate:
		return unknown("the server refuses this node's client certificate %s: %s", c.certFile, o.text), true
	}
	return o, false
}

// pastTheDoor reports whether a failure is no refusal: the server is silent, or reports a fault of its own.
func pastTheDoor(status int, how fault) bool {
	if status != 0 {
		return status >= http.StatusInternalServerError
	}
	return how == faultTimeout || how == faultStalled || how == faultNoMessage
}

// judge returns the outcome of a run that may have shown the certificate.
func (c *clientCert) judge(k *course, o outcome) outcome {
	if o.exit >= exitFail {
		o, _ = c.blame(k, o)
	}
	return c.warn(o)
}

// halfOf is halfOf for a run that may have shown the certificate. If a server refuses it in the handshake, the second TLS client may
// succeed, because it shows none. That is no old TLS.
func (c *clientCert) halfOf(k *course, at string, half *tlsHalfError) outcome {
	if o, blamed := c.blame(k, fail("%s: the TLS handshake failed", at)); blamed {
		c.ruleOut() // It has been named.
		return o
	}
	return halfOf(at, half)
}

// warn makes a warning of an outcome that counts as up, if the certificate isn't valid or ends soon.
func (c *clientCert) warn(o outcome) outcome {
	if o.exit >= exitFail {
		return o
	}
	now := time.Now()
	switch why := cmp.Or(c.lapse(now), c.nearEnd(now)); {
	case why == "":
	case o.exit == exitWarning: // Lists drop what follows the certificate, and the host's warning must stay.
		o.text += "; " + why
	default:
		o.exit = exitWarning
		o.text = why + "; " + o.text
	}
	return o
}

// lapse says which certificate of the file isn't valid, and what to do; empty if all are valid.
func (c *clientCert) lapse(now time.Time) string {
	for i, cert := range c.chain {
		switch {
		case now.After(cert.NotAfter):
			return c.name(i) + " expired at " + minuteOf(cert.NotAfter) + ": renew it"
		case now.Before(cert.NotBefore):
			return c.name(i) + " is not valid before " + minuteOf(cert.NotBefore) + ": check the clock, or replace it"
		}
	}
	return ""
}

// nearEnd says which certificate of the file has to be renewed; empty if none. One with a short life is due in its last sixth, for the
// reason that defaultDays gives.
func (c *clientCert) nearEnd(now time.Time) string {
	for i, cert := range c.chain {
		left, life := cert.NotAfter.Sub(now), cert.NotAfter.Sub(cert.NotBefore)
		if left < min(renewWithin, life/6) {
			return c.name(i) + " expires in " + days(left) + ", at " + minuteOf(cert.NotAfter) + ": renew it"
		}
	}
	return ""
}

// name names a certificate of the chain.
func (c *clientCert) name(i int) string {
	if i == 0 {
		return "this node's client certificate " + c.certFile
	}
	return "the intermediate " + quote(c.chain[i].Subject.CommonName) + " in this node's client certificate " + c.certFile
}

func minuteOf(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }
