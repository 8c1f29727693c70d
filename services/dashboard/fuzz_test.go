package dashboard

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/key"
)

// FuzzRequest sends arbitrary requests. None of them makes the page fail or lose its policy. No part of a request becomes markup, and
// nobody is redirected to another site or gets a session.
func FuzzRequest(f *testing.F) {
	ring := bustest.NewRing(f)
	d, err := New(Options{Bus: bustest.New(f, 1).Bus(0), Key: func() *key.Ring { return ring }, Log: zerolog.Nop()})
	if err != nil {
		f.Fatal(err)
	}
	d.watch.patience = 0 // there is no bus to wait for
	// Without the guard, a login waits for the configuration as long as the fuzzer waits for an answer.
	var guard sync.WaitGroup
	ctx := f.Context()
	guard.Go(func() { _ = d.access.Run(ctx) })
	f.Cleanup(guard.Wait)
	for _, s := range []struct{ method, path, query, host, cookie, body string }{
		{"GET", "/", "find=<script>&page=-1", "localhost", "", ""},
		{"GET", "/check/www.example.com/ssh", "", "127.0.0.1:8080", "x", ""},
		{"GET", "/check/<img src=x>/ssh", "", "[::1]", "", ""},
		{"GET", "/login", "to=//evil.example", "evil.example", "", ""},
		{"POST", "/login", "", "localhost", "", "token=dmonitor-token-1.a.1.2.c.d&to=https://evil.example"},
		{"POST", "/do/silence", "", "localhost", "dmonitor-session=", "pattern=*&for=1h"},
		{"GET", "/assets/../html/frame.html", "", "localhost", "", ""},
		{"GET", "/why/a/b", "at=9999-99-99T00:00:00Z", "localhost", "", ""},
		{"GET", "/api/outage/%00", "", "localhost", "", ""},
		{"GET", "/assets", "a", "localhost", "", ""},
		{"GET", "/api", "a", "localhost", "", ""},
		{"POST", "/ack/5e91d4e7618e9e83.tk3abc.aaaaaaaaaaaaaaaaaaaaaaaaaa", "", "localhost", "", ""},
	} {
		f.Add(s.method, s.path, s.query, s.host, s.cookie, s.body)
	}
	f.Fuzz(func(t *testing.T, method, path, query, host, cookie, body string) {
		if strings.HasPrefix(path, livePath) {
			return // a stream lasts until its reader goes away
		}
		r := httptest.NewRequest(http.MethodGet, "/", strings.NewReader(body))
		r.Method, r.URL.Path, r.URL.RawQuery, r.Host = method, "/"+strings.TrimPrefix(path, "/"), query, host
		r.Header.Set("Cookie", cookie)
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		w := httptest.NewRecorder()
		d.ServeHTTP(w, r)
		res := w.Result()
		if res.Header.Get("Content-Security-Policy") != policy || res.StatusCode == http.StatusInternalServerError {
			t.Errorf("%s %q?%q: %d %v", method, path, query, res.StatusCode, res.Header)
		}
		if to := res.Header.Get("Location"); to != "" && !strings.HasPrefix(to, "./") && !strings.HasPrefix(to, "../") {
			t.Errorf("led to %q", to)
		}
		if len(res.Cookies()) > 0 && !strings.HasPrefix(r.URL.Path, "/logout") {
			t.Errorf("got a session: %v", res.Cookies())
		}
		if page := w.Body.String(); strings.Contains(res.Header.Get("Content-Type"), "text/html") && strings.Count(page, "<script") > 1 {
			t.Errorf("the page has other scripts than its own:\n%s", page)
		}
	})
}
