//go:build upgrade

package upgrade

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// mixed starts three nodes of the last release with a cluster key, and upgrades the second one. The first one has the files.
func mixed(t *testing.T, hosts ...string) (s *stage, old, today *rig.Node) {
	t.Helper()
	return mixedWith(t, lastRelease, hosts...)
}

// mixedWith is mixed with nodes of any release.
func mixedWith(t *testing.T, commit string, hosts ...string) (s *stage, old, today *rig.Node) {
	t.Helper()
	c := quick(t, commit)
	c.keyed = true
	s = c.start(t, hosts...)
	s.replace(1, "")
	return s, s.nodes[0], s.nodes[1]
}

// upgradeAll stops all nodes, and then starts them as today's. So no old node runs beside a new one.
func (s *stage) upgradeAll() {
	s.t.Helper()
	for _, n := range s.nodes {
		n.Stop()
		n.Use("")
	}
	for _, n := range s.nodes {
		n.Start()
	}
	s.ready(0)
}

// write writes a file of a node's configuration. The node sees it only when it has its mode.
func write(t *testing.T, n *rig.Node, file, text string, mode os.FileMode) {
	t.Helper()
	path := filepath.Join(n.Etc(), file)
	rig.Write(t, path+"~", text)
	must(t, os.Chmod(path+"~", mode))
	must(t, os.Rename(path+"~", path))
}

// prints runs a command with a node's program until it succeeds and prints all these texts. It returns the output.
func prints(t *testing.T, n *rig.Node, command string, texts ...string) (out string) {
	t.Helper()
	rig.Until(t, n.Addr+": dmonitor "+command+" prints "+strings.Join(texts, ", "), func() bool {
		var code int
		out, code = n.Run(strings.Fields(command)...)
		for _, text := range texts {
			if !strings.Contains(out, text) {
				return false
			}
		}
		return code == 0
	})
	return strings.TrimSpace(out)
}

// call sends a request such as "GET /status" to a node's API, and returns the status code; 0 if there is no answer.
func call(t *testing.T, n *rig.Node, token, request, body string) int {
	t.Helper()
	_, status := send(t, n, token, strings.Replace(request, " ", " /api/v1", 1), body)
	return status
}

// send sends a request such as "GET /me" to a node, with the token if there is one. It returns the reply and its status code; 0 if there is
// no answer. It follows no redirect. A body for a path below /do is a form.
func send(t *testing.T, n *rig.Node, token, request, body string) (text string, status int) {
	t.Helper()
	method, path, _ := strings.Cut(request, " ")
	r, err := http.NewRequestWithContext(t.Context(), method, "http://"+n.Addr+":8080"+path, strings.NewReader(body))
	must(t, err)
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	if strings.HasPrefix(path, "/do/") {
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	reply, err := (&http.Transport{DisableKeepAlives: true, ResponseHeaderTimeout: rig.Patience}).RoundTrip(r)
	if err != nil {
		return "", 0
	}
	defer reply.Body.Close()
	data, err := io.ReadAll(reply.Body)
	if err != nil {
		return "", 0
	}
	return string(data), reply.StatusCode
}

// shows waits until a node serves the status page "shop" with a text.
func shows(t *testing.T, n *rig.Node, text string) {
	t.Helper()
	rig.Until(t, "the status page of "+n.Addr+" has "+text, func() bool {
		code, body := rig.Get("http://"+n.Addr+":8080/status/shop/", "")
		return code == http.StatusOK && strings.Contains(body, text)
	})
}
