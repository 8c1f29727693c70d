package main

import (
	"bytes"
	"encoding/pem"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/dmonitor/dmonitor/internal/proc"
)

var withToken = []string{"DMONITOR_TOKEN=dmonitor-person-1.ci.x"}

// Nothing is sent here: remote only decides.
func TestATokenNeedsTLSBeyondLoopback(t *testing.T) {
	t.Parallel()
	for address, ok := range map[string]bool{
		"https://monitor.example.com/tools": true, "http://localhost:8080": true, "http://127.0.0.2": true, "http://[::1]:8080": true,
		"http://monitor.example.com": false, "HTTP://192.0.2.1": false, "http://localhost.example.com": false, "http://127.0.0.1@example.com": false,
		"": false, "monitor.example.com": false, "https://ci:token@monitor.example.com": false,
	} {
		if _, err := (applyCmd{URL: &address}).remote(&app{environ: withToken}); (err == nil) != ok {
			t.Errorf("%q: %v", address, err)
		}
	}
}

func TestOnlyAResultOfANodeIsASuccess(t *testing.T) {
	t.Parallel()
	var followed atomic.Bool
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch first, _, _ := strings.Cut(r.URL.Path[1:], "/"); first {
		case "moved":
			http.Redirect(w, r, "/there", http.StatusPermanentRedirect)
		case "login":
			_, _ = io.WriteString(w, "<html>Log in")
		case "partial":
			_, _ = io.WriteString(w, `{"source":"git"}`)
		case "down":
			w.WriteHeader(http.StatusBadGateway)
		case "node":
			_, _ = io.WriteString(w, `{"source":"git","outcome":"applied","version":7,"notes":["\u001b[2J"]}`)
		default:
			followed.Store(true)
		}
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	dir := t.TempDir()
	ca := filepath.Join(dir, "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		path, ca, want string
		code           int
	}{
		{"/node", ca, "version 7 of git", proc.ExitFine},
		{"/node", "", "--ca-file", proc.ExitBusGone},
		{"/moved", ca, "redirect. It leads to " + server.URL + "/there", proc.ExitFailed},
		{"/login", ca, "not as dmonitor does", proc.ExitFailed},
		{"/partial", ca, "not as dmonitor does", proc.ExitFailed},
		{"/down", ca, "502", proc.ExitBusGone},
	} {
		var out bytes.Buffer
		code := (&app{ctx: t.Context(), environ: withToken, stdout: &out, stderr: &out}).main([]string{"apply", dir, "--url", server.URL + c.path, "--ca-file", c.ca})
		if text := out.String(); code != c.code || !strings.Contains(text, c.want) || strings.Contains(text, "\x1b") || followed.Load() {
			t.Errorf("%s: exit code %d, followed: %t\n%s", c.path, code, followed.Load(), text)
		}
	}
}

// An answer without a backtest must not look like one without differences.
func TestABacktestThatTheNodeLeavesOutIsAnError(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		status       int
		answer, want string
		code         int
	}{
		{http.StatusOK, `{"source":"git","outcome":"applied","dry_run":true}`, "has ignored --since", proc.ExitBusGone},
		{http.StatusConflict, `{"source":"git","outcome":"unconfirmed","error":"damage"}`, "has ignored --since", proc.ExitBusGone},
		{http.StatusUnprocessableEntity, `{"source":"git","outcome":"invalid","error":"the folder has 1 problem"}`, "has 1 problem", proc.ExitFailed},
		{http.StatusOK, `{"source":"git","outcome":"applied","trial":{"unknown":[{"text":"a\u001b[2J\nb"}]}}`, "Not replayed", proc.ExitFine},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if since := r.URL.Query().Get("since"); since != "36h" {
				t.Errorf("since=%s", since)
			}
			w.WriteHeader(c.status)
			_, _ = io.WriteString(w, c.answer)
		}))
		var out bytes.Buffer
		a := &app{ctx: t.Context(), environ: withToken, stdout: &out, stderr: &out}
		code := a.main([]string{"apply", t.TempDir(), "--url", server.URL, "--dry-run", "--since", "1.5d"})
		server.Close()
		if text := out.String(); code != c.code || !strings.Contains(text, c.want) || strings.Contains(text, "\x1b") {
			t.Errorf("%s: exit code %d\n%s", c.answer, code, text)
		}
	}
}
