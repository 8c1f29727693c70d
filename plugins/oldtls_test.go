package plugins

import (
	"bufio"
	"bytes"
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"io"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/plugins/internal/oldtls"
)

// ownCert returns a self-signed certificate with these extensions, and the name of its PEM file.
func ownCert(t *testing.T, key crypto.Signer, until time.Duration, more ...pkix.Extension) (tls.Certificate, string) {
	t.Helper()
	template := &x509.Certificate{
		SerialNumber: big.NewInt(7), Subject: pkix.Name{CommonName: "device"}, NotBefore: time.Now().Add(-100 * day), NotAfter: time.Now().Add(until),
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: true, BasicConstraintsValid: true, ExtraExtensions: more,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "device.pem")
	if err := os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600); err != nil {
		t.Fatal(err)
	}
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, file
}

// oldSite starts a web server with this configuration of TLS, and returns its port.
func oldSite(t *testing.T, conf *tls.Config, answer string) string {
	t.Helper()
	return serve(t, func(c net.Conn) {
		s := tls.Server(c, conf)
		defer s.Close()
		if s.Handshake() == nil {
			readSays(answer)(s)
		}
	})
}

// A server with a cipher suite that crypto/tls doesn't offer is not down. Its answer is checked as usual.
func TestOldCipherSuites(t *testing.T) {
	t.Parallel()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	device, file := ownCert(t, key, 90*day)
	curved, curvedFile := ownCert(t, newKey(t), 90*day)
	const fine, broken = "HTTP/1.1 200 OK\r\n\r\nhello", "HTTP/1.1 503 No\r\n\r\n"
	for _, c := range []struct {
		suite    uint16
		version  uint16
		answer   string
		trusted  bool
		exit     int
		want     string
		withECDH bool
	}{
		{tls.TLS_RSA_WITH_AES_128_GCM_SHA256, tls.VersionTLS12, fine, true, exitOK, `with "hello" in`, false},
		{tls.TLS_RSA_WITH_AES_256_CBC_SHA, tls.VersionTLS12, fine, true, exitOK, `with "hello" in`, false},
		{tls.TLS_RSA_WITH_AES_256_CBC_SHA, tls.VersionTLS12, broken, true, exitFail, `503 No`, false},
		{tls.TLS_RSA_WITH_AES_128_CBC_SHA, tls.VersionTLS10, fine, true, exitWarning, `TLS 1.0 is obsolete`, false},
		{tls.TLS_RSA_WITH_AES_128_CBC_SHA256, tls.VersionTLS12, fine, true, exitWarning, `(AES128-SHA256)`, false},
		{tls.TLS_RSA_WITH_3DES_EDE_CBC_SHA, tls.VersionTLS12, fine, true, exitWarning, `(DES-CBC3-SHA)`, false},
		{tls.TLS_RSA_WITH_3DES_EDE_CBC_SHA, tls.VersionTLS11, fine, true, exitWarning, `TLS 1.1 is obsolete`, false},
		{tls.TLS_RSA_WITH_3DES_EDE_CBC_SHA, tls.VersionTLS10, fine, true, exitWarning, `(DES-CBC3-SHA)`, false},
		{tls.TLS_RSA_WITH_3DES_EDE_CBC_SHA, tls.VersionTLS10, broken, true, exitFail, `503 No`, false},
		{tls.TLS_RSA_WITH_3DES_EDE_CBC_SHA, tls.VersionTLS12, fine, false, exitFail, `is self-signed`, false},
		{tls.TLS_RSA_WITH_RC4_128_SHA, tls.VersionTLS12, fine, true, exitWarning, `(RC4-SHA)`, false},
		{tls.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256, tls.VersionTLS12, fine, true, exitWarning, `(ECDHE-RSA-AES128-SHA256)`, false},
		{tls.TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA, tls.VersionTLS10, fine, true, exitWarning, `(ECDHE-RSA-DES-CBC3-SHA)`, false},
		{tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256, tls.VersionTLS12, fine, true, exitWarning, `(ECDHE-ECDSA-AES128-SHA256)`, true},
		{tls.TLS_ECDHE_ECDSA_WITH_RC4_128_SHA, tls.VersionTLS10, fine, true, exitWarning, `(ECDHE-ECDSA-RC4-SHA)`, true},
	} {
		t.Run(tls.CipherSuiteName(c.suite)+" "+tls.VersionName(c.version)+" "+c.want, func(t *testing.T) {
			t.Parallel()
			conf := &tls.Config{Certificates: []tls.Certificate{device}, CipherSuites: []uint16{c.suite}, MinVersion: c.version, MaxVersion: c.version}
			args := []string{"127.0.0.1", "-s", "hello", "--ca-file", file}
			if c.withECDH {
				conf.Certificates, args[4] = []tls.Certificate{curved}, curvedFile
			}
			if !c.trusted {
				args = args[:3]
			}
			if c.answer == broken {
				args = slices.Delete(args, 1, 3)
			}
			exit, out := try(t, nil, "check_https", append(args, "-p", oldSite(t, conf, c.answer))...)
			expect(t, exit, out, c.exit, c.want)
		})
	}
}

// The first client hello fits into one packet, because some servers never answer a longer one. Servers that need a post-quantum
// key get it with the next connection.
func TestPostQuantumKeys(t *testing.T) {
	t.Parallel()
	device, _ := ownCert(t, newKey(t), day)
	lengths := make(chan int, 10)
	conf := &tls.Config{Certificates: []tls.Certificate{device}, CurvePreferences: []tls.CurveID{tls.X25519MLKEM768}, MinVersion: tls.VersionTLS13}
	port := serve(t, func(c net.Conn) {
		r := bufio.NewReader(c)
		if head, err := r.Peek(5); err == nil {
			lengths <- int(head[3])<<8 | int(head[4])
		}
		s := tls.Server(readFrom{c, r}, conf)
		if s.Handshake() == nil {
			readSays("HTTP/1.1 200 OK\r\n\r\n")(s)
		}
	})
	exit, out := try(t, nil, "check_https", "127.0.0.1", "-p", port, "--insecure")
	expect(t, exit, out, exitOK, "200 OK")
	if first := receive(t, lengths); first > 1200 {
		t.Errorf("the first message has %d bytes", first)
	}
}

// readFrom is a connection with a buffered beginning.
type readFrom struct {
	net.Conn
	r *bufio.Reader
}

func (c readFrom) Read(p []byte) (int, error) { return c.r.Read(p) }

// Some servers close the connection instead of sending an alert. They are tried again. A server that closes every connection is
// down.
func TestClosedInsteadOfAnAlert(t *testing.T) {
	t.Parallel()
	device, _ := ownCert(t, newKey(t), day)
	conf := &tls.Config{
		Certificates: []tls.Certificate{device}, MaxVersion: tls.VersionTLS12, CipherSuites: []uint16{tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256},
		GetConfigForClient: func(hello *tls.ClientHelloInfo) (*tls.Config, error) {
			if !slices.Contains(hello.CipherSuites, tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256) {
				_ = hello.Conn.Close()
			}
			return nil, nil
		},
	}
	exit, out := try(t, nil, "check_https", "127.0.0.1", "-p", oldSite(t, conf, "HTTP/1.1 200 OK\r\n\r\n"), "--insecure")
	expect(t, exit, out, exitWarning, "(ECDHE-ECDSA-AES128-SHA256)")
	exit, out = try(t, nil, "check_https", "127.0.0.1", "-p", serve(t, readOnce), "--insecure")
	expect(t, exit, out, exitFail, "closed the connection instead of the TLS handshake")
}

// The dates, names and signature of a certificate count even if crypto/x509 can't parse it.
func TestOddCertificates(t *testing.T) {
	t.Parallel()
	const derSequence, derDNSName, derIPAddress = 0x30, 0x82, 0x87
	putDER := func(tag byte, parts ...[]byte) []byte { // of less than 128 bytes
		inside := slices.Concat(parts...)
		return append([]byte{tag, byte(len(inside))}, inside...)
	}
	san := func(names ...[]byte) pkix.Extension {
		return pkix.Extension{Id: []int{2, 5, 29, 17}, Value: putDER(derSequence, names...)}
	}
	uri := putDER(0x86, []byte("http://[printer"))
	here, other := putDER(derIPAddress, []byte{127, 0, 0, 1}), putDER(derDNSName, []byte("other.test"))
	usage := pkix.Extension{Id: []int{2, 5, 29, 15}, Value: []byte{1, 2, 3}}
	must := pkix.Extension{Id: []int{2, 5, 29, 15}, Critical: true, Value: []byte{1, 2, 3}}
	for _, c := range []struct {
		rule       string
		until      time.Duration
		extensions []pkix.Extension
		args       string
		exit       int
		want       string
	}{
		{"a name that is no URI", 9 * day, []pkix.Extension{san(here, uri)}, "CA", exitWarning, "cannot parse URI"},
		{"nobody asks for that", 9 * day, []pkix.Extension{san(here, uri)}, "--insecure", exitOK, `"200 OK" in `},
		{"signed by nobody known", 9 * day, []pkix.Extension{san(here, uri)}, "", exitFail, "is self-signed"},
		{"also for another name", 9 * day, []pkix.Extension{san(other, uri)}, "CA", exitFail, `is not for 127.0.0.1 but for "other.test"`},
		{"also expired", -3*day - time.Hour, []pkix.Extension{san(here, uri)}, "CA", exitFail, "expired 3 days ago"},
		{"about to expire", 9*day + time.Hour, []pkix.Extension{san(here, uri)}, "--insecure -C 14", exitWarning, "expires in 9 days"},
		{"an extension that makes no sense", 9 * day, []pkix.Extension{san(here), usage}, "CA", exitWarning, "its certificate breaks a rule"},
		{"and must be understood", 9 * day, []pkix.Extension{san(here), must}, "CA", exitFail, "unhandled critical extension"},
	} {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			device, file := ownCert(t, newKey(t), c.until, c.extensions...)
			port := oldSite(t, &tls.Config{Certificates: []tls.Certificate{device}}, "HTTP/1.1 200 OK\r\n\r\n")
			args := strings.Fields(strings.Replace(c.args, "CA", "--ca-file "+file, 1))
			exit, out := try(t, nil, "check_https", append(args, "127.0.0.1", "-p", port)...)
			expect(t, exit, out, c.exit, c.want)
		})
	}
	t.Run("TLS 1.3 only", func(t *testing.T) {
		device, file := ownCert(t, newKey(t), day, san(here, uri))
		for answer, want := range map[string]int{"200 OK": exitOK, "503 No": exitFail} {
			port := oldSite(t, &tls.Config{Certificates: []tls.Certificate{device}, MinVersion: tls.VersionTLS13}, "HTTP/1.1 "+answer+"\r\n\r\n")
			exit, out := try(t, nil, "check_https", "127.0.0.1", "-p", port, "--insecure")
			expect(t, exit, out, want, answer)
			exit, out = try(t, nil, "check_https", "127.0.0.1", "-p", port, "--ca-file", file)
			expect(t, exit, out, max(want, exitWarning), answer)
			exit, out = try(t, nil, "check_https", "127.0.0.1", "-p", port)
			expect(t, exit, out, exitFail, "is self-signed")
		}
	})
}

// Any bytes are a certificate or an error.
func FuzzReadCertificate(f *testing.F) {
	key, _ := rsa.GenerateKey(rand.Reader, 1024)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), DNSNames: []string{"x.test"}, ExtraExtensions: []pkix.Extension{{Id: []int{2, 5, 29, 17}, Value: []byte{0x30, 3, 0x86, 1, '%'}}}}
	if der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key); err == nil {
		f.Add(der)
	}
	f.Add([]byte{0x30, 0x80})
	f.Fuzz(func(t *testing.T, der []byte) {
		cert, odd, err := oldtls.ReadCertificate(der)
		if (cert == nil) != (err != nil) || err == nil && odd != nil && !bytes.HasPrefix(der, cert.Raw) {
			t.Errorf("%v, %v, %v", cert != nil, odd, err)
		}
		if cert != nil {
			_, _ = inspect([]*x509.Certificate{cert}, "x.test", x509.NewCertPool(), time.Now())
		}
	})
}

// lineServer answers commands by their first word, and starts TLS after the one that asks for it.
func lineServer(greeting string, answers map[string]string, conf *tls.Config) func(net.Conn) {
	return func(c net.Conn) {
		_, _ = io.WriteString(c, greeting)
		r := bufio.NewReader(c)
		for {
			line, err := r.ReadString('\n')
			if err != nil {
				return
			}
			tag, rest, _ := strings.Cut(strings.TrimSpace(line), " ")
			word := strings.ToUpper(tag)
			if strings.HasPrefix(greeting, "* ") { // IMAP has a tag in front
				word = strings.ToUpper(rest)
			}
			answer, known := answers[word]
			if !known {
				return
			}
			_, _ = io.WriteString(c, strings.ReplaceAll(answer, "TAG", tag))
			if word == "STARTTLS" || word == "STLS" || word == "AUTH" {
				s := tls.Server(readFrom{c, r}, conf)
				if s.Handshake() != nil {
					return
				}
				c, r = s, bufio.NewReader(s)
			}
		}
	}
}

// Old TLS after STARTTLS is a warning in every protocol, and the conversation goes on after it.
func TestOldStartTLS(t *testing.T) {
	t.Parallel()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	device, file := ownCert(t, key, 9*day)
	old := &tls.Config{Certificates: []tls.Certificate{device}, MaxVersion: tls.VersionTLS12, CipherSuites: []uint16{tls.TLS_RSA_WITH_3DES_EDE_CBC_SHA}}
	none := &tls.Config{Certificates: []tls.Certificate{device}, MaxVersion: tls.VersionTLS12, CipherSuites: []uint16{}}
	for plugin, answers := range map[string]map[string]string{
		"check_smtp": {"": "220 mail ESMTP\r\n", "EHLO": "250-mail\r\n250 STARTTLS\r\n", "STARTTLS": "220 go\r\n"},
		"check_imap": {"": "* OK IMAP4\r\n", "CAPABILITY": "* CAPABILITY IMAP4rev1 STARTTLS\r\nTAG OK\r\n", "STARTTLS": "TAG OK go\r\n"},
		"check_pop3": {"": "+OK POP3\r\n", "CAPA": "+OK\r\nSTLS\r\n.\r\n", "STLS": "+OK go\r\n"},
		"check_ftp":  {"": "220 FTP\r\n", "FEAT": "211-Features\r\n AUTH TLS\r\n211 End\r\n", "AUTH": "234 go\r\n", "NOOP": "200 OK\r\n"},
	} {
		for _, c := range []struct {
			conf *tls.Config
			args []string
			exit int
			want string
		}{
			{old, []string{"--ca-file", file}, exitWarning, "its TLS works only with an old cipher suite (DES-CBC3-SHA)"},
			{old, []string{"--starttls"}, exitFail, "is self-signed"},
			{none, []string{"--insecure"}, exitFail, `the TLS handshake failed: it said "handshake failure"`},
		} {
			port := serve(t, lineServer(answers[""], answers, c.conf))
			exit, out := try(t, nil, plugin, append([]string{"127.0.0.1", "-p", port}, c.args...)...)
			expect(t, exit, out, c.exit, c.want)
		}
	}
	t.Run("Redis", func(t *testing.T) {
		talk := redisAnswers("+PONG\r\n")
		port := serve(t, func(c net.Conn) {
			if s := tls.Server(c, old); s.Handshake() == nil {
				talk(s)
			}
		})
		args := []string{"127.0.0.1", "-p", port, "--tls", "--ca-file", file}
		exit, out := try(t, nil, "check_redis", args...)
		expect(t, exit, out, exitWarning, "redis answered PING, in ")
		exit, out = try(t, nil, "check_redis", append(args, "--login-file", loginFile(t, ":secret", 0o600))...)
		expect(t, exit, out, exitWarning, "so no password is sent; nothing more was checked")
	})
	t.Run("HTTP", func(t *testing.T) {
		port := oldSite(t, old, "HTTP/1.1 200 OK\r\n\r\n")
		exit, out := try(t, nil, "check_https", "127.0.0.1", "-p", port, "--ca-file", file, "--auth-file", loginFile(t, "watch:secret", 0o600))
		expect(t, exit, out, exitWarning, "so no password is sent; nothing more was checked")
	})
}
