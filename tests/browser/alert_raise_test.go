//go:build browser

package browser

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// On a phone, ann raises an alert, corrects a mistake without losing her text, and closes the alert.
func TestAlertOnAPhone(t *testing.T) {
	mails, err := inbox.New(inbox.Options{SMTPListen: "127.0.0.1:0", HTTPListen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	rig.Background(t, mails.Run)
	files := map[string]string{"alert.d/ops@example.com": "", "people.d/ann": "role: operator\n"}
	n := rig.NewNodes(t, 1, files, "DMONITOR_SMTP_URL=smtp://"+mails.SMTPAddr(), "DMONITOR_MAIL_FROM=dmonitor@example.com")[0]
	n.Start()
	rig.WaitClients(t, []*rig.Node{n})
	var link string
	rig.Until(t, "ann gets a link", func() bool { out, code := n.Run("login", "ann"); link = out; return code == 0 })
	b := newTab(t, 390, 844)
	h := b.mouseHand()
	b.open(strings.TrimSpace(link))
	b.tap(".login button")

	b.open("http://" + n.Addr + ":8080/outages")
	b.tap(`a[href$="alert"]`)
	h.write("[name=host]", "the shop")
	h.write("[name=title]", "No <b>orders</b>")
	b.tap("#raise .btn.main")
	b.says(".notice.bad", "the shop")
	b.forThumbs("raise")
	b.replacing(h).write("[name=host]", "shop")
	b.tap("#raise .btn.main")
	b.says(".done", "Notifying ops@example.com")
	b.says("h1", "No <b>orders</b>")

	h.use(`[id^="close-"] summary`)
	h.write(`[id^="close-"] [name=because]`, "fixed")
	b.picture("close-alert")
	b.tap(`[id^="close-"] button`)
	b.says("#truth", "This alert has ended")
	rig.Until(t, "the audit has both", func() bool {
		out, _ := n.Run("audit", "--kind", "alert")
		return strings.Contains(out, "raised the alert shop/") && strings.Contains(out, "No <b>orders</b>: fixed")
	})
}
