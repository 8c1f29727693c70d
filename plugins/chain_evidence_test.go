package plugins

import (
	"crypto/tls"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestWhichCertificateHasExpired(t *testing.T) {
	t.Parallel()
	valid := func(by issued, name string) issued { return issue(t, by, name, name != "127.0.0.1", 9*day, 90*day) }
	ended := func(by issued, name string) issued { return issue(t, by, name, name != "127.0.0.1", 9*day, -day) }
	root, oldRoot := valid(issued{}, "Root"), ended(issued{}, "Old Root")
	middle, oldMiddle, belowOldRoot := valid(root, "Middle"), ended(root, "Old Middle"), valid(oldRoot, "Heir")
	lower := valid(oldMiddle, "Lower")
	file := filepath.Join(t.TempDir(), "roots.pem")
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.cert.Raw})
	text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: oldRoot.cert.Raw})...)
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		rule  string
		chain []issued
		want  chainPlace
		text  string
	}{
		{"its own", []issued{ended(middle, "127.0.0.1"), middle}, ownPlace, "certificate of 127.0.0.1 expired"},
		{"its issuer's", []issued{valid(oldMiddle, "127.0.0.1"), oldMiddle}, chainPlace{number: 2}, `intermediate certificate "CN=Old Middle" in the chain`},
		{"sent in another order", []issued{valid(lower, "127.0.0.1"), oldMiddle, lower}, chainPlace{number: 2}, `intermediate certificate "CN=Old Middle"`},
		{"a root that isn't sent", []issued{valid(belowOldRoot, "127.0.0.1"), belowOldRoot}, chainPlace{root: true}, `root certificate "CN=Old Root"`},
		{"a root that is sent", []issued{valid(belowOldRoot, "127.0.0.1"), oldRoot, belowOldRoot}, chainPlace{2, true}, `root certificate "CN=Old Root"`},
		{"after the root", []issued{valid(oldMiddle, "127.0.0.1"), root, oldMiddle}, chainPlace{number: 3}, `intermediate certificate "CN=Old Middle"`},
	} {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			pair := tls.Certificate{PrivateKey: c.chain[0].key}
			for _, one := range c.chain {
				pair.Certificate = append(pair.Certificate, one.cert.Raw)
			}
			wrapped := " 127.0.0.1 --ca-file " + file + " -p " + shows(t, nil, c.chain[0], c.chain[1:]...)
			mail := "smtp 127.0.0.1 --ca-file " + file + " -p " + serve(t, lineServer("220 hello\r\n",
				map[string]string{"EHLO": "250-hello\r\n250 STARTTLS\r\n", "STARTTLS": "220 go\r\n"}, &tls.Config{Certificates: []tls.Certificate{pair}}))
			for _, line := range []string{"https" + wrapped, "cert" + wrapped, "ldaps" + wrapped, mail + " --starttls", mail + " -D 1"} {
				p := expectEvidence(t, addressBook{}, line, "fail 127.0.0.1 tls expired")
				if (chainPlace{p.Place, p.Root}) != c.want || time.Since(p.Expired) < day {
					t.Errorf("%s: %+v, want %+v", line, p, c.want)
				}
			}
			o := run(t.Context(), "https", strings.Fields(wrapped), func(string) string { return "" }, addressBook{})
			if !strings.HasPrefix(o.text, c.text) {
				t.Errorf("%q, want %q", o.text, c.text)
			}
		})
	}
}

func TestAnIntermediateMayBeMissing(t *testing.T) {
	t.Parallel()
	ca := newAuthority(t)
	middle := issue(t, issued{ca.cert, ca.key}, "Middle", true, time.Minute, day)
	port := shows(t, nil, issue(t, middle, "127.0.0.1", false, time.Minute, day))
	for _, name := range []string{"https", "cert", "smtps", "ldaps"} {
		o := run(t.Context(), name, []string{"127.0.0.1", "--ca-file", ca.file, "-p", port}, func(string) string { return "" }, addressBook{})
		if !strings.Contains(o.text, "an intermediate may be missing") {
			t.Errorf("%s: %q", name, o.text)
		}
	}
}
