//go:build browser

package browser

import (
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zitadel/oidc/v3/example/server/exampleop"
	"github.com/zitadel/oidc/v3/example/server/storage"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// accounts are the users of the identity provider, by name.
type accounts map[string]*storage.User

func (a accounts) GetUserByID(id string) *storage.User         { return a[id] }
func (a accounts) GetUserByUsername(name string) *storage.User { return a[name] }
func (a accounts) ExampleClientID() string                     { return "none" }

// identityProvider starts ZITADEL's implementation of an OpenID provider. Its name is localhost, so it is another site than the nodes.
func identityProvider(t *testing.T, secret, returnTo string) (issuer string, stop func()) {
	users := accounts{}
	for name, verified := range map[string]bool{"ann": true, "bob": false, "eve": true} {
		users[name] = &storage.User{ID: name, Username: name, Password: "password of " + name, Email: name + "@example.com", EmailVerified: verified}
	}
	srv := httptest.NewUnstartedServer(nil)
	issuer = "http://" + strings.Replace(srv.Listener.Addr().String(), "127.0.0.1", "localhost", 1) + "/"
	clients := map[string]*storage.Client{"dmonitor": storage.WebClient("dmonitor", secret, returnTo)}
	srv.Config.Handler = exampleop.SetupServer(issuer, storage.NewStorageWithClients(users, clients), slog.New(slog.DiscardHandler), false)
	srv.Start()
	t.Cleanup(srv.Close)
	return issuer, srv.Close
}

// People log in at a real identity provider. Only a verified address with a file gets in. When the provider is down, a link still works.
func TestSingleSignOn(t *testing.T) {
	const secret = "a secret/with+signs"
	n := rig.NewNodes(t, 1, map[string]string{
		"people.d/ann": "role: operator\nlogin: ann@example.com\n", "people.d/bob": "role: operator\nlogin: bob@example.com\n",
	}, "DMONITOR_HTTP_NAMES=monitor.example.com")[0]
	first := "http://" + n.Addr + ":8080/"
	issuer, stop := identityProvider(t, secret, first+"sso")
	settings := fmt.Sprintf("issuer: %s\nclient_id: dmonitor\nclient_secret: %s\nname: Example ID\n", issuer, secret)
	if err := os.WriteFile(filepath.Join(n.Etc(), "login.yaml"), []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	n.Start()
	rig.WaitClients(t, []*rig.Node{n})
	b := newTab(t, 1280, 800)
	rig.Until(t, "the page offers single sign-on", func() bool { b.open(first + "nodes"); return b.text("#sso") == "Log in with Example ID" })
	b.picture("form")
	click := func(selector string) {
		eval[bool](b, fmt.Sprintf("document.querySelector(%q).click(); true", selector))
	}
	refused := func(why string) {
		b.until(why, fmt.Sprintf(`document.querySelector("[role=alert]")?.innerText.includes(%q) === true`, why))
	}
	signOn := func(name string) {
		click("#sso")
		b.until("the provider asks for a password", `document.getElementById("password") !== null`)
		eval[bool](b, fmt.Sprintf(`username.value = %[1]q; password.value = "password of " + %[1]q; document.forms[0].requestSubmit(); true`, name))
	}
	signOn("bob")
	refused("hasn't verified the address bob@example.com")
	signOn("eve")
	refused("No file in people.d has `login: eve@example.com`")
	signOn("ann")
	b.until("ann is on the page that she wanted", `location.href === "`+first+`nodes" && document.querySelector("#account")?.innerText.trim() === "ann"`)
	click(`form[action$="logout"] button`)
	b.until("she is logged out", `document.getElementById("sso") !== null`)

	stop()
	rig.Until(t, "the page says that the provider is down", func() bool { return strings.Contains(pageText(t, first+"sso"), "Log in with a token, or with a link") })
	b.open(first + "sso")
	b.picture("provider-down")
	link, _ := n.Run("login", "bob")
	b.open(strings.TrimSpace(link))
	b.picture("link")
	click(".login button")
	b.until("bob is in", `document.querySelector("#account")?.innerText.trim() === "bob"`)
	b.wantNoErrors()

	audit, _ := n.Run("audit")
	if !strings.Contains(audit, "logged in: by single sign-on as ann@example.com") || !strings.Contains(audit, "logged in: with a link") {
		t.Errorf("the audit:\n%s", audit)
	}
	stored, err := os.ReadFile(filepath.Join(n.Data(), "catalog.json"))
	if err != nil || !strings.Contains(string(stored), issuer) || strings.Contains(string(stored)+n.Log()+audit, secret) {
		t.Errorf("the client secret is published or logged in clear text, or the configuration isn't stored (%v)", err)
	}
}

// pageText returns a page without following redirects.
func pageText(t *testing.T, address string) string {
	t.Helper()
	req, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	res, err := http.DefaultTransport.RoundTrip(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	body, _ := io.ReadAll(res.Body)
	return string(body)
}
