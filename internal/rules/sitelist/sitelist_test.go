package sitelist

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"unicode"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The sites come first, then the skipped lines: 3? has no address, and 3! has a mistake.
var samples = []struct{ rule, text, want string }{
	{"blank lines and a heading", "Websites\n\n a.test \n\nhttp://b.test/x\n", "https://a.test/ http://b.test/x 1?"},
	{"doubles in any spelling", "a.test\nHTTPS://A.Test:443\nhttps://a.test./#top\nA.TEST/", "https://a.test/"},
	{"two URLs of one host", "a.test/Shop\na.test/shop\na.test?x=1\nhttp://a.test", "https://a.test/Shop https://a.test/shop https://a.test/?x=1 http://a.test/"},
	{"an umlaut", "Müller.test\nhttps://xn--mller-kva.test\nmu\u0308ller.test", "https://xn--mller-kva.test/"},
	{"Windows", "\ufeffa.test\r\nb.test\rc.test\u200b\u00a0\r\n", "https://a.test/ https://b.test/ https://c.test/"},
	{"UTF-16", "\xff\xfea\x00.\x00i\x00o\x00", "https://a.io/"},
	{"columns", "Name\tURL\tSince\nAcme GmbH & Co.KG\thttps://a.test/x,y\t12.03.2024\tann@a.test\t9.50\t10:30", "https://a.test/x,y 1? 2?"},
	{"people and files", "a.example\tJ.Smith\nb.test;J.Green\nDr.Meier\nc.test contract.pdf", "https://a.example/ https://b.test/ https://c.test/ 1? 2? 3? 4?"},
	{"endings", "nas.lan\nA.Com\nb.co.za\tBob\nc.github.io\nd.рф", "https://nas.lan/ https://a.com/ https://b.co.za/ https://c.github.io/ https://d.xn--p1ai/"},
	{"semicolons", "URL;Name\nhttps://a.test/x;Acme\n;;\nb.test;Bob e.V.", "https://a.test/x https://b.test/ 1?"},
	{"commas", "https://a.test/,Acme\n\"https://b.test/x,y\",\"Bob, Inc.\"", "https://a.test/ https://b.test/x,y"},
	{"a comma in a URL", "Hi Ann, these:\nhttps://a.test/?ids=1,2;3", "https://a.test/?ids=1,2;3 1?"},
	{"bullets", "- a.test\n•b.test\n1. c.test\n> * (d.test).\n| e.test | x |", "https://a.test/ https://b.test/ https://c.test/ https://d.test/ https://e.test/"},
	{"links", "Shop <https://a.test/x> today\nb.test<http://b.test/>\n[C](https://c.test/a_(b))", "https://a.test/x http://b.test/ https://c.test/a_(b)"},
	{"one line", "http://a.test/ http://b.test/x, c.test d.test", "http://a.test/ http://b.test/x https://c.test/ https://d.test/"},
	{"commas only", "https://a.test/x,https://b.test/y", "https://a.test/x https://b.test/y"},
	{"remarks", "a.test/x (old)\nb.test/x - Bob\nc.test Carl\n# d.test", "https://a.test/x https://b.test/x https://c.test/ 4?"},
	{"addresses and ports", "192.0.2.1\n192.0.2.1:81\nnas:8096\nhttp://[2001:db8::1]:81", "https://192.0.2.1/ https://192.0.2.1:81/ https://nas:8096/ http://[2001:db8::1]:81/"},
	{"white space", "https://a.test/my page\n<https://a.test/my file.zip>\nhttps://exa mple.test", "1! 2! 3!"},
	{"mistakes", "ftp://a.test\nhttps://ann:geheim@a.test\na..test\n*.a.test\nhttps://a.test:x\nhttps//a.test\nhttps://", "1! 2! 3! 4! 5! 6? 7!"},
}

func TestRead(t *testing.T) {
	t.Parallel()
	for _, c := range samples {
		list, err := Read(c.text)
		var got []string
		for _, s := range list.Sites {
			got = append(got, s.URL)
		}
		for _, s := range list.Skipped {
			got = append(got, fmt.Sprint(s.Line, map[bool]string{true: "!", false: "?"}[s.Wrong]))
		}
		if strings.Join(got, " ") != c.want || err != nil || strings.Contains(fmt.Sprint(list), "geheim") {
			t.Errorf("%s: %q, want %q (%v, %v)", c.rule, got, c.want, list.Skipped, err)
		}
	}
}

func TestLimits(t *testing.T) {
	t.Parallel()
	var b strings.Builder
	for i := range MaxSites {
		fmt.Fprintf(&b, "s%d.test\nS%[1]d.test\n", i)
	}
	if list, err := Read(b.String()); len(list.Sites) != MaxSites {
		t.Errorf("doubles count: %v", err)
	}
	for _, text := range []string{b.String() + "more.test", strings.Repeat("\n", MaxBytes+1)} {
		if _, err := Read(text); refusal.Status(err) != http.StatusRequestEntityTooLarge {
			t.Errorf("too long: %v", err)
		}
	}
}

func TestDomain(t *testing.T) {
	t.Parallel()
	for host, want := range map[string]string{"WWW.example.co.uk": "example.co.uk", "a.test": "a.test", "ann.github.io": "", "192.0.2.1": "", "nas": ""} {
		if got := Domain(host); got != want {
			t.Errorf("%s: %q, want %q", host, got, want)
		}
	}
}

// Each site has a valid host, no white space, and a URL that stays as it is.
func FuzzRead(f *testing.F) {
	for _, c := range samples {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		list, _ := Read(text)
		for _, s := range list.Sites {
			again, err := Parse(s.URL)
			if err != nil || again.URL != s.URL || events.ValidateHost(s.Host) != nil || strings.ContainsFunc(s.URL, unicode.IsSpace) {
				t.Errorf("%+v, and again %+v: %v", s, again, err)
			}
		}
	})
}
