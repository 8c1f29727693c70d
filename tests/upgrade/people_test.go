//go:build upgrade

package upgrade

import (
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Nodes of the last release know no roles, so they refuse a person's token and link. An operator's token works on all nodes. The audit has
// what was done on the old ones.
func TestPeopleNextToTheLastRelease(t *testing.T) {
	t.Parallel()
	const name = "web.example"
	c := quick(t, format2)
	c.keyed = true
	s := c.start(t, name)
	old, upgraded := s.nodes[0], s.nodes[1]
	run := func(n *rig.Node, args ...string) string {
		t.Helper()
		out, code := n.Run(args...)
		if code != 0 {
			t.Fatalf("%q: exit code %d", args, code)
		}
		return strings.TrimSpace(out)
	}
	operator := run(old, "creds", "token", "kim")
	s.replace(1, "")
	rig.Write(t, filepath.Join(upgraded.Etc(), "people.d", "ann"), "")
	viewer := run(upgraded, "creds", "token", "ann")
	_, link, _ := strings.Cut(run(upgraded, "login", "ann"), "link=")
	client := &http.Client{Timeout: rig.Patience, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	letsIn := func(n *rig.Node, field, text string) bool {
		res, err := client.PostForm("http://"+n.Addr+":8080/login", url.Values{field: {text}})
		if err != nil {
			return false
		}
		defer res.Body.Close()
		return len(res.Cookies()) > 0
	}
	rig.Until(t, "the upgraded node lets ann in", func() bool { return letsIn(upgraded, "token", viewer) })
	rig.Until(t, "both let the operator in", func() bool { return letsIn(old, "token", operator) && letsIn(upgraded, "token", operator) })
	if letsIn(old, "token", viewer) || letsIn(old, "token", strings.Replace(viewer, "-person-", "-token-", 1)) || letsIn(old, "token", link) || letsIn(old, "link", link) {
		t.Error("a node of the last release makes a viewer an operator")
	}
	rig.Until(t, "a silence is stored", func() bool { _, code := old.Run("silence", "db1", "--for", "1h"); return code == 0 })
	file := filepath.Join(old.Etc(), "hosts.d", name, "tcp")
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	rig.Write(t, file, string(text)+"note: edited\n")
	rig.Until(t, "the audit has the login, the silence and the edit", func() bool {
		out, _ := upgraded.Run("audit")
		return strings.Contains(out, "logged in") && strings.Contains(out, "silenced db1") && strings.Contains(out, "changed "+name+"/tcp")
	})
}
