//go:build netns

package netns

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"io"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testcert"
	"github.com/dmonitor/dmonitor/tests/rig"
)

const year = 365 * 24 * time.Hour

// issue returns a certificate with a new key. Without an issuer, it signs itself.
func issue(template *x509.Certificate, issuer *testcert.Cert) *testcert.Cert {
	template.NotBefore = template.NotAfter.Add(-2 * year)
	return testcert.New(template, issuer)
}

func newAuthority(name string, until time.Time, issuer *testcert.Cert) *testcert.Cert {
	return issue(&x509.Certificate{Subject: pkix.Name{CommonName: name}, NotAfter: until, IsCA: true, BasicConstraintsValid: true}, issuer)
}

// certificates makes the authorities, and returns a function that issues a certificate for each handshake. The nodes know only the root.
func (l *lab) certificates() func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
	l.t.Helper()
	future, past := time.Now().Add(year), time.Now().Add(-time.Hour)
	root := newAuthority("the lab", future, nil)
	intermediate := newAuthority("the lab's desk", future, root)
	outdated := newAuthority("the lab's old desk", past, root)
	stranger := newAuthority("another lab", future, nil)
	rig.Write(l.t, l.authority(), string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Raw})))
	return func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		template := &x509.Certificate{DNSNames: []string{hello.ServerName}, NotAfter: future}
		issuer, alone := intermediate, false
		switch l.playing(hello.ServerName) { //nolint:exhaustive // The others aren't faults of TLS.
		case expired:
			template.NotAfter = past
		case expiredIntermediate:
			issuer = outdated
		case noIntermediate:
			alone = true
		case unknownAuthority:
			issuer = stranger
			alone = true
		case wrongName:
			template.DNSNames = []string{"other.example.com"}
		case noHandshake:
			_, _ = io.Copy(io.Discard, hello.Conn) // until the node gives up
		case noTLS:
			_, _ = io.WriteString(hello.Conn, "HTTP/1.1 400 Bad Request\r\n\r\n")
			hello.Conn.Close()
		case droppedHello:
			hello.Conn.Close()
		}
		own := issue(template, issuer)
		chain := [][]byte{own.Raw}
		if !alone {
			chain = append(chain, issuer.Raw)
		}
		return &tls.Certificate{Certificate: chain, PrivateKey: own.Key}, nil
	}
}
