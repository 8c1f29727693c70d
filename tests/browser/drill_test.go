//go:build browser

package browser

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// On a phone, ann starts a drill, and acknowledges it by the button in the mail to her second step. Bob acknowledges his on his page.
func TestDrillOnAPhone(t *testing.T) {
	mails, err := inbox.New(inbox.Options{SMTPListen: "127.0.0.1:0", HTTPListen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	rig.Background(t, mails.Run)
	n := rig.NewNodes(t, 1, map[string]string{
		"people.d/ann": "role: viewer\nnotify: [ann@example.com, team@example.com, ann.at.home@example.org after 2s, ann.last@example.org after 10m]\n",
		"people.d/bob": "role: viewer\nnotify: [bob@example.com, team@example.com]\n",
	}, "DMONITOR_SMTP_URL=smtp://"+mails.SMTPAddr(), "DMONITOR_MAIL_FROM=dmonitor@example.com")[0]
	page := "http://" + n.Addr + ":8080"
	n.Set("DMONITOR_HTTP_URL", page)
	n.Start()
	waitForFiles(t, n)
	b := newTab(t, 390, 844)
	says := func(selector, text string) {
		t.Helper()
		b.until(selector+" says "+text, fmt.Sprintf(`document.querySelector(%q)?.innerText.includes(%q) === true`, selector, text))
	}
	openPageOf := func(name string) {
		var link string
		rig.Until(t, name+" gets a link", func() bool { out, code := n.Run("login", name); link = out; return code == 0 })
		b.open(strings.TrimSpace(link))
		b.tap(".login button")
		b.open(page + "/me")
	}

	openPageOf("ann")
	says("#advice", "No answer of yours to a drill or an outage is recorded.")
	b.forThumbs("before")
	b.tap("#drill-start")
	says(`[data-drilled="team@example.com"]`, "shared")
	says(`[data-drilled="ann.at.home@example.org"]`, "Sent by") // The page follows by itself.
	b.forThumbs("running")

	all := mails.Mails()
	if len(all) != 2 {
		t.Fatalf("%d mails, want one for each step that is due", len(all))
	}
	t.Logf("%s\n\n%s", all[1].Subject, all[1].Parts[0].Text)
	reader := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = io.WriteString(w, all[1].Parts[1].Text)
	}))
	defer reader.Close()
	b.do("open the mail", chromedp.Navigate(reader.URL))
	b.forThumbs("mail")
	b.tap(`a[href*="/ack/"]`)
	says("h1", "This is a drill") // A mail scanner that opens the link acknowledges nothing.
	b.forThumbs("link")
	b.tap("button.main")
	says("h1", "The drill is acknowledged")
	b.forThumbs("acknowledged")
	b.open(page + "/me")
	says("#answered", "by ann.at.home@example.org, with the link")
	says(`[data-drilled="ann.last@example.org"]`, "Not tried")
	b.forThumbs("after")

	openPageOf("bob")
	b.tap("#drill-start")
	says(`[data-drilled="bob@example.com"]`, "Sent by")
	b.tap("#drill-ack")
	says("#answered", "after bob@example.com")
	b.wantNoErrors()
}

// waitForFiles waits until a node that has just started uses its people's files. A link to log in can be made before that, but not be used.
func waitForFiles(t *testing.T, n *rig.Node) {
	t.Helper()
	rig.WaitClients(t, []*rig.Node{n})
	withPeople := regexp.MustCompile(`"people":[1-9].*using the merged configuration`)
	rig.Until(t, "the node uses its files", func() bool { return withPeople.MatchString(n.Log()) })
}
