//go:build browser

package browser

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	customerAnn = "ann" + rig.Customers
	phoneWidth  = 390
	formPage    = "updates/"
)

// On a phone without scripts, a customer subscribes, confirms, gets an update and unsubscribes. Opening a link changes nothing.
func TestSubscribeWithoutScripts(t *testing.T) {
	for _, c := range []struct{ language, asked, confirm, confirmed, incident, leave, left string }{
		{"en", "Check your inbox", "Confirm subscription", "You are subscribed", "Orders fail", "stop the emails", "You are unsubscribed"},
		{"de", "in Ihr Postfach", "Abonnement bestätigen", "Sie sind angemeldet", "Bestellungen schlagen fehl", "keine E-Mails", "Sie sind abgemeldet"},
	} {
		t.Run(c.language, func(t *testing.T) {
			s, n := shopWithForm(t, c.language)
			b := newTab(t, phoneWidth, 800)
			b.withoutScripts()
			b.visit(s.PageURL(n) + formPage)
			b.do("type the address", chromedp.SendKeys("[name=email]", customerAnn))
			b.fitsPhone("1-form")
			b.clickFor(".signup button", c.asked, "2-asked")

			b.readMail(s.AwaitMail(customerAnn, c.confirm), "3-mail-confirmation")
			b.clickFor(`a[href*="/confirm?"]`, c.confirm, "4-confirm")
			s.AwaitList(n, subscriber.Tally{Unconfirmed: 1})
			b.clickFor(".signup button", c.confirmed, "5-confirmed")

			n.Run("incident", "open", "shop", c.incident, "--component", "Web shop")
			b.readMail(s.AwaitMail(customerAnn, c.incident), "6-mail-update")
			b.clickFor(`a[href*="/unsubscribe?"]`, c.leave, "7-unsubscribe")
			s.AwaitList(n, subscriber.Tally{Subscribed: 1})
			b.clickFor(".signup button", c.left, "8-unsubscribed")
			s.AwaitList(n, subscriber.Tally{})
			b.wantNoErrors()
		})
	}
}

// Another server has the exported page. Its form reaches the nodes.
func TestSubscribeOnAnExport(t *testing.T) {
	s, n := shopWithForm(t, "en")
	export := t.TempDir()
	if out, code := n.Run("status-page", "shop", "--out", export); code != 0 {
		t.Fatal(out)
	}
	other := httptest.NewServer(http.FileServer(http.Dir(export)))
	defer other.Close()
	b := newTab(t, phoneWidth, 800)
	b.withoutScripts()
	b.visit(other.URL + "/" + formPage)
	b.do("type the address", chromedp.SendKeys("[name=email]", customerAnn))
	b.fitsPhone("1-form")
	b.clickFor(".signup button", "Check your inbox", "2-asked")
	s.AwaitMail(customerAnn, "Confirm subscription")
	b.wantNoErrors()
}

// The page is renewed while a customer types her address. She just types on.
func TestSubscribeDuringARefresh(t *testing.T) {
	s, n := shopWithForm(t, "en")
	b := newTab(t, phoneWidth, 800)
	b.visit(s.PageURL(n) + formPage)
	b.do("type one half", chromedp.SendKeys("[name=email]", customerAnn[:8]))
	eval[bool](b, `document.querySelector("main").old = true`)
	before := s.Shows(n, formPage)
	n.Run("incident", "open", "shop", "Orders fail", "--component", "Web shop")
	rig.Until(t, "the node has a newer page", func() bool { return s.Shows(n, formPage) != before })
	eval[bool](b, `document.dispatchEvent(new Event("visibilitychange"))`) // spares the minute until the next refresh
	b.until("the page is renewed", `!document.querySelector("main").old`)
	b.fitsPhone("1-refreshed")
	b.do("type the other half", chromedp.KeyEvent(customerAnn[8:]))
	if typed := eval[string](b, `document.querySelector("[name=email]").value`); typed != customerAnn {
		t.Fatalf("the field has %q", typed)
	}
	b.clickFor(".signup button", "Check your inbox", "2-asked")
	s.AwaitMail(customerAnn, "Confirm subscription")
	b.wantNoErrors()
}

func shopWithForm(t *testing.T, language string) (*rig.Shop, *rig.Node) {
	t.Helper()
	s := rig.SetShop(t, "../..", 1, nil, "DMONITOR_AGREE=1")
	s.OfferMail(s.Post.URL(0), "language: "+language)
	n := s.Nodes[0]
	n.Start()
	s.Shows(n, "api/v2/summary.json", `"operational"`)
	s.Shows(n, formPage, `name="email"`)
	return s, n
}

// clickFor clicks, waits for a page with a text, and takes its picture.
func (b *tab) clickFor(selector, text, picture string) {
	b.t.Helper()
	at := eval[[2]float64](b, fmt.Sprintf(`{
		const e = document.querySelector(%q);
		e.scrollIntoView({behavior: "instant"});
		const r = e.getClientRects()[0];
		[r.x + r.width / 2, r.y + r.height / 2]
	}`, selector))
	b.do("click "+selector, chromedp.MouseClickXY(at[0], at[1]))
	b.until(text, fmt.Sprintf(`document.querySelector("main .answer").innerText.includes(%q)`, text))
	b.fitsPhone(picture)
}

// readMail shows a mail from another origin, as webmail does.
func (b *tab) readMail(l rig.Letter, picture string) {
	b.t.Helper()
	webmail := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = io.WriteString(w, l.HTML)
	}))
	b.t.Cleanup(webmail.Close)
	b.t.Logf("%s\n%s", l.Subject, l.Text)
	b.do("open the mail", chromedp.Navigate(webmail.URL))
	b.fitsPhone(picture)
}

func (b *tab) fitsPhone(picture string) {
	b.t.Helper()
	b.picture(picture)
	if wide := eval[int](b, `document.documentElement.scrollWidth`); wide > phoneWidth {
		b.t.Errorf("%s is %d pixels wide: want %d at most", picture, wide, phoneWidth)
	}
}
