package access

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// vendor has the claims that a provider's documents describe, by the scope that brings them.
type vendor struct {
	token, info map[string]object
	offers      string
	group       string // that of Bob's file; empty: he has a file of his own
	line        string // what the refusal must name; empty: he gets in at once
}

// refusal returns what Bob reads if login.yaml has a further line.
func (v vendor) refusal(t *testing.T, line string) string {
	s, problems := confdir.Read(fstest.MapFS{confdir.LoginFile: {Data: []byte("issuer: https://id.example\nclient_id: d\n" + line)}}, confdir.Defaults{})
	if s.Logins.Provider == nil {
		t.Fatalf("%s: %v", line, problems)
	}
	l := events.Logins{Provider: s.Logins.Provider, People: []events.Person{{Name: "bob", Group: v.group}}}
	if v.group == "" {
		l.People[0].Login = "bob@example.com"
	}
	read := func(byScope map[string]object) identity {
		all := object{}
		for _, scope := range scopesOf(*l.Provider) {
			maps.Copy(all, byScope[scope])
		}
		return identityIn(claimsOf(all), *l.Provider)
	}
	id := read(v.token)
	if !id.isEnough(l) {
		id = id.with(read(v.info))
	}
	return id.refusal(l, strings.Fields(v.offers))
}

// Each provider works as it is, or with the one line that the refusal names.
func TestVendors(t *testing.T) {
	type scopes = map[string]object
	const bob = "bob@example.com"
	verified, ops := object{"email": bob, "email_verified": true}, object{"groups": []string{"ops"}}
	unverified := object{"email": bob, "email_verified": false}
	for name, v := range map[string]vendor{
		"Entra ID":                  {token: scopes{"email": {"email": bob}}, line: "trust_claim: email"},
		"Entra ID with xms_edov":    {token: scopes{"email": {"email": bob, "xms_edov": true}}},
		"Entra ID, foreign domain":  {token: scopes{"email": {"email": bob, "xms_edov": false}}, line: "trust_claim: email"},
		"Entra ID, no mailbox":      {token: scopes{"profile": {"preferred_username": bob}}, line: "trust_claim: preferred_username"},
		"Entra ID, roles":           {token: scopes{"email": verified, "openid": {"roles": []string{"ops"}}}, group: "ops", line: "groups_claim: roles"},
		"Keycloak":                  {token: scopes{"email": unverified}, line: "trust_claim: email"},
		"Keycloak, roles by scope":  {token: scopes{"email": verified, "microprofile-jwt": ops}, offers: "profile microprofile-jwt", group: "ops", line: "scopes: microprofile-jwt"},
		"Keycloak, a client's role": {token: scopes{"email": verified, "openid": {"resource_access": object{"d.m": object{"roles": []string{"ops"}}}}}, group: "ops", line: "groups_claim: resource_access.d.m.roles"},
		"Authentik":                 {token: scopes{"email": unverified, "profile": ops}, offers: "email profile", group: "ops", line: "trust_claim: email"},
		"Authentik before 2025.10":  {token: scopes{"email": verified, "profile": ops}, offers: "email profile", group: "ops", line: "scopes: profile"},
		"Authelia":                  {info: scopes{"email": verified, "groups": ops}, offers: "profile groups", group: "ops", line: "scopes: groups"},
		"Dex":                       {token: scopes{"email": verified, "groups": ops}, offers: "profile groups", group: "ops", line: "scopes: groups"},
		"Google":                    {token: scopes{"email": verified}},
		"Google, a Workspace":       {token: scopes{"email": verified, "openid": {"hd": "example.com"}}, group: "example.com", line: "groups_claim: hd"},
		"a name with dots":          {token: scopes{"email": verified, "openid": {"https://a.example/g": []string{"ops"}}}, group: "ops", line: "groups_claim: https://a.example/g"},
	} {
		got := v.refusal(t, "")
		if (got == "") != (v.line == "") || got != "" && !strings.Contains(got, "`"+v.line+"`") {
			t.Errorf("%s: %q, want the line %q", name, got, v.line)
		}
		if got := v.refusal(t, v.line); got != "" {
			t.Errorf("%s with %q: %s", name, v.line, got)
		}
	}
	for want, tc := range map[string]struct {
		claims object
		line   string
	}{
		`exactly: \["/ops" "b"\]\.$`:                {claims: object{"groups": []string{"b", "/ops"}, "name": "ops"}},
		"too many groups":                           {claims: object{"_claim_names": object{"groups": "src1"}}},
		"no groups in the claim realm_access.roles": {line: "groups_claim: realm_access.roles"},
		"address in the claim name":                 {claims: object{"name": "ann", "groups": "ops"}, line: "trust_claim: name"},
	} {
		if got := (vendor{token: scopes{"email": verified, "openid": tc.claims}, group: "ops"}).refusal(t, tc.line); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("%q, want %s", got, want)
		}
	}
}

// A client may be registered for either way to send its secret.
func TestSecretInTheForm(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		p, one, _ := signOnNodes(t)
		back, claims := p.begin(one)
		p.token, p.inForm = sign(p.key, claims), true
		if _, err := one.EndSignOn(httptest.NewRecorder(), back); err != nil {
			t.Error(err, one.log.String())
		}
	})
}

// Whichever part of the provider fails, that is counted as its failure, and not as a person's. A part that isn't needed may fail.
func TestPartOfProviderFails(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		p, one, _ := signOnNodes(t)
		for _, tc := range []struct {
			broken, address, query string
			want                   int
		}{
			{broken: "/info", want: http.StatusOK},
			{broken: "/info", address: "bob@example.com", want: http.StatusBadGateway},
			{broken: "/keys", want: http.StatusBadGateway},
			{query: "&error=temporarily_unavailable", want: http.StatusBadGateway},
		} {
			back, claims := p.begin(one)
			claims["email"], back.URL.RawQuery = cmp.Or(tc.address, "ann@example.com"), back.URL.RawQuery+tc.query
			p.token, p.broken = sign(p.key, claims), tc.broken
			if _, err := one.EndSignOn(httptest.NewRecorder(), back); status(err) != tc.want {
				t.Errorf("%+v: %v", tc, err)
			}
		}
		if its, theirs := count(one.metrics.provider), count(one.metrics.failed.WithLabelValues("sso")); its != 3 || theirs != 0 {
			t.Errorf("%v failures of the provider, and %v of people", its, theirs)
		}
	})
}

// Each tab can finish the login that it began, and the cookies of abandoned ones don't pile up.
func TestLoginInManyTabs(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		p, one, _ := signOnNodes(t)
		jar, page := must(cookiejar.New(nil)), must(url.Parse("http://localhost/sso"))
		var tabs []url.Values
		for i := range 40 {
			w := httptest.NewRecorder()
			tabs = append(tabs, must(url.Parse(must(one.BeginSignOn(w, request("/sso", jar.Cookies(page)...), page.String(), fmt.Sprint("/", i))))).Query())
			jar.SetCookies(page, w.Result().Cookies())
		}
		if size := len(request("/", jar.Cookies(page)...).Header.Get("Cookie")); size > 6000 {
			t.Errorf("the browser sends %d bytes of cookies", size)
		}
		for _, tab := range []struct {
			number int
			want   string
		}{{35, "/35"}, {39, "/39"}, {37, "/37"}, {37, ""}} { // The last one has pressed Back.
			q, w := tabs[tab.number], httptest.NewRecorder()
			p.challenge, p.token = q.Get("code_challenge"), sign(p.key, p.claims(q))
			if to, err := one.EndSignOn(w, request("/sso?code=c&state="+q.Get("state"), jar.Cookies(page)...)); err != nil || to != tab.want {
				t.Errorf("tab %d: %q, %v", tab.number, to, err)
			}
			jar.SetCookies(page, w.Result().Cookies())
		}
	})
}

func TestEachAddressHasItsOwnName(t *testing.T) {
	long := strings.Repeat("a", 70)
	var names []string
	for _, address := range []string{
		"ann.lee@example.com", "ann-lee@example.com", "ann_lee@example.com", "ann+lee@example.com", "ann.lee@example-com", "ann.leeü@example.com",
		"a.at.b@c.at", "a@b.at.c.at", long + "@a.com", long + "@b.com",
	} {
		name := nameFor(address)
		if slices.Contains(names, name) || events.ValidateCredential(events.CredentialOperator, name) != nil {
			t.Errorf("%s is called %s", address, name)
		}
		names = append(names, name)
	}
	if names[0] != "ann-lee-at-example-com" || nameFor("Ann-Lee@example.com") != names[1] {
		t.Errorf("the names are %q", names)
	}
}

// On each host, a person has the highest role that one of her groups has there.
func TestRightsOfGroupsAddUp(t *testing.T) {
	cat := events.Catalog{
		Logins: events.Logins{Provider: &events.Provider{}, People: []events.Person{
			{Name: "all", Role: Viewer, Group: "all"},
			{Name: "boss", Role: Admin, Group: "boss"},
			{Name: "db", Role: Operator, Group: "db", Hosts: []string{"db"}},
			{Name: "gone", Role: Editor, Group: "gone"},
			{Name: "later", Role: "owner", Group: "later"},
			{Name: "mail", Role: Editor, Group: "mail", Hosts: []string{"mail"}},
			{Name: "ops", Role: Operator, Group: "ops"},
			{Name: "web", Role: Editor, Group: "web", Hosts: []string{"web"}},
		}},
		Hosts:       map[string]events.HostFile{"db": {Host: "db", Parents: []string{"web"}}},
		Revocations: []events.Revocation{{Kind: events.CredentialOperator, Name: "gone", Before: time.Now()}},
	}
	for groups, want := range map[string]string{
		"ops web":       "silence db mail web; edit web",
		"all db web":    "silence db web; edit web",
		"mail web":      "silence mail; edit mail web", // db is behind web
		"boss web":      "silence db mail web; edit db mail web",
		"db gone later": "silence db; edit",
	} {
		p := must(claim{Address: "bob@example.com", Groups: strings.Fields(groups)}.person(cat))
		silence, edit := "silence", "; edit"
		for _, host := range []string{"db", "mail", "web"} {
			if p.MaySilence(host, "") == nil {
				silence += " " + host
			}
			if p.Can(Editor, host) {
				edit += " " + host
			}
		}
		if silence+edit != want || (len(p.Hosts) == 0) != p.Can(p.Role, Everything) {
			t.Errorf("%s: %s with the hosts %q, want %s", groups, silence+edit, p.Hosts, want)
		}
	}
}
