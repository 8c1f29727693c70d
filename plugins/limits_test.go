package plugins

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	ber "github.com/go-asn1-ber/asn1-ber"
	directory "github.com/go-ldap/ldap/v3"
	"golang.org/x/net/dns/dnsmessage"
)

// A server is not down because a library lacks a feature that the protocol's own clients have.
func TestLibrariesDontDecide(t *testing.T) {
	t.Parallel()
	withLogin := []string{"--login-file", loginFile(t, "watch:secret", 0o600)}
	heardThen := func(s string) func(net.Conn) {
		return func(c net.Conn) { readOnce(c); says(s)(c) }
	}
	const sspi = "R\x00\x00\x00\x08\x00\x00\x00\x09"
	poolError := "SFATAL\x00C08P01\x00Mno such user: dmonitor\x00\x00"
	cases := []struct {
		rule, plugin string
		talk         func(net.Conn)
		args         []string
		exit         int
		want         string
	}{
		{"a login by Windows", "check_postgres", heardThen(sspi), nil, exitOK, "accepts connections: it asks user dmonitor for a login"},
		{"which this node can't have", "check_postgres", heardThen(sspi), withLogin, exitUnknown, "a login method that this plugin doesn't support"},
		{"a pool that doesn't know strangers", "check_postgres", heardThen("E\x00\x00\x00" + string(rune(4+len(poolError))) + poolError), nil, exitOK, "refuses clients without a login"},
		{"a login that only newer clients know", "check_mysql", says(mysqlErr(0, 1251, "Client does not support authentication protocol")), nil, exitOK, "refuses clients without a login"},
		{"a proxy that knows no INFO", "check_redis", redisAnswers("+OK\r\n", "+PONG\r\n", "-ERR unknown command 'INFO'\r\n"), withLogin, exitOK, "redis answered PING"},
		{"and is asked for it", "check_redis", redisAnswers("+PONG\r\n", "-ERR unknown command 'INFO'\r\n"), []string{"--role", "master"}, exitUnknown, "may be a proxy"},
		{"a directory without a root entry", "check_ldap", answersLDAP(map[ber.Tag]int64{directory.ApplicationSearchRequest: 32}), nil, exitWarning, "shows no root entry"},
		{"a long welcome", "check_ssh", says(strings.Repeat("welcome\r\n", 100) + "SSH-2.0-x\r\n"), nil, exitOK, `ssh answered "SSH-2.0-x"`},
		{"a long version", "check_ssh", says("SSH-2.0-x " + strings.Repeat("y", 500) + "\r\n"), nil, exitOK, `ssh answered "SSH-2.0-x`},
	}
	for _, c := range cases {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			exit, out := try(t, nil, c.plugin, append([]string{"127.0.0.1", "-p", serve(t, c.talk)}, c.args...)...)
			expect(t, exit, out, c.exit, c.want)
		})
	}
}

// The mailbox of a zone may have a dot, as in john.doe. dnsmessage refuses such names.
func TestDNSNameWithADot(t *testing.T) {
	d := &dnsCheck{call: newCall(plugin{name: "check_dns"}, nil, nil), query: "x.test", typ: dnsType(dnsmessage.TypeSOA)}
	if err := d.check(); err != nil {
		t.Fatal(err)
	}
	question, err := d.question(7, false)
	if err != nil {
		t.Fatal(err)
	}
	data := slices.Concat([]byte("\x03ns1\xc0\x0c\x08john.doe\xc0\x0c"), make([]byte, 20))
	answer := slices.Concat(question, []byte{0xc0, 0x0c, 0, 6, 0, 1, 0, 0, 0, 9}, []byte{0, byte(len(data))}, data)
	answer[2], answer[3], answer[7] = 0x84, 0, 1 // an answer, by the zone's own authority, with one record
	r, ours, err := d.understand(7, answer)
	if !ours || err != nil {
		t.Fatal(ours, err)
	}
	if o := d.judge(r, clockSynced); o.exit != exitOK {
		t.Errorf("%+v", o)
	}
	d.expect = []string{"5"}
	if o := d.judge(r, clockSynced); o.exit != exitUnknown {
		t.Errorf("%+v, want UNKNOWN: the plugin can't know whether it is as expected", o)
	}
}

// OpenSSL and curl accept certificates that have only a common name.
func TestCommonName(t *testing.T) {
	t.Parallel()
	ca := newAuthority(t)
	for _, c := range []struct {
		common string
		exit   int
		want   string
	}{
		{"127.0.0.1", exitWarning, "only as common name"},
		{"127.0.0.2", exitFail, "no name at all"},
		{"*", exitFail, "no name at all"},
	} {
		key := newKey(t)
		cert := sign(t, &x509.Certificate{Subject: pkix.Name{CommonName: c.common}, NotBefore: time.Now().Add(-day), NotAfter: time.Now().Add(day)}, ca.cert, key, ca.key)
		conf := &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{cert.Raw}, PrivateKey: key}}}
		port := oldSite(t, conf, "HTTP/1.1 200 OK\r\n\r\n")
		exit, out := try(t, nil, "check_https", "127.0.0.1", "-p", port, "--ca-file", ca.file)
		expect(t, exit, out, c.exit, c.want)
	}
	cert := &x509.Certificate{Subject: pkix.Name{CommonName: "*.x.test"}}
	for name, good := range map[string]bool{"www.x.test": true, "x.test": false, "www.y.test": false, "192.0.2.1": false} {
		if odd, err := verifyName(cert, name); (err == nil) != good || (odd != "") != good {
			t.Errorf("%s: %q, %v", name, odd, err)
		}
	}
}
