package plugins

import (
	"crypto/tls"
	"errors"
	"net"
	"strings"

	"github.com/spf13/pflag"
)

// clientCert is the certificate that this node shows, if any.
type clientCert struct{ certFile, keyFile string }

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
	pair, err := tls.LoadX509KeyPair(c.certFile, orElse(c.keyFile, c.certFile))
	if err != nil {
		return own("read the certificate to show: %w", err)
	}
	conf.Certificates = []tls.Certificate{pair}
	return nil
}

// refusal returns an error of this node's own if the server has ended TLS because of the certificate. It is a refused login.
func (c *clientCert) refusal(err error) error {
	if op, ok := errors.AsType[*net.OpError](err); ok && c.given() && op.Op == "remote error" && strings.Contains(op.Err.Error(), "certificate") {
		return own("the server refuses its certificate: %s", handshakeFailed(err))
	}
	return nil
}
