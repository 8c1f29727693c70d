//go:build upgrade

package upgrade

import (
	"net/http"
	"os/exec"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Somebody pastes a list during an upgrade. The old nodes take its checks, a paused check of a certificate, and a page with a monthly mail.
// The list's group holds on all nodes.
func TestManyWebsitesNextToTheLastRelease(t *testing.T) {
	t.Parallel()
	s, old, today := mixed(t, "web.example")
	write(t, today, "people.d/eva", "role: admin\n", 0o644)
	token := prints(t, today, "creds token eva")
	for _, n := range s.nodes {
		write(t, n, "editors.yaml", "networks: [127.0.0.0/8]\n", 0o644)
	}
	rig.Until(t, "a check of a certificate is stored", func() bool {
		return call(t, today, token, "PUT /checks/127.0.0.21/tls", "plugin: cert\n")/100 == 2
	})
	if code := call(t, today, token, "POST /checks/127.0.0.21/tls/pause", ""); code != http.StatusOK {
		t.Fatalf("the pause gets %d", code)
	}

	cmd := exec.CommandContext(t.Context(), rig.Binary(t), "add", "-", "--no-domains", "--group", "acme")
	cmd.Env, cmd.Stdin = today.Environ(), strings.NewReader("http://127.0.0.21:9/\nhttp://127.0.0.22:9/\n")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	prints(t, old, "checks @acme", "127.0.0.21/web", "127.0.0.22/web")
	write(t, today, "status.d/shop/page", "components: {Websites: 127.0.0.22}\nrecipients: owner@example.com\nreport: monthly\n", 0o644)
	shows(t, old, "Websites")
}
