//go:build browser

package browser

import (
	"cmp"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
)

var pictures = flag.String("pictures", "", "where the pictures of the documentation go (default: artefacts/)")

// TestPictures takes the pictures for docs/: the first screen of some pages of a scene.
func TestPictures(t *testing.T) {
	s := newScene(t, "fra", "nyc", "tokyo")
	ids := s.outage()
	s.breakPath("gw/ping", ids["gw/ping"])
	b := newTab(t, 1280, 900)
	b.enter(s)
	b.awaitOutage(s)
	if *pictures != "" {
		b.until("all recent results are there", `document.querySelector("#matrix tr:not([data-state=paused]) .lanes .off") === null`)
	}
	for _, p := range []struct {
		name, page    string
		width, height int
		scheme        string
	}{
		{"overview", "/", 1280, 1000, "light"},
		{"overview-dark", "/", 1280, 1000, "dark"},
		{"phone", "/", 390, 800, "light"},
		{"check", "/check/api.example.com/health", 1280, 1000, "light"},
		{"outage", "/outage/" + ids["api/health"], 1280, 680, "light"},
		{"paths", "/outage/" + ids["gw/ping"], 1280, 720, "light"},
		{"oncall", "/oncall", 1280, 720, "light"},
		{"notices", "/notices", 1280, 700, "light"},
		{"nodes", "/nodes", 1280, 620, "light"},
	} {
		b.resize(p.width, p.height)
		b.scheme(p.scheme)
		b.open(s.url + p.page)
		s.storePicture(b, p.name)
	}
	b.wantNoErrors()
}

func TestLargeOutagePictures(t *testing.T) {
	s := newScene(t, "fra", "nyc", "tokyo")
	s.fleet("api", 15, slices.Repeat([]string{"HTTP 503 Service Unavailable"}, 15)...)
	s.fleet("web", 12, slices.Repeat([]string{"HTTP 502 Bad Gateway"}, 9)...)
	s.alert("db1.example.com", "disk-1a2b3c4d", "The disk fills up")
	b := newTab(t, 1280, 560)
	b.enter(s)
	b.open(s.url + "/")
	b.until("all outages are shown", `document.querySelector("h1").textContent.startsWith("25 outages")`)
	s.storePicture(b, "large-outage")
	b.wantNoErrors()
}

// storePicture stores the first screen of a page.
func (s *scene) storePicture(b *tab, name string) {
	folder := cmp.Or(*pictures, artefacts)
	png := ask(b, "take a picture", chromedp.CaptureScreenshot())
	s.must(os.MkdirAll(folder, 0o755))
	s.must(os.WriteFile(filepath.Join(folder, name+".png"), png, 0o644))
}
