package dashboard

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// smallManual returns the folder of a manual with two pages.
func smallManual(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	must(t, os.CopyFS(dir, fstest.MapFS{
		"index.html":              {Data: []byte(`<a href="operations/runbook.html">Runbook</a>`)},
		"operations/runbook.html": {Data: []byte(`<a href="../index.html">Manual</a>`)},
	}))
	return dir
}

// Urgent problems, calm ones and troubles link to the runbook, but only while it is installed.
func TestProblemsLinkToTheRunbook(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		dir := smallManual(t)
		s := newStage(t, Options{Manual: dir})
		s.configure(events.Check{Host: "db1", Test: "ssh"})
		now := time.Now()
		s.reportProblems(events.Problem{Kind: "disk", Code: "disk", Text: "Almost full", Since: now}, events.Problem{Kind: "mail", Code: "mail", Text: "No mail", Urgent: true, Since: now})
		s.d.watch.withBoard(t.Context(), func(b *board.Board) {
			b.Trouble(events.Trouble{Kind: events.TroubleNode, Node: "sgp", Event: events.Began, Began: now, Reason: "gone"}, 1)
		})
		const link = `href="./manual/operations/runbook.html#`
		for _, page := range []string{"/", "/nodes"} {
			s.until(page, link+`disk"`, link+`mail"`, link+`away"`, `href="./manual/index.html"`)
		}

		must(t, os.Remove(filepath.Join(dir, "operations/runbook.html")))
		if page := s.until("/", "Almost full"); strings.Contains(page, "/manual") {
			t.Errorf("the page links to a manual that is gone:\n%s", page)
		}
		if a := s.get("/manual/index.html"); a.code != http.StatusNotFound || !strings.Contains(a.body, "installed on this node") {
			t.Errorf("without a manual: %d %s", a.code, a.body)
		}
	})
}

// Readers get the manual's files and no others, under the page's own policy.
func TestManualIsServed(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		dir, other := smallManual(t), smallManual(t)
		must(t, os.Symlink(other, filepath.Join(dir, "link")))
		s := newStage(t, Options{Manual: dir})
		for page, want := range map[string]int{
			"/manual/":                http.StatusSeeOther,
			"/manual/index.html":      http.StatusOK,
			"/manual/operations/":     http.StatusNotFound,
			"/manual/missing.html":    http.StatusNotFound,
			"/manual/link/index.html": http.StatusNotFound,
			"/manual/..%2F" + filepath.Base(other) + "/index.html": http.StatusNotFound,
		} {
			if a := s.get(page); a.code != want || a.header.Get("Content-Security-Policy") != policy {
				t.Errorf("%s: %d with %v, want %d", page, a.code, a.header, want)
			}
		}
		keyed, _ := newFullStage(t)
		stranger := newReader(t, keyed.below(false))
		if _, at, _ := stranger.open(stranger.first + "manual/index.html"); !strings.HasSuffix(at.Path, "/login") {
			t.Errorf("a stranger is led to %s", at)
		}
	})
}

// A browser keeps a file until another release changes it, whatever the new file's time and size are.
func TestManualIsRevalidated(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		dir := smallManual(t)
		s := newStage(t, Options{Manual: dir})
		r := httptest.NewRequest(http.MethodGet, s.srv.URL+"/manual/index.html", nil)
		file := filepath.Join(dir, "index.html")
		for _, release := range []struct {
			text  string
			built int64
		}{{"first", 2000}, {"newer", 3000}, {"older", 1000}, {"equal", 1000}} {
			must(t, os.WriteFile(file, []byte(release.text), 0o600))
			must(t, os.Chtimes(file, time.Time{}, time.Unix(release.built, 0)))
			a := s.ask(r)
			if a.body != release.text || a.header.Get("Cache-Control") != "private, no-cache" {
				t.Errorf("%s: %d %q with %v", release.text, a.code, a.body, a.header)
			}
			r.Header.Set("If-None-Match", a.header.Get("ETag"))
			if again := s.ask(r); again.code != http.StatusNotModified {
				t.Errorf("%s, unchanged: %d", release.text, again.code)
			}
		}
	})
}
