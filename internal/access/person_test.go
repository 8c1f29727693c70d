package access

import (
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func status(err error) int {
	if err == nil {
		return http.StatusOK
	}
	return Status(http.Header{}, err)
}

// A person with hosts may change only patterns that lie within them, today and tomorrow.
func TestHosts(t *testing.T) {
	ann := Person{Name: "ann", Role: Operator, Hosts: []string{"@web", "*.Shop.example", "db?"}, catalog: &events.Catalog{Groups: events.Groups{
		"web": {"www1": true}, "small": {"www1": true},
	}}}
	for pattern, want := range map[string]bool{
		"www1": true, "WWW1/ssh": true, "www1/*": true, "@web": true, "@web/https": true, "pay.shop.example": true, "*.shop.example": true,
		"p*.shop.example/ssh": true, "db1": true, "db?": true,
		"www2": false, "www*": false, "www?": false, "@small": false, "*": false, "*/ssh": false, "*shop.example": false, "*.shop.example*": false,
		"db*": false, "db12": false, "[a.shop.example": false, `\.shop.example`: false, "@x.shop.example": false, "": false, "/ssh": false,
	} {
		if got := ann.Can(Operator, pattern); got != want {
			t.Errorf("%q: allowed is %t", pattern, got)
		}
	}
	if ann.Can(Operator, "www1", "www2") || ann.Can(Editor, "www1") || !ann.Can(Viewer) || (Person{}).Can(Viewer) {
		t.Error("a role or a second pattern doesn't count")
	}
	if ann.MaySilence("www1", "public: upgrade") == nil || ann.MaySilence("www1", "upgrade") != nil {
		t.Error("a limited person speaks to customers, or can't silence")
	}
}

// Whatever an allowed pattern matches, the limit matches, too.
func TestAllowedPatternsStayWithin(t *testing.T) {
	glob := rapid.Custom(func(t *rapid.T) string {
		return strings.Join(rapid.SliceOfN(rapid.SampledFrom([]string{"a", "b", "*", "?", "[ab]", "[^a]", `\a`}), 1, 3).Draw(t, "parts"), "")
	})
	hosts := strings.Fields("a b c aa ab ba bb ac aaa aab aba abb baa bab abc cab aabb abab")
	rapid.Check(t, func(t *rapid.T) {
		limit := glob.Draw(t, "limit")
		for _, pattern := range rapid.SliceOfN(glob, 30, 30).Draw(t, "patterns") {
			if !(Person{Name: "ann", Role: Operator, Hosts: []string{limit}}).Can(Operator, pattern) {
				continue
			}
			for _, host := range hosts {
				inside, _ := path.Match(limit, host)
				if events.MatchPattern(pattern, events.Check{Host: host, Test: "ssh"}) && !inside {
					t.Fatalf("%s is allowed within %s, and matches %s", pattern, limit, host)
				}
			}
		}
	})
}

// The configuration decides what a claim is worth.
func TestRights(t *testing.T) {
	now := time.Now()
	const issuer = "https://id.example"
	cat := events.Catalog{
		Logins: events.Logins{Provider: &events.Provider{Issuer: issuer}, People: []events.Person{
			{Name: "all", Role: Viewer, Group: "staff"},
			{Name: "ann", Role: Editor, Login: "Ann@example.com"},
			{Name: "gone", Role: Editor, Group: "old"},
			{Name: "kim", Role: Viewer, Login: "kim@example.com"},
			{Name: "later", Role: "owner"},
			{Name: "ops", Role: Operator, Group: "ops"},
		}},
		Revocations: []events.Revocation{{Kind: events.CredentialOperator, Name: "gone", Before: now}},
	}
	for name, tc := range map[string]struct {
		claim
		want string // name and role; empty: refused
	}{
		"a person has the role of the file":     {claim{Name: "ann"}, "ann editor"},
		"without a file, nothing":               {claim{Name: "bob"}, ""},
		"an operator needs no file":             {claim{Name: "bob", Classic: true}, "bob operator"},
		"a file limits an operator":             {claim{Name: "kim", Classic: true}, "kim viewer"},
		"a file doesn't raise an operator":      {claim{Name: "ann", Classic: true}, "ann operator"},
		"an unknown role allows nothing":        {claim{Name: "later", Classic: true}, ""},
		"revoked":                               {claim{Name: "gone", Issued: now}, ""},
		"made after the revocation":             {claim{Name: "gone", Issued: now.Add(time.Second)}, "gone editor"},
		"an address, in any case":               {claim{Address: "ann@Example.com", Issuer: issuer}, "ann editor"},
		"the Kelvin sign is no k":               {claim{Address: "\u212aim@example.com", Issuer: issuer}, ""},
		"the own file counts before groups":     {claim{Address: "kim@example.com", Groups: []string{"ops", "staff"}, Issuer: issuer}, "kim viewer"},
		"of groups, the highest role":           {claim{Address: "bo.b@example.com", Groups: []string{"staff", "ops"}, Issuer: issuer}, "bo-b-at-example-com operator"},
		"a group's file is revoked":             {claim{Address: "bob@example.com", Groups: []string{"old"}, Issuer: issuer}, ""},
		"the name of a session gives no rights": {claim{Name: "ann", Address: "eve@example.com", Issuer: issuer}, ""},
		"an address that is trusted no more":    {claim{Address: "ann@example.com", Issuer: issuer, Trusted: "email"}, ""},
		"another provider":                      {claim{Address: "ann@example.com", Issuer: "https://old.example"}, ""},
	} {
		p, err := tc.person(cat)
		if got := strings.TrimSpace(p.Name + " " + string(p.Role)); got != tc.want || (err == nil) != (tc.want != "") {
			t.Errorf("%s: %q, %v; want %q", name, got, err, tc.want)
		}
	}
}

// A limit lets so many through at once, recovers with time, and needs little memory however many addresses there are.
func TestLimits(t *testing.T) {
	l, now := Limits{atOnce: 2, every: time.Second}, time.Now()
	got := []bool{l.Allow("a", now), l.Allow("a", now), l.Allow("a", now), l.Allow("b", now), l.Allow("a", now.Add(time.Second))}
	if !slices.Equal(got, []bool{true, true, false, true, true}) {
		t.Errorf("%v; want two at once for each key, and then one a second", got)
	}
	for i := range 2 * mostLimited {
		l.Allow(time.Duration(i).String(), now)
	}
	if len(l.all) > mostLimited+1 {
		t.Errorf("%d limits are kept", len(l.all))
	}
	if l.Allow("a", now.Add(time.Hour)); len(l.all) != 1 {
		t.Errorf("%d limits are kept after an hour", len(l.all))
	}
}
