//go:build cluster

package cluster

import (
	"encoding/json"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// ticketing is a web service that people are notified through. It fails at first, so that there is something to report.
type ticketing struct {
	mu     sync.Mutex
	refuse int
	got    []events.Notification
}

func (h *ticketing) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.refuse--; h.refuse >= 0 {
		http.Error(w, "wrong token for "+r.URL.String(), http.StatusForbidden)
		return
	}
	var n events.Notification
	if err := json.NewDecoder(r.Body).Decode(&n); err == nil {
		h.got = append(h.got, n)
	}
}

func (h *ticketing) titles() (all []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, n := range h.got {
		all = append(all, n.Title)
	}
	return all
}

// Node 1 has the file of a recipient, and then stops. The others notify the recipient all the same. The secrets in the file
// appear nowhere: in no command's output, page, log or file of a node.
func TestSecretsOfChannels(t *testing.T) {
	t.Parallel()
	h := &ticketing{refuse: 1}
	service := httptest.NewServer(h)
	t.Cleanup(service.Close)
	s := rig.SetStage(t, 3, interval)
	file := filepath.Join(s.Nodes[0].Etc(), "alert.d/webhook/tickets")
	rig.Write(t, file, "url: "+service.URL+"/geheim\nsettings:\n  token: geheim\n")
	if err := os.Chmod(file, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, n := range s.Nodes {
		n.Start()
	}
	rig.WaitClients(t, s.Nodes)
	rig.Until(t, "all recipients", func() bool {
		out, _ := s.Nodes[1].Run("status", "--json")
		return strings.Contains(out, `"recipients": 2`) && strings.Contains(out, `"blind": []`)
	})
	keyed := os.Getenv("RIG_KEYLESS") == ""
	if keyed {
		s.Nodes[0].Stop()
	}
	s.Host.Down()
	rig.Until(t, "a notification", func() bool { return len(h.titles()) > 0 })
	s.Up(t)
	rig.Until(t, "the end", func() bool { return len(h.titles()) > 1 })
	if got := h.titles(); len(got) != 2 || !strings.HasPrefix(got[0], "DOWN tcp on 127.0.0.1") || !strings.HasPrefix(got[1], "UP tcp on 127.0.0.1") {
		t.Errorf("notified of: %q", got)
	}

	for i, n := range s.Nodes {
		seen := map[string]string{"the log": n.Log()}
		if i > 0 || !keyed {
			for _, command := range []string{"status", "status --json", "validate", "validate --json", "nodes", "nodes --json", "outages", "outages --json", "why 127.0.0.1/tcp", "why 127.0.0.1/tcp --json", "history 127.0.0.1/tcp"} {
				seen[command], _ = n.Run(strings.Fields(command)...)
			}
			for _, path := range []string{"/", "/nodes", "/notices", "/why/127.0.0.1/tcp", "/api/overview", "/api/why/127.0.0.1/tcp", "/api/status", "/api/nodes", "/api/notices", "/metrics", "/readyz"} {
				seen[path] = get(t, n, path)
			}
		}
		_ = filepath.WalkDir(n.Data(), func(path string, d fs.DirEntry, err error) error {
			if err == nil && d.Type().IsRegular() {
				data, _ := os.ReadFile(path) // the file may be gone by now
				seen[path] = string(data)
			}
			return nil
		})
		for where, text := range seen {
			if at := strings.Index(text, "geheim"); at >= 0 {
				t.Errorf("node %d: the secret is in %s: …%s…", i+1, where, text[max(0, at-200):min(len(text), at+50)])
			}
		}
		if i == 1 && !strings.Contains(seen["why 127.0.0.1/tcp"], "webhook/tickets") {
			t.Errorf("why doesn't name the recipient:\n%s", seen["why 127.0.0.1/tcp"])
		}
	}
}

// get returns a page as an operator sees it. A refusal would prove nothing about what the page shows, so it doesn't count as an answer.
func get(t *testing.T, n *rig.Node, path string) (page string) {
	t.Helper()
	rig.Until(t, n.Addr+" shows "+path, func() bool {
		var code int
		code, page = n.Get(path)
		return !slices.Contains([]int{0, http.StatusSeeOther, http.StatusUnauthorized, http.StatusForbidden}, code)
	})
	return page
}
