package v1

import (
	"archive/tar"
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/faketime/memnet"
)

// tarOf returns a tar file with empty files.
func tarOf(names ...string) string {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, name := range names {
		_ = w.WriteHeader(&tar.Header{Name: name}) // A buffer takes everything.
	}
	_ = w.Close()
	return out.String()
}

func TestApplyAFolder(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		s.expect("admin", "PUT /config/git", tarOf("hosts.d/a/ssh", "README"), 200, `"outcome":"applied"`, `"version":1`, `"ignored":["README"]`)
		s.expect("admin", "PUT /config/git", tarOf("hosts.d/b/ssh"), 409, `"outcome":"unconfirmed"`, `"error":"this removes 1 of`)
		s.expect("admin", "PUT /config/git?yes=1&dry_run=1", tarOf("hosts.d/b/ssh"), 200, `"dry_run":true`, `"removed":[{"host":"a"`)
		s.expect("admin", "PUT /config/files", tarOf("hosts.d/b/ssh"), 409, `"outcome":"taken"`)
		s.expect("admin", "PUT /config/git", tarOf("hosts.d/a/ssh", "nodes.txt"), 422, `"problems":[{"file":"nodes.txt"`)
		s.expect("admin", "PUT /config/git", tarOf("../hosts.d/a/ssh"), 400, "no path inside")
		s.expect("admin", "PUT /config/git", "", 400, "empty")
		s.expect("admin", "PUT /config/a.b", tarOf("hosts.d/a/ssh"), 400, "no name")
		s.expect("admin", "PUT /config/git", strings.Repeat("\x00", apply.MaxTar+1), 413)
		s.expect("viewer", "GET /audit?kind=source", "", 200, `"by":"admin","action":"applied","target":"git"`, `"total":1`)
	})
}

// An operator's token stays one, also if a file with its name says admin. A limit of hosts can only come from a faulty node.
func TestOnlyAnAdminGetsHerBodyRead(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		classic, err := s.ring.Token("admin", time.Now(), time.Now().Add(time.Hour))
		s.must(err)
		for person, want := range map[string]int{"": 401, "editor": 403, "admin": 403} {
			r := s.request(person, http.MethodPut, "/config/git", "")
			if r.Body, r.ContentLength = io.NopCloser(unread{t}), -1; person == "admin" {
				r.Header.Set("Authorization", "Bearer "+classic)
			}
			if w := s.serve(r); w.Code != want {
				t.Errorf("%q: %d %s", person, w.Code, w.Body)
			}
		}
		s.expect("limited-admin", "PUT /config/git", tarOf("hosts.d/web9/ssh"), 403)
	})
}

// A folder may take longer to arrive than the server allows other requests.
func TestASlowUploadArrives(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newStage(t)
		server := &httptest.Server{Listener: memnet.Listen(t), Config: &http.Server{
			Handler: New(s.options), ReadTimeout: 10 * time.Second, WriteTimeout: 30 * time.Second,
		}}
		server.Start()
		defer server.Close()
		body, w := io.Pipe()
		defer time.AfterFunc(40*time.Second, func() { _, err := io.WriteString(w, tarOf("nodes.txt")); w.CloseWithError(err) }).Stop()
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPut, server.URL+Prefix+"/config/git", body)
		s.must(err)
		r.Header = s.request("admin", http.MethodPut, "/", "").Header
		answer, err := http.DefaultClient.Do(r)
		s.must(err)
		defer answer.Body.Close()
		if answer.StatusCode != http.StatusUnprocessableEntity {
			t.Error(answer.Status)
		}
	})
}

func TestABacktestNeedsADryRunAndAMailer(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s, folder := newStage(t), tarOf("hosts.d/a/ssh")
		s.expect("admin", "PUT /config/git?since=30d", folder, 400, "needs dry_run=1")
		s.expect("admin", "PUT /config/git?dry_run=1&since=36d", folder, 400, "at most 35d")
		s.expect("admin", "PUT /config/git?dry_run=1&since=", folder, 400, "is not a time")
		s.expect("editor", "PUT /config/git?dry_run=1&since=30d", folder, 403)
		s.expect("admin", "PUT /config/git?dry_run=1&since=30d", tarOf("nodes.txt"), 422)
		s.expect("admin", "PUT /config/git?dry_run=1&since=30d", folder, 503, "could not be tried on the past: no mailer answers")
		s.expect("viewer", "GET /audit?kind=source", "", 200, `"total":0`)
	})
}
