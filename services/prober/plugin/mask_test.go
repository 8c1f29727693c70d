package plugin

import (
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"html"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func given(value string) []Secret { return []Secret{{"shop-1.a", events.NewSecretValue(value)}} }

func asJSON(s string) string {
	data, _ := json.Marshal(s)
	return string(data[1 : len(data)-1])
}

func everyByte(format, s string) (out string) {
	for _, b := range []byte(s) {
		out += fmt.Sprintf(format, b)
	}
	return out
}

// encodings are the ways in which servers and plugins repeat a secret.
var encodings = map[string]func(string) string{
	"plain": func(s string) string { return s }, "query": url.QueryEscape, "path": url.PathEscape, "JSON": asJSON, "HTML": html.EscapeString,
	"every byte":    func(s string) string { return everyByte("%%%02x", s) },
	"JSON of PHP":   func(s string) string { return strings.ReplaceAll(asJSON(s), "/", `\/`) },
	"ASCII":         func(s string) string { q := strconv.QuoteToASCII(s); return q[1 : len(q)-1] },
	"JSON in JSON":  func(s string) string { return asJSON(asJSON(s)) },
	"JSON in a URL": func(s string) string { return url.QueryEscape(asJSON(s)) },
	"hex":           func(s string) string { return hex.EncodeToString([]byte(s)) },
}

var awkward = []string{"Xq7Zk2Pw9Lm4Rt", `p&s|s w"/\<ö>+%41`, "k9/+", "ü?>~ü?>~ü?>~", "-----BEGIN-----\nQk9PT1JFRw\nzz\n-----END-----"}

func TestMaskEncodings(t *testing.T) {
	for _, secret := range awkward {
		for name, encode := range encodings {
			if got := newMasker(given(secret)).mask("got ("+encode(secret)+") back", false); got != "got (***) back" {
				t.Errorf("%q, %s: %s", secret, name, got)
			}
		}
	}
}

// What is left of base64 has no whole byte of the secret, wherever the secret stands in the encoded text.
func TestMaskBase64(t *testing.T) {
	for _, secret := range awkward {
		for _, user := range []string{"", "a:", "an:", "ann:"} {
			for _, enc := range []*base64.Encoding{base64.StdEncoding, base64.RawURLEncoding} {
				encoded := enc.EncodeToString([]byte(user + secret))
				for _, text := range []string{encoded, url.QueryEscape(encoded), encoded[:len(encoded)-3] + "\n" + encoded[len(encoded)-3:]} {
					got := newMasker(given(secret)).mask("Basic "+text, false)
					before, after, ok := strings.Cut(got, events.Masked)
					if after = strings.Trim(strings.ReplaceAll(after, "%3D", ""), "=\n"); !ok || len(before) > len("Basic ")+(8*len(user)+5)/6 || len(after) > 1 {
						t.Errorf("%q after %q: %q became %q", secret, user, text, got)
					}
				}
			}
		}
	}
}

func TestMaskPartsOfLogins(t *testing.T) {
	for secret, text := range map[string]string{"ann:pw12": "wrong password pw12.", "Bearer t0k": "wrong password t0k."} {
		if got := newMasker(given(secret)).mask(text, false); got != "wrong password ***." {
			t.Errorf("%s: %s", secret, got)
		}
	}
}

func TestMaskWhereOutputIsCut(t *testing.T) {
	const secret = "Xq7Zk2Pw9Lm4Rt"
	for n := beforeCut; n <= len(secret); n++ {
		cut := secret[:n]
		v := judgeMasked(Seen{
			Stdout: []byte("FAIL \"" + cut + "…\"\n" + cut), Cut: true, Stderr: []byte(strings.Repeat(".", maxStderr-n) + cut),
		}, given(secret))
		if v.Output != `FAIL "***…"` || strings.Contains(v.Detail, "Xq") {
			t.Errorf("%d bytes: %q, %.40q", n, v.Output, v.Detail)
		}
	}
}

func TestMaskingChangesNoVerdict(t *testing.T) {
	if v := judgeMasked(Seen{Stdout: []byte("FAIL no route")}, given("FAIL")); v.Status != events.Fail || v.Output != "*** no route" {
		t.Errorf("%+v", v)
	}
	const text = "queue has 5 messages, 100% & more\\n"
	if v := judgeMasked(Seen{Stdout: []byte(text + " | n=5")}, given(awkward[0])); v.Output != text || len(v.Perf) != 1 {
		t.Errorf("%+v", v)
	}
}

func TestPluginGetsSecrets(t *testing.T) {
	bothWays(t, func(t *testing.T, r *Runner, dir string) {
		put(t, dir, "x", `#!/bin/sh
s=$DMONITOR_SECRET_SHOP_1_A
printf '%s bytes: Xq7Z\033[1mk2Pw9Lm4Rt | %s=1 n=2;%s\n%s\n' "${#s}" "$s" "$s" "$*"; echo "$s" >&2`, 0o755)
		a := r.Run(t.Context(), order("x", long), given(awkward[0])...)
		if a.Output != "14 bytes: ***" || a.Detail != "www.example.com\nstandard error: ***" || strings.Contains(fmt.Sprint(a.Perf), "Xq7") {
			t.Errorf("%+v", a)
		}
	})
}

// A secret is gone from any text around it, in any encoding, and the text stays valid.
func FuzzMask(f *testing.F) {
	f.Add("%", "geheim/1", `\u00`)
	f.Add("&#x", "ö", "\n")
	f.Fuzz(func(t *testing.T, before, secret, after string) {
		if secret = clean([]byte(secret)); secret == "" || strings.Contains(secret, "*") {
			return
		}
		m := newMasker(given(secret))
		for name, encode := range encodings {
			got := m.mask(clean([]byte(before))+"*"+encode(secret)+"*"+clean([]byte(after)), false)
			if strings.Contains(got, secret) || !utf8.ValidString(got) {
				t.Fatalf("%s: %q", name, got)
			}
		}
	})
}
