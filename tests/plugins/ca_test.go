//go:build plugins

package plugins

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testcert"
)

// ca signs certificates for the servers of a test.
type ca struct {
	t    *testing.T
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
	file string // its own certificate, PEM
}

func newCA(t *testing.T) *ca {
	t.Helper()
	c := &ca{t: t, file: filepath.Join(t.TempDir(), "ca.pem")}
	c.cert, c.key = c.sign(&x509.Certificate{
		Subject: pkix.Name{CommonName: "Test Authority"}, IsCA: true, BasicConstraintsValid: true,
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(365 * 24 * time.Hour), KeyUsage: x509.KeyUsageCertSign,
	})
	c.write(c.file, "CERTIFICATE", c.cert.Raw)
	return c
}

// authority returns another authority, signed by this one and valid for so long from now.
func (c *ca) authority(valid time.Duration) *ca {
	c.t.Helper()
	a := &ca{t: c.t, file: filepath.Join(c.t.TempDir(), "ca.pem")}
	a.cert, a.key = c.sign(&x509.Certificate{
		Subject: pkix.Name{CommonName: "Short Authority"}, IsCA: true, BasicConstraintsValid: true,
		NotBefore: time.Now().Add(-365 * 24 * time.Hour), NotAfter: time.Now().Add(valid), KeyUsage: x509.KeyUsageCertSign,
	})
	a.write(a.file, "CERTIFICATE", a.cert.Raw)
	return a
}

// issue writes a certificate for the names, valid for so long from now, and its key into the server's folder, and
// returns their paths.
func (c *ca) issue(d *daemon, valid time.Duration, names ...string) (certFile, keyFile string) {
	c.t.Helper()
	cert, key := c.leaf(valid, names)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		c.t.Fatal(err)
	}
	certFile, keyFile = d.path(names[0]+".crt"), d.path(names[0]+".key")
	c.write(certFile, "CERTIFICATE", cert.Raw)
	c.write(keyFile, "PRIVATE KEY", der)
	d.own(certFile)
	d.own(keyFile)
	return certFile, keyFile
}

// config is issue for a server in this process.
func (c *ca) config(valid time.Duration, names ...string) *tls.Config {
	c.t.Helper()
	cert, key := c.leaf(valid, names)
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{cert.Raw}, PrivateKey: key}}, MinVersion: tls.VersionTLS12}
}

// mutual is config for a server on 127.0.0.1 that takes only clients with a certificate from this authority.
func (c *ca) mutual() *tls.Config {
	c.t.Helper()
	config := c.config(48*time.Hour, "127.0.0.1")
	config.ClientAuth, config.ClientCAs = tls.RequireAndVerifyClientCert, x509.NewCertPool()
	config.ClientCAs.AddCert(c.cert)
	return config
}

func (c *ca) leaf(valid time.Duration, names []string) (*x509.Certificate, *ecdsa.PrivateKey) {
	c.t.Helper()
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: names[0]}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(valid),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
	}
	for _, n := range names {
		if ip := net.ParseIP(n); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, n)
		}
	}
	return c.sign(template)
}

func (c *ca) sign(template *x509.Certificate) (*x509.Certificate, *ecdsa.PrivateKey) {
	c.t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		c.t.Fatal(err)
	}
	if c.cert == nil {
		return testcert.WithKey(template, key, nil).Certificate, key
	}
	return testcert.WithKey(template, key, &testcert.Cert{Certificate: c.cert, Key: c.key}).Certificate, key
}

func (c *ca) write(path, kind string, der []byte) {
	c.t.Helper()
	if err := os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600); err != nil {
		c.t.Fatal(err)
	}
}
