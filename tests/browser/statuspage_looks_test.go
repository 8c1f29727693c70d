//go:build browser

package browser

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/dmonitor/dmonitor/internal/view/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/statuspage"
	"github.com/dmonitor/dmonitor/services/statuspage/site"
)

const shopLogo = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 34 34"><rect width="34" height="34" rx="10" fill="#fff"/>` +
	`<path d="M10.5 13h13l1 12h-15zM13.5 16v-4a3.5 3.5 0 0 1 7 0v4" fill="none" stroke="#3b2a7a" stroke-width="2" stroke-linejoin="round"/></svg>`

// shopStory returns the facts about a shop that is 90 days old, and has an incident now.
func shopStory(t *testing.T, now time.Time) *customer.Facts {
	const day = 24 * time.Hour
	page := events.StatusPage{
		Name: "shop", Title: "Example Shop", Home: "https://www.example.com/", After: events.Millis(2 * time.Minute),
		LogoSVG: []byte(shopLogo), Style: ":root { --brand: #3b2a7a; }",
	}
	f := &customer.Facts{States: map[events.Check]events.CheckState{}, Summaries: map[events.Check][]events.Summary{}}
	f.Catalog.Checks = map[events.Check]events.Definition{}
	check := func(component, n int) events.Check {
		return events.Check{Host: fmt.Sprint("h", component), Test: fmt.Sprint("t", n)}
	}
	for i, name := range []string{"Shopping/Web shop", "Shopping/Search", "Shopping/Checkout", "Payments/Cards", "Payments/Invoices"} {
		page.Components = append(page.Components, events.Component{Name: name, Checks: []string{check(i, 0).Host}})
		for n := range 2 {
			f.Catalog.Checks[check(i, n)] = events.Definition{}
			for back := range map[bool]int{true: 60, false: 90}[i == 4] {
				f.Summaries[check(i, n)] = append(f.Summaries[check(i, n)], events.Summary{From: now.Add(-time.Duration(back) * day).Truncate(day), Up: events.Millis(day)})
			}
		}
	}
	f.Catalog.Pages = []events.StatusPage{page}
	say := func(at time.Time, stage customer.Stage, title, text string) {
		f.Now = at
		u, err := f.Write(customer.Request{Incident: f.Pages()[0].Incidents[0].ID, Stage: stage, Title: title, Text: text}, "ann", text)
		if f.Updates = append(f.Updates, u); err != nil {
			t.Fatal(err)
		}
	}
	for _, o := range []struct {
		back, component, checks, minutes int
		title, text                      string
	}{
		{54, 0, 1, 19, "Slow pages in some regions", "A network provider fixed a routing fault."},
		{9, 3, 2, 41, "Card payments were declined", "Our payment provider had an outage. Invoices were not affected."},
		{2, 2, 1, 26, "Errors at checkout", "A database ran out of connections. We raised the limit."},
	} {
		from, lasted := now.Add(-time.Duration(o.back)*day), time.Duration(o.minutes)*time.Minute
		for n := range o.checks {
			f.Outages = append(f.Outages, customer.Outage{ID: fmt.Sprint(o.back, n), Check: check(o.component, n), From: from, Until: from.Add(lasted)})
			f.Summaries[check(o.component, n)][o.back].Down = events.Millis(lasted)
		}
		say(from.Add(time.Hour), customer.Resolved, o.title, o.text)
	}
	past := now.Add(-26 * day).Truncate(day)
	f.Maintenance = []customer.Planned{{Page: "shop", Maintenance: customer.Maintenance{
		ID: "m", Text: "Faster search", From: past, Until: past.Add(time.Hour), Components: []string{"Shopping/Search"},
	}}}
	next := now.Add(7 * day).Truncate(day).Add(4 * time.Hour)
	f.Silences = []events.Silence{{Pattern: "h3", From: next, Until: next.Add(time.Hour), Because: "public: payment system upgrade"}}
	f.Outages = append(f.Outages, customer.Outage{ID: "now", Check: check(2, 0), From: now.Add(-23 * time.Minute)})
	say(now.Add(-16*time.Minute), customer.Investigating, "Some orders fail at checkout", "Some customers see an error when they place an order. We are looking into it.")
	say(now.Add(-5*time.Minute), customer.Identified, "", "A database is not accepting connections, and we are switching to its standby. If your order failed, you were not charged.")
	f.Now = now
	return f
}

// exported serves the files of the story as any web server would, and returns their address.
func exported(t *testing.T, now time.Time) string {
	f, dir := shopStory(t, now), t.TempDir()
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
	url, b := exported(t, now), newTab(t, 1280, 900)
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
		b.visit(exported(t, time.Now().Add(-age)))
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

// visit is open for a page with the word "maintenance", which a search for "main" finds, too.
func (b *tab) visit(url string) {
	b.t.Helper()
	b.do("open "+url, chromedp.Navigate(url))
	b.until(url, `!!document.querySelector("main")`)
}
