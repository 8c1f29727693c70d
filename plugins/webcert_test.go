package plugins

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
)

// A server that wants a client certificate gets it from one file or two. A file that the node can't use is not the host's fault.
func TestWebClientCertificate(t *testing.T) {
	t.Parallel()
	ca, key, dir := newAuthority(t), newKey(t), t.TempDir()
	s := httptest.NewUnstartedServer(http.HandlerFunc(echoRequest))
	s.TLS, s.Config.ErrorLog = &tls.Config{ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: x509.NewCertPool()}, quiet
	s.TLS.ClientCAs.AddCert(ca.cert)
	s.StartTLS()
	t.Cleanup(s.Close)
	mine := sign(t, &x509.Certificate{NotBefore: ca.cert.NotBefore, NotAfter: ca.cert.NotAfter, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}, ca.cert, key, ca.key)
	der, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	file := func(name string, blocks ...*pem.Block) string {
		var text []byte
		for _, b := range blocks {
			text = append(text, pem.EncodeToMemory(b)...)
		}
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			t.Fatal(err)
		}
		return filepath.Join(dir, name)
	}
	cert, private := &pem.Block{Type: "CERTIFICATE", Bytes: mine.Raw}, &pem.Block{Type: "PRIVATE KEY", Bytes: der}
	const with = "insecure=true\nclient-cert="
	expectWeb(t, s.URL, with+file("both", cert, private), exitOK, "200 OK")
	expectWeb(t, s.URL, with+file("cert", cert)+"\nclient-key="+file("key", private), exitOK, "200 OK")
	expectWeb(t, s.URL, with+file("cert", cert), exitUnknown, "read the certificate to show")
	expectWeb(t, s.URL, with+filepath.Join(dir, "missing"), exitUnknown, "no such file")
	expectWeb(t, s.URL, "insecure=true", exitFail, "step 1: ")
}
