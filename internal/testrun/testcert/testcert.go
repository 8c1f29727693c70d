// Package testcert makes certificates for tests. A template that can't be signed is a mistake in the test, so its functions panic.
package testcert

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"testing"
)

// Cert is a certificate with its key.
type Cert struct {
	*x509.Certificate
	Key crypto.Signer
}

// New returns a certificate with a new key. Without an issuer, it signs itself.
func New(template *x509.Certificate, issuer *Cert) *Cert {
	return WithKey(template, must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader)), issuer)
}

// WithKey is New for a given key.
func WithKey(template *x509.Certificate, key crypto.Signer, issuer *Cert) *Cert {
	if issuer == nil {
		issuer = &Cert{template, key}
	}
	der := must(x509.CreateCertificate(rand.Reader, template, issuer.Certificate, key.Public(), issuer.Key))
	return &Cert{must(x509.ParseCertificate(der)), key}
}

// TLS returns the certificate for a server or a client.
func (c *Cert) TLS() tls.Certificate {
	return tls.Certificate{Certificate: [][]byte{c.Raw}, PrivateKey: c.Key, Leaf: c.Certificate}
}

// PEM returns the certificate as a file has it.
func (c *Cert) PEM() []byte { return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: c.Raw}) }

// KeyPEM returns the key as a file has it.
func (c *Cert) KeyPEM() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(c.Key))})
}

// File writes the certificate into a temporary file, and returns its path.
func (c *Cert) File(t testing.TB) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "cert.pem")
	if err := os.WriteFile(path, c.PEM(), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func must[T any](made T, err error) T {
	if err != nil {
		panic(err)
	}
	return made
}
