//go:build browser

package browser

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/smtp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// The demo's inbox shows the HTML of a mail in its whole height. That HTML runs no script, and loads nothing.
func TestInboxShowsHTML(t *testing.T) {
	var requests atomic.Int32
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests.Add(1) }))
	defer other.Close()
	in, err := inbox.New(inbox.Options{SMTPListen: "127.0.0.1:0", HTTPListen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- in.Run(ctx) }()
	defer func() { stop(); <-done }()
	mail := strings.ReplaceAll("Subject: a\r\nContent-Type: text/html\r\n\r\n"+`<meta http-equiv="refresh" content="0; url=OTHER"><link rel="stylesheet" href="OTHER">
<script>top.document.title = "changed"</script><img src="OTHER" onerror="top.document.title = 'changed'"><div style="height: 1000px">tall</div>`, "OTHER", other.URL)
	for range 2 {
		if err := smtp.SendMail(in.SMTPAddr(), nil, "a@example.com", []string{"b@example.com"}, []byte(mail)); err != nil {
			t.Fatal(err)
		}
	}
	b := newTab(t, 800, 2600)
	b.do("open the inbox", chromedp.Navigate("http://"+in.HTTPAddr()))
	testkit.Eventually(t, "both frames are as high as their mails", func() bool {
		return eval[int](b, `[...document.querySelectorAll("iframe")].filter((f) => f.offsetHeight > 1000).length`) == 2
	})
	if title := eval[string](b, `document.title`); title == "changed" || requests.Load() > 0 {
		t.Errorf("the title is %q, and the mail made %d requests", title, requests.Load())
	}
}
