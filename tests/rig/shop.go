package rig

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Shop is nodes with the status page of the guide. Only the first node has its files. The checks run a script, and reach no host.
type Shop struct {
	Nodes []*Node
	Post  *Post
	Guide []Example

	t       testing.TB
	answers string
}

// ShopOutput is what the plugin prints when a check is down.
const ShopOutput = "FAIL planted output <script>alert(1)</script>"

// Private lists what customers must never see.
var Private = []string{"planted", "node-", "www.example.com", "shop.example.com", "api.example.com", "db1", "postgres", "ops@"}

var longID = regexp.MustCompile(`[0-9a-f]{16,}|sha256-[\w+/]+`)

// Names reports whether a text has a word outside of ids and checksums, which can contain "db1" by chance.
func Names(text, word string) bool { return strings.Contains(longID.ReplaceAllString(text, " "), word) }

// SetShop prepares n nodes with the guide's files and some more. It doesn't start them. root is the path of the repository.
func SetShop(t testing.TB, root string, n int, more map[string]string, env ...string) *Shop {
	t.Helper()
	s := &Shop{t: t, answers: t.TempDir(), Post: NewPost(t, 1), Guide: Examples(t, filepath.Join(root, "docs/guides/status-pages.md"))}
	files := map[string]string{"alert.d/ops@example.com": ""}
	for _, e := range s.Guide {
		if words := strings.Fields(e.Text); strings.HasPrefix(words[1], "/etc/dmonitor/") {
			files[strings.TrimPrefix(words[1], "/etc/dmonitor/")] = e.Text
		}
	}
	files["status.d/shop/page"] += "after: 1s\n"
	for _, check := range []string{"www.example.com/https", "shop.example.com/https", "api.example.com/https", "db1.example.com/postgres"} {
		files["hosts.d/"+check] = "plugin: planted\ninterval: 3s\nnote: planted note\n"
	}
	maps.Copy(files, more)
	s.Nodes = NewNodes(t, n, files, append(env, "DMONITOR_SMTP_URL="+s.Post.URL(0), "DMONITOR_MAIL_FROM=status@example.com")...)
	for _, node := range s.Nodes {
		node.Set("DMONITOR_PUBLIC_LISTEN", node.Addr+":8081")
		node.Set("DMONITOR_HTTP_URL", "http://planted.localhost")
		plugin := filepath.Join(node.Etc(), "plugins/check_planted")
		Write(t, plugin, fmt.Sprintf("#!/bin/sh\nif [ -e %q/\"$1\" ]; then echo '%s'; else echo OK; fi\n", s.answers, ShopOutput))
		if err := os.Chmod(plugin, 0o755); err != nil { //nolint:gosec // a program
			t.Fatal(err)
		}
	}
	return s
}

// Start starts the nodes, and waits until each shows that all is well.
func (s *Shop) Start() {
	s.t.Helper()
	for _, n := range s.Nodes {
		n.Start()
	}
	for _, n := range s.Nodes {
		s.Shows(n, "", "All services are operational")
	}
}

// Down makes the checks of a host fail.
func (s *Shop) Down(host string) { Write(s.t, filepath.Join(s.answers, host), "") }

// Up undoes Down.
func (s *Shop) Up(host string) {
	if err := os.Remove(filepath.Join(s.answers, host)); err != nil {
		s.t.Fatal(err)
	}
}

// PageURL returns the address of the page on the public listener of a node.
func (s *Shop) PageURL(n *Node) string { return "http://" + n.Addr + ":8081/status/shop/" }

// Shows waits until a file of the page has all of some texts on a node, and returns it.
func (s *Shop) Shows(n *Node, file string, texts ...string) (body string) {
	s.t.Helper()
	Until(s.t, fmt.Sprintf("%s%s has %q", s.PageURL(n), file, texts), func() bool {
		_, body = Get(s.PageURL(n)+file, "")
		return !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(body, text) })
	})
	return body
}

// Mails returns the mails to a recipient.
func (s *Shop) Mails(to string) []Letter {
	return slices.DeleteFunc(s.Post.Letters(), func(l Letter) bool { return !slices.Contains(l.To, to) })
}

// Get requests an address on a new connection, under another host name unless that is empty. It follows no redirect. The code is 0 after an error.
func Get(url, host string) (code int, body string) {
	r, err := http.NewRequest(http.MethodGet, url, nil) //nolint:noctx // The transport has a timeout.
	if err != nil {
		return 0, err.Error()
	}
	r.Host = host
	return answerTo(r)
}

func answerTo(r *http.Request) (code int, body string) {
	resp, err := (&http.Transport{DisableKeepAlives: true, ResponseHeaderTimeout: Patience}).RoundTrip(r)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	data, _ := io.ReadAll(resp.Body) // A test will miss the rest.
	return resp.StatusCode, string(data)
}
