package access

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const clientSecret = "open-sesame-7c1f"

var b64 = base64.RawURLEncoding.EncodeToString

type object = map[string]any

func claimsOf(o object) (c claims) {
	_ = json.Unmarshal(must(json.Marshal(o)), &c)
	return c
}

// sign returns an ID token. Without a key it has the algorithm none.
func sign(k *ecdsa.PrivateKey, claims object) string {
	body := b64(must(json.Marshal(claims)))
	if k == nil {
		return b64([]byte(`{"alg":"none"}`)) + "." + body + "."
	}
	text := b64([]byte(`{"alg":"ES256","kid":"k"}`)) + "." + body
	sum := sha256.Sum256([]byte(text))
	r, s, _ := ecdsa.Sign(rand.Reader, k, sum[:])
	return text + "." + b64(append(r.FillBytes(make([]byte, 32)), s.FillBytes(make([]byte, 32))...))
}

// provider is an identity provider that answers what a test wants. tests/browser has a real one.
type provider struct {
	*httptest.Server
	key       *ecdsa.PrivateKey
	challenge string
	token     string // empty: it fails, and repeats the request
	info      object
	inForm    bool   // it takes the client secret only there
	broken    string // a path that fails
}

func newProvider(t *testing.T) *provider {
	p, mux := &provider{key: must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))}, http.NewServeMux()
	serve := func(path string, reply func() object) {
		mux.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_, secret, _ := r.BasicAuth()
			if p.inForm {
				secret = r.PostFormValue("client_secret")
			}
			switch {
			case path == p.broken:
				http.Error(w, "try later", http.StatusServiceUnavailable)
				return
			case path == "/token" && secret == "":
				http.Error(w, `{"error":"invalid_client"}`, http.StatusUnauthorized)
				return
			}
			if sum := sha256.Sum256([]byte(r.FormValue("code_verifier"))); path == "/token" && (p.token == "" || secret != clientSecret || b64(sum[:]) != p.challenge) {
				http.Error(w, "can't do that for "+secret, http.StatusInternalServerError)
				return
			}
			_ = json.NewEncoder(w).Encode(reply())
		})
	}
	serve("/.well-known/openid-configuration", func() object {
		return object{
			"issuer": p.URL, "authorization_endpoint": p.URL + "/auth", "token_endpoint": p.URL + "/token", "jwks_uri": p.URL + "/keys",
			"userinfo_endpoint": p.URL + "/info", "id_token_signing_alg_values_supported": []string{"ES256", "HS256", "none"},
		}
	})
	point := must(p.key.PublicKey.Bytes())
	serve("/keys", func() object {
		return object{"keys": []object{{"kty": "EC", "crv": "P-256", "kid": "k", "x": b64(point[1:33]), "y": b64(point[33:])}}}
	})
	serve("/token", func() object { return object{"access_token": "a", "token_type": "Bearer", "id_token": p.token} })
	serve("/info", func() object { return p.info })
	p.Server = memnet.Server(t, mux)
	t.Cleanup(p.Close)
	return p
}

func signOnNodes(t *testing.T) (*provider, *node, *node) {
	b, ring, p := faketime.Member(t).Bus(0), bustest.NewRing(t), newProvider(t)
	err := b.PutContribution(t.Context(), events.Contribution{
		Node: "n0", Time: time.Now(),
		Secrets: []events.Secret{ // A part of the client secret is by name.
			{Name: events.ProviderSecret, Sealed: must(ring.Seal([]byte(clientSecret[:4]+"{{secret.sso}}"), events.SecretContext(events.ProviderSecret)))},
			{Name: "sso", Sealed: must(ring.Seal([]byte(clientSecret[4:]), events.SecretContext("sso")))},
		},
		Cluster: &events.Cluster{URL: "https://monitor.example.com/dm"},
		Logins: events.Logins{
			Provider: &events.Provider{Issuer: p.URL, ClientID: "dmonitor", HasSecret: true},
			People:   []events.Person{{Name: "ann", Role: Editor, Login: "ann@example.com"}, {Name: "ops", Role: Operator, Group: "ops"}},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	one, two := start(t, b, ring, ""), start(t, b, ring, "")
	two.failures.atOnce = 100
	return p, one, two
}

// begin returns the request with which the browser comes back, and the claims of a good ID token.
func (p *provider) begin(n *node) (*http.Request, object) {
	w := httptest.NewRecorder()
	q := must(url.Parse(must(n.BeginSignOn(w, request("/sso"), "http://localhost/sso", "/nodes")))).Query()
	p.challenge, p.info = q.Get("code_challenge"), object{"sub": "1"}
	return request("/sso?code=c&state="+q.Get("state"), cookieOf(w, attemptCookie+"-"+q.Get("state")[:8])), p.claims(q)
}

func (p *provider) claims(q url.Values) object {
	return object{
		"iss": p.URL, "aud": "dmonitor", "sub": "1", "exp": time.Now().Add(time.Hour).Unix(), "nonce": q.Get("nonce"),
		"email": "ann@example.com", "email_verified": true,
	}
}

// Only a token that the provider has signed for this very login counts, and only for a verified address with a file. A login can
// begin on one node and end on another.
func TestSignOn(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		p, one, two := signOnNodes(t)
		foreign := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
		withSecret := func(c object) string {
			text, mac := b64([]byte(`{"alg":"HS256"}`))+"."+b64(must(json.Marshal(c))), hmac.New(sha256.New, []byte(clientSecret))
			mac.Write([]byte(text))
			return text + "." + b64(mac.Sum(nil))
		}
		for name, tc := range map[string]struct {
			claims, info object
			sign         func(object) string
			want         string // the person, or a part of the refusal
		}{
			"good":                  {want: "ann editor"},
			"by a group":            {claims: object{"email": "bob@example.com", "groups": []string{"x", "ops"}}, want: "bob-at-example-com operator"},
			"from the user info":    {claims: object{"email": nil}, info: object{"email": "bob@example.com", "email_verified": "true", "groups": "ops"}, want: "bob-at-example-com operator"},
			"expired":               {claims: object{"exp": time.Now().Add(-time.Minute).Unix()}, want: "expired"},
			"of another issuer":     {claims: object{"iss": "https://other.example"}, want: "different provider"},
			"for another client":    {claims: object{"aud": "other"}, want: "audience"},
			"held by another one":   {claims: object{"aud": []string{"other", "dmonitor"}, "azp": "other"}, want: "another login"},
			"for others, too":       {claims: object{"aud": []string{"other", "dmonitor"}}, want: "audience has other clients"},
			"held by dmonitor":      {claims: object{"aud": []string{"other", "dmonitor"}, "azp": "dmonitor"}, want: "ann editor"},
			"for another login":     {claims: object{"nonce": "old"}, want: "another login"},
			"signed by another key": {sign: func(c object) string { return sign(foreign, c) }, want: "failed to verify"},
			"unsigned":              {sign: func(c object) string { return sign(nil, c) }, want: "token is refused"},
			"signed by the secret":  {sign: withSecret, want: "choose a signing key"},
			"not verified":          {claims: object{"email_verified": false}, want: "hasn't verified"},
			"nothing on that":       {claims: object{"email_verified": nil}, want: "hasn't verified"},
			"another one verified":  {claims: object{"email_verified": nil}, info: object{"email": "eve@example.com", "email_verified": true}, want: "hasn't verified"},
			"info on somebody else": {claims: object{"email": nil}, info: object{"sub": "2", "email": "ann@example.com", "email_verified": true}, want: "another person"},
			"no address":            {claims: object{"email": nil, "groups": "ops"}, want: "didn't send"},
			"no file":               {claims: object{"email": "eve@example.com", "groups": []string{"x"}}, want: "No file in people.d"},
		} {
			back, claims := p.begin(one)
			maps.Copy(claims, tc.claims)
			maps.Copy(p.info, tc.info)
			if p.token = sign(p.key, claims); tc.sign != nil {
				p.token = tc.sign(claims)
			}
			w := httptest.NewRecorder()
			to, err := two.EndSignOn(w, back)
			got, session := fmt.Sprint(err), cookieOf(w, SessionCookie)
			if err == nil {
				who := must(one.Person(request("/", session)))
				if got = who.Name + " " + string(who.Role); time.Until(session.Expires).Round(time.Hour) != ProviderLife || to != "/nodes" {
					t.Errorf("%s: the session ends at %v, and begins at %s", name, session.Expires, to)
				}
			}
			if !strings.Contains(got, tc.want) || (session == nil) != (err != nil) {
				t.Errorf("%s: %s, want %s", name, got, tc.want)
			}
		}
		mine, claims := p.begin(one)
		p.token = sign(p.key, claims)
		for name, r := range map[string]*http.Request{"another browser": request(mine.URL.String()), "another state": request("/sso?code=c&state=x", mine.Cookies()...)} {
			if _, err := two.EndSignOn(httptest.NewRecorder(), r); status(err) != http.StatusUnauthorized {
				t.Errorf("%s: %v", name, err)
			}
		}
	})
}

// The provider sends the browser back to the address in cluster.yaml, although the proxy has removed its path.
func TestPageFromClusterFile(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		_, one, _ := signOnNodes(t)
		r := request("/sso")
		r.Host = "monitor.example.com"
		if one.Provider(r) == "" || one.Page(r, "") != "https://monitor.example.com/dm" {
			t.Errorf("the page is %s", one.Page(r, ""))
		}
	})
}

// A provider that fails is counted and logged, without the client secret. Tokens go on working.
func TestProviderFails(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		p, one, two := signOnNodes(t)
		back, _ := p.begin(one)
		_, err := one.EndSignOn(httptest.NewRecorder(), back)
		if status(err) != http.StatusBadGateway || one.log.Count("answered 500") != 1 || strings.Contains(err.Error()+one.log.String(), clientSecret) {
			t.Errorf("it refuses the code: %v\n%s", err, one.log.String())
		}
		p.Close()
		_, err = two.BeginSignOn(httptest.NewRecorder(), request("/sso"), "http://localhost/sso", "/")
		if status(err) != http.StatusBadGateway || count(one.metrics.provider)+count(two.metrics.provider) != 2 {
			t.Errorf("it is down: %v", err)
		}
		if two.role(two.logIn(tokenOf(two.o.Key(), "ann"))) != Editor {
			t.Error("a token doesn't work")
		}
	})
}

// The provider sends the browser back to the name under which it has opened the page.
func TestPage(t *testing.T) {
	g := &Guard{o: Options{Page: "https://tools.example.com/monitor"}}
	for _, tc := range [][3]string{
		{"http://tools.example.com/sso", "./", "https://tools.example.com/monitor"},
		{"https://fra.example.com:8080/sso", "./", "https://fra.example.com:8080"},
		{"http://localhost:8080/sso", "/below/", "http://localhost:8080/below"},
	} {
		if got := g.Page(request(tc[0]), tc[1]); got != tc[2] {
			t.Errorf("%s: %s, want %s", tc[0], got, tc[2])
		}
	}
}

// Whatever a provider says, an address counts as verified only if it says so, and the name is one that orders can have.
func FuzzIdentity(f *testing.F) {
	f.Add(`{"email":"Ann.B@example.com","email_verified":true,"groups":["ops"]}`)
	f.Add(`{"email":"` + strings.Repeat("a.", 90) + `","email_verified":"false","groups":7}`)
	f.Fuzz(func(t *testing.T, text string) {
		var c claims
		_ = json.Unmarshal([]byte(text), &c)
		id := identityIn(c, events.Provider{})
		if id.verified && !strings.Contains(strings.ToLower(text), "true") && !strings.Contains(text, `\u`) {
			t.Errorf("%s is verified", text)
		}
		if name := nameFor(id.address); name != "" && events.ValidateCredential(events.CredentialOperator, name) != nil {
			t.Errorf("%q is no name", name)
		}
	})
}
