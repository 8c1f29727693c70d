//go:build browser

package browser

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// brokenWords lists the words of up to 20 letters that a page shows on more than one line.
const brokenWords = `[...(function* () {
	const all = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), range = document.createRange();
	while (all.nextNode()) for (const word of all.currentNode.data.matchAll(/[A-Za-z0-9]{2,20}/g)) {
		range.setStart(all.currentNode, word.index); range.setEnd(all.currentNode, word.index + word[0].length);
		if (new Set([...range.getClientRects()].map((r) => Math.round(r.top))).size > 1) yield word[0];
	}
})()].join(" ")`

// A mail about one outage and one about several are readable on a phone: no word is broken, and nobody has to scroll
// sideways.
func TestMailsOnAPhone(t *testing.T) {
	now := time.Now()
	var items []letter.Item
	for i := range 5 {
		c := events.Check{Host: fmt.Sprintf("shop%d.internal.example.com", i), Test: "https"}
		id := events.OutageID(c, "r1")
		o := events.Outage{
			ID: events.EventID(id, events.Opened), Outage: id, Event: events.Opened, Check: c, Time: now, Opened: now, Agree: 2, Able: 3, Round: "r1", By: "frankfurt-1",
			Reason: "2 of 3 nodes say down in one round", Note: "restart it",
		}
		for _, node := range []string{"frankfurt-1", "tokyo-1"} {
			o.Votes = append(o.Votes, events.NodeVote{
				Node: node, Site: node[:5], Vote: events.Down, Status: events.Timeout, Output: "no answer within 10s", Time: now, Elapsed: events.Millis(10 * time.Second),
			})
		}
		items = append(items, letter.Item{ID: events.NoticeID(id, o.Event, "ops@example.com"), Recipient: "ops@example.com", Created: now, Outage: o, Attempt: 1})
	}
	b := newTab(t, 360, 740)
	for name, l := range map[string]letter.Letter{
		"one":     letter.WriteGroup(items[:1], letter.Options{From: "dmonitor@example.com", Now: now}),
		"several": letter.WriteGroup(items, letter.Options{From: "dmonitor@example.com", Now: now}),
	} {
		page := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "text/html; charset=utf-8")
			_, _ = io.WriteString(w, l.HTML)
		}))
		defer page.Close()
		b.do("open the mail", chromedp.Navigate(page.URL))
		b.picture("mail-" + name)
		if words := eval[string](b, brokenWords); words != "" {
			t.Errorf("%s: these words are broken: %s", name, words)
		}
		if wide := eval[int](b, `document.documentElement.scrollWidth`); wide > 360 {
			t.Errorf("%s is %d pixels wide: want 360 at most", name, wide)
		}
	}
}
