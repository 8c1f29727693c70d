//go:build browser

package browser

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/services/statuspage"
	"github.com/dmonitor/dmonitor/services/statuspage/site"
)

// exported serves the files of a story as any web server would, and returns their address.
func exported(t *testing.T, f *customer.Facts) string {
	dir := t.TempDir()
	files, err := site.Files(&f.Pages()[0], &f.Catalog.Pages[0])
	if err == nil {
		err = statuspage.Export(dir, files)
	}
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(http.FileServer(http.Dir(dir)))
	t.Cleanup(server.Close)
	return server.URL + "/"
}

// The page fits a desk and a phone, shows times in the visitor's zone, and turns grey when nobody exports it any more.
func TestStatusPagePictures(t *testing.T) {
	now := time.Now().UTC()
	url, b := exported(t, shopStory(t, now, "")), newTab(t, 1280, 900)
	if *pictures != "" {
		b.visit(url)
		b.save(filepath.Join(*pictures, "status-page.png"))
	}
	b.do("go to Tokyo", chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: "Asia/Tokyo"})
		return err
	}))
	for _, shade := range []string{"light", "dark"} {
		b.scheme(shade)
		for _, width := range []int{1280, 390} {
			b.resize(width, 900)
			for _, page := range []string{"history/", ""} {
				b.visit(url + page)
				b.until("the visitor's zone", `document.querySelector(".foot").innerText.includes("Asia/Tokyo")`)
				if eval[int](b, "document.documentElement.scrollWidth") > width {
					t.Errorf("%q is wider than %d pixels", page, width)
				}
				b.picture(fmt.Sprint(strings.TrimSuffix(page, "/"), width, shade))
			}
		}
	}
	tokyo := now.Add(9 * time.Hour)
	if text := b.text(".state.current"); !strings.Contains(text, "Some services are down") || !strings.Contains(text, "GMT+9") || !strings.Contains(text, tokyo.Format("15:04")) {
		t.Errorf("in Tokyo it says: %s", text)
	}
	for age, stale := range map[time.Duration]bool{5 * time.Minute: false, 11 * time.Minute: true} {
		b.visit(exported(t, shopStory(t, time.Now().Add(-age), "")))
		b.until("the script", `document.querySelector(".foot").innerText.includes("Asia/Tokyo")`)
		text := b.text(".now") + b.text(".components")
		if strings.Contains(text, "out of date") != stale || strings.Contains(text, "Operational") == stale ||
			(eval[string](b, `getComputedStyle(document.querySelector("main")).filter`) != "none") != stale {
			t.Errorf("after %v it says: %s", age, text)
		}
		b.picture(fmt.Sprint("after", age))
	}
	b.wantNoErrors()
}

// A German page fits, with a withdrawn incident and two nights of maintenance. "Get updates" needs no script, and leads to no XML.
func TestStatusPageInGerman(t *testing.T) {
	url, b := exported(t, shopStory(t, time.Now().UTC(), "de")), newTab(t, 1280, 900)
	for _, width := range []int{1280, 390} {
		b.resize(width, 900)
		for page, texts := range map[string][]string{
			"":         {"Einige Dienste sind gestört", "Zurückgezogen", "Anstehende Wartung", "99,9"},
			"history/": {"Zurückgezogen", "Geplant", "Abgesagt"},
			"updates/": {"https://lists.example.com/shop", url + "feed.atom", url + "badge/einkaufen-webshop.svg"},
		} {
			b.visit(url + page)
			b.until("the visitor's zone", `document.querySelector(".foot").innerText.includes("Ihre Zeitzone")`)
			for _, text := range texts {
				if !strings.Contains(b.text("main"), text) {
					t.Errorf("%q lacks %q: %s", page, text, b.text("main"))
				}
			}
			if eval[int](b, "document.documentElement.scrollWidth") > width {
				t.Errorf("%q is wider than %d pixels", page, width)
			}
			b.picture(fmt.Sprint(strings.TrimSuffix(page, "/"), width))
		}
	}
	b.visit(url)
	nights := eval[[]string](b, `[...document.querySelectorAll(".planned time[data-until]")].map(t => t.innerText)`)
	if len(nights) != 2 || !regexp.MustCompile(`^\w\w\., \d+\. `).MatchString(nights[0]) {
		t.Errorf("the nights: %q", nights)
	}
	b.withoutScripts()
	b.visit(url)
	b.do("get updates", chromedp.Click(".brand .btn"))
	b.until("the ways to follow", `!!document.querySelector(".ways")`)
	links := eval[[]string](b, `[...document.querySelectorAll(".ways a")].map(a => a.href)`)
	if text := b.text("main"); len(links) != 1 || !strings.Contains(text, "…/feed.atom") || !strings.Contains(text, "Ersetzen Sie die Punkte") {
		t.Errorf("without a script it has the links %q, and says: %s", links, text)
	}
	b.picture("updates-without-script")
	b.wantNoErrors()
}

// visit is open for a page with the word "maintenance", which a search for "main" finds, too.
func (b *tab) visit(url string) {
	b.t.Helper()
	b.do("open "+url, chromedp.Navigate(url))
	b.until(url, `!!document.querySelector("main")`)
}
