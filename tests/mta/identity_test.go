//go:build mta

package mta

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"math/big"
	"net"
	"path/filepath"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testcert"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// writeIdentity makes an authority and a certificate for the server's address that it signs: ca.pem, cert.pem and key.pem.
func writeIdentity(t *testing.T, dir string) {
	t.Helper()
	valid := x509.Certificate{NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour), BasicConstraintsValid: true}
	ca := valid
	ca.SerialNumber, ca.Subject = big.NewInt(1), pkix.Name{CommonName: "authority of the tests"}
	ca.IsCA, ca.KeyUsage = true, x509.KeyUsageCertSign
	leaf := valid
	leaf.SerialNumber, leaf.Subject, leaf.IPAddresses = big.NewInt(2), pkix.Name{CommonName: "mail.example.com"}, []net.IP{net.ParseIP(address)}
	leaf.KeyUsage, leaf.ExtKeyUsage = x509.KeyUsageDigitalSignature, []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	authority := testcert.New(&ca, nil)
	own := testcert.New(&leaf, authority)
	for name, text := range map[string][]byte{"ca.pem": authority.PEM(), "cert.pem": own.PEM(), "key.pem": own.KeyPEM()} {
		rig.Write(t, filepath.Join(dir, name), string(text))
	}
}
