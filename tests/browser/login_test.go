//go:build browser

package browser

import (
	"crypto/x509"
	"encoding/pem"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// toolbox is a host name for all tools of a company. A page there over plain HTTP is not a secure context: browsers then
// send less about the origin of a form.
const toolbox = "tools.example.com"

// An operator logs in over plain HTTP, below a path of a web server in front, and acknowledges an outage there. The page
// stays live.
func TestLoginBelowPath(t *testing.T) {
	s := newStage(t, nil, "DMONITOR_HTTP_NAMES="+toolbox)
	s.awaitAllChecked()
	s.setAnswer("git.example.com.ssh", "FAIL connection refused")
	s.committed("git.example.com/ssh", true)
	first := below(t, s.url(0, ""))
	b := newTab(t, 1280, 900, chromedp.Flag("host-resolver-rules", "MAP "+toolbox+" 127.0.0.1"))
	b.open(first + "check/git.example.com/ssh")
	b.until("a stranger is asked to log in", `document.getElementById("token") !== null`)
	b.pasteToken()
	b.until("the check is shown", `location.href === "`+first+`check/git.example.com/ssh" && document.querySelector(".actions .btn.main") !== null`)
	b.until("the page is live", `document.getElementById("live").dataset.live === "on"`)
	eval[bool](b, `document.querySelector(".actions .btn.main").click(); true`)
	b.until("it is acknowledged", `document.querySelector(".done")?.innerText === "Acknowledged git.example.com/ssh. No more reminders for this outage."`)
	b.picture("acknowledged")
	b.wantNoErrors()
}

// All checks of a host fail at once. An operator opens the link in the mail, over TLS, and acknowledges all of them with one
// button. Then the operator undoes one of them.
func TestAcknowledgeHost(t *testing.T) {
	cert, secret := certificate(t)
	s := newStage(t, nil, "DMONITOR_HTTP_CERT="+cert, "DMONITOR_HTTP_KEY="+secret)
	s.awaitAllChecked()
	s.setAnswer("mail.example.com", "FAIL no route to host")
	for _, test := range tests["mail.example.com"] {
		s.committed("mail.example.com/"+test, true)
	}
	first := strings.Replace(s.url(0, "/"), "http:", "https:", 1)
	b := newTab(t, 1280, 900, chromedp.Flag("ignore-certificate-errors", true))
	b.open(first + "login?to=/check/mail.example.com/smtp")
	b.pasteToken()
	b.until("the check can be acknowledged", `document.querySelector(".actions .btn.main") !== null`)
	b.until("the page is live", `document.getElementById("live").dataset.live === "on"`)
	b.open(first)
	const all = `document.querySelector("#open .btn.main")`
	b.until("there is a button for all", all+`?.innerText === "Acknowledge all 3"`)
	eval[bool](b, all+`.click(); true`)
	b.until("they are acknowledged", `document.querySelector(".done")?.innerText === "Acknowledged 3 outages of mail.example.com. No more reminders for them." && document.querySelector("#open .acked") !== null`)
	b.picture("acknowledged-all")
	b.open(first + "check/mail.example.com/smtp")
	eval[bool](b, `document.querySelector("form[action$=unacknowledge] button").click(); true`)
	b.until("one is no longer", `document.querySelector(".done")?.innerText.endsWith(" is no longer acknowledged. Reminders start again.")`)
	b.open(first)
	b.until("the card asks for somebody again", all+`?.innerText === "Acknowledge"`)
	b.wantNoErrors()
}

// operator returns an operator's token.
func operator(t *testing.T) string {
	t.Helper()
	ring, err := key.Parse(rig.KeyFile, []byte(rig.Key()))
	if err != nil {
		t.Fatal(err)
	}
	token, err := ring.Token("ann", time.Now(), time.Now().Add(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	return token
}

// certificate writes the files of a certificate: the standard library's test certificate.
func certificate(t *testing.T) (chain, secret string) {
	t.Helper()
	srv := httptest.NewTLSServer(http.NotFoundHandler())
	defer srv.Close()
	pair := srv.TLS.Certificates[0]
	der, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	chain, secret = filepath.Join(dir, "fullchain.pem"), filepath.Join(dir, "privkey.pem")
	for path, block := range map[string]*pem.Block{chain: {Type: "CERTIFICATE", Bytes: pair.Certificate[0]}, secret: {Type: "PRIVATE KEY", Bytes: der}} {
		if err := os.WriteFile(path, pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return chain, secret
}

// below serves a page below a path, as a web server in front does, and returns the address.
func below(t *testing.T, page string) string {
	t.Helper()
	to, err := url.Parse(page)
	if err != nil {
		t.Fatal(err)
	}
	front := http.NewServeMux()
	front.Handle("/monitor/", http.StripPrefix("/monitor", &httputil.ReverseProxy{FlushInterval: -1, Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(to)
		r.SetXForwarded()
		r.Out.Host = r.In.Host
	}}))
	srv := httptest.NewServer(front)
	t.Cleanup(srv.Close)
	return strings.Replace(srv.URL, "127.0.0.1", toolbox, 1) + "/monitor/"
}

// pasteToken fills in the open login form as the operator ann, and sends it.
func (b *tab) pasteToken() {
	b.t.Helper()
	b.paste(operator(b.t))
}

// openAsOperator logs ann in at a node, and opens an address there.
func (b *tab) openAsOperator(address string) {
	b.t.Helper()
	form, err := url.Parse(address)
	if err != nil {
		b.t.Fatal(err)
	}
	form.Path = "/login"
	b.open(form.String())
	b.pasteToken()
	b.until("ann has logged in", `document.getElementById("account") !== null`)
	b.open(address)
}

// paste fills in the open login form, and sends it.
func (b *tab) paste(token string) {
	b.t.Helper()
	eval[bool](b, `{ const field = document.getElementById("token"); field.value = "`+token+`"; field.form.requestSubmit(); true }`)
}
