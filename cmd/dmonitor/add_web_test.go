package main

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
)

// Whoever adds a URL learns at once if the check won't see its page.
func TestAddSaysWhoAnswers(t *testing.T) {
	t.Parallel()
	mux := http.NewServeMux()
	s := httptest.NewServer(mux)
	t.Cleanup(s.Close)
	other := strings.Replace(s.URL, "127.0.0.1", "localhost", 1)
	mux.Handle("/wiki", http.RedirectHandler(other+"/login?token=1", http.StatusFound))
	mux.Handle("/moved", http.RedirectHandler("/new", http.StatusFound))
	mux.HandleFunc("/new", func(http.ResponseWriter, *http.Request) {})
	mux.HandleFunc("/shop", func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Cf-Mitigated", "challenge") })
	for path, want := range map[string]string{
		"/wiki":  "note: the URL redirects to another site, " + other,
		"/shop":  "note: Cloudflare answers with a bot challenge",
		"/moved": "",
		"/gone":  "note: the first request from this machine has failed: status is 404, want 2xx\n",
	} {
		var out strings.Builder
		(&app{ctx: t.Context(), stdout: &out}).noteWhoAnswers(plugins.PreviewOf(t.Context(), events.WebPlugin, addCmd{url: s.URL + path}.webArgs()))
		if got, _, _ := strings.Cut(out.String(), ", so "); got != want {
			t.Errorf("%s: %q, want %q", path, out.String(), want)
		}
	}
}
