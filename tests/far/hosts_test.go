//go:build far

package far

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Both get all notifications.
const (
	operator = "ops@example.com"
	onCall   = "ann@example.com"
)

var (
	// quick are the hosts that are checked every few seconds, and not once a minute. Each also has a recipient of its own.
	quick = hostNames(0, 7)
	// hundred are the hosts that fail together.
	hundred = hostNames(100, 200)
)

const hundredPattern = "host-1??.example.com"

func hostNames(from, to int) (names []string) {
	for i := from; i < to; i++ {
		names = append(names, rig.HostName(i))
	}
	return names
}

func ownerOf(host string) string { return "owner@" + host }

// hosts is one web server that plays all checked hosts.
type hosts struct {
	url string

	mu        sync.Mutex
	down      map[string]bool
	firstFail map[string]time.Time // of each host's latest outage
}

func startHosts(t testing.TB) *hosts {
	h := &hosts{down: map[string]bool{}, firstFail: map[string]time.Time{}}
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	h.url = server.URL
	return h
}

func (h *hosts) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h.mu.Lock()
	defer h.mu.Unlock()
	host := strings.TrimPrefix(r.URL.Path, "/")
	if !h.down[host] {
		return
	}
	if h.firstFail[host].IsZero() {
		h.firstFail[host] = time.Now()
	}
	w.WriteHeader(http.StatusServiceUnavailable)
}

func (h *hosts) files() map[string]string {
	files := map[string]string{
		"alert.d/" + operator: "",
		"alert.d/rota/ops":    "",
		"oncall.d/ops":        "weekly from 2020-01-06 09:00 UTC ann\n",
		"people.d/ann":        "notify: " + onCall + "\n",
	}
	for _, host := range hostNames(0, rig.FarChecks) {
		files["hosts.d/"+host+"/http"] = fmt.Sprintf("url: %s/%s\n", h.url, host)
	}
	for _, host := range quick {
		files["hosts.d/"+host+"/http"] += "interval: 6s\ntimeout: 6s\n"
		files["alert.d/"+ownerOf(host)] = fmt.Sprintf("operator: false\nhosts: [%s]\n", host)
	}
	return files
}

// fail lets hosts fail, and returns the time.
func (h *hosts) fail(names ...string) time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, host := range names {
		h.down[host] = true
		delete(h.firstFail, host)
	}
	return time.Now()
}

// mend lets all hosts recover, and returns the time.
func (h *hosts) mend() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	clear(h.down)
	return time.Now()
}

// mendOne lets one host recover.
func (h *hosts) mendOne(host string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.down, host)
}

// failedAt returns when a node first saw the latest outage of a host; zero if it never had one.
func (h *hosts) failedAt(host string) time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.firstFail[host]
}

// hostsIn returns the hosts that a mail is about.
func hostsIn(l rig.Letter) (names []string) {
	for _, check := range l.Header["X-Dmonitor-Check"] {
		host, _, _ := strings.Cut(check, "/")
		names = append(names, host)
	}
	return names
}

// awaitMails waits until somebody has new mails that say DOWN, or UP, of all these hosts. It returns when the last one arrived.
func (c *cluster) awaitMails(t testing.TB, since time.Time, to, state string, names ...string) (at time.Time) {
	t.Helper()
	missing := slices.Clone(names)
	defer func() {
		if len(missing) > 0 {
			t.Logf("no mail about %v", missing)
		}
	}()
	rig.Until(t, state+" mails to "+to, func() bool {
		for _, l := range c.post.Letters() {
			if l.Taken.Before(since) || !slices.Contains(l.To, to) || !strings.HasPrefix(l.Subject, state+" ") {
				continue
			}
			told := hostsIn(l)
			missing = slices.DeleteFunc(missing, func(host string) bool { return slices.Contains(told, host) })
			if len(missing) == 0 {
				at = l.Taken
				return true
			}
		}
		return false
	})
	return at
}
