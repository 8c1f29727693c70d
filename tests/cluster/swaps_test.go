//go:build cluster

package cluster

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// phone is an ntfy server, and the buttons of the messages that it has got.
type phone struct {
	mu      sync.Mutex
	buttons map[string]string // the address, by the message's title
}

func (p *phone) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var m struct {
		Title   string
		Actions []struct{ Action, URL string }
	}
	body, _ := io.ReadAll(r.Body)
	p.mu.Lock()
	defer p.mu.Unlock()
	if json.Unmarshal(body, &m) == nil && len(m.Actions) > 0 && m.Actions[0].Action == "http" {
		p.buttons[m.Title] = m.Actions[0].URL
	}
	fmt.Fprint(w, `{"id":"x"}`)
}

func (p *phone) button(host string) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	for title, address := range p.buttons {
		if strings.Contains(title, host) {
			return address
		}
	}
	return ""
}

// Bob takes ann's turn on a node that is killed at once. Both are notified of that, once. Then four hosts go down, and his steps are
// notified, never hers. Three outages are acknowledged: by the command, by the link in his mail, and by the button on his phone. His last step
// is notified only of the fourth, which begins last.
func TestSwapAndSteps(t *testing.T) {
	t.Parallel()
	const last = 30 * time.Second
	s, answers := rig.SetStage(t, 3, interval, "DMONITOR_GRACE=1h"), t.TempDir()
	p := &phone{buttons: map[string]string{}}
	ntfy := httptest.NewServer(p)
	defer ntfy.Close()
	files := map[string]string{
		"alert.d/rota/ops": "hosts: ['*.test']\n", "alert.d/ntfy/bob": "hosts: off\nurl: " + ntfy.URL + "/bob\n",
		"oncall.d/ops":          "weekly from 2020-01-06 09:00 Europe/Berlin ann\n",
		"people.d/ann":          "role: operator\nnotify: [ann@example.com]\n",
		"people.d/bob":          fmt.Sprintf("role: operator\nnotify: [bob@example.com, ntfy/bob after 1s, last@example.com after %s]\n", last),
		"plugins/check_planted": fmt.Sprintf("#!/bin/sh\nif [ -e %q/\"$1\" ]; then echo FAIL; else echo OK; fi\n", answers),
	}
	for _, host := range []string{"command", "link", "button", "nobody"} {
		files["hosts.d/"+host+".test/planted"] = "interval: " + interval.String() + "\n"
	}
	for _, n := range s.Nodes {
		n.WriteKey(apiKey())
		for name, text := range files {
			rig.Write(t, filepath.Join(n.Etc(), name), text)
		}
		must(t, os.Chmod(filepath.Join(n.Etc(), "plugins/check_planted"), 0o755))
		must(t, os.Chmod(filepath.Join(n.Etc(), "alert.d/ntfy/bob"), 0o640))
		n.Set("DMONITOR_HTTP_URL", "http://"+s.Nodes[1].Addr+":8080")
		n.Start()
	}
	mails := func(to, about string) (texts []string) {
		for _, m := range s.Inbox.Mails() {
			if slices.Contains(m.To, to+"@example.com") && m.Double == 0 && strings.Contains(m.Subject+m.Parts[0].Text, about) {
				texts = append(texts, m.Parts[0].Text)
			}
		}
		return texts
	}
	rig.Until(t, "bob takes the turn", func() bool {
		_, code := s.Nodes[0].Run("oncall", "take", "ops", "--person", "bob", "--for", "1h")
		return code == 0
	})
	s.Nodes[0].Kill()
	const swapped = "bob instead of ann"
	rig.Until(t, "both are notified of the swap", func() bool { return len(mails("ann", swapped)) > 0 && len(mails("bob", swapped)) > 0 })
	// During an election a node keeps its configuration. One that has a later edit has the swap, too.
	rig.Until(t, "the swap is published", func() bool {
		out, _ := s.Nodes[1].Run("whom", "nobody.test/planted")
		return strings.Contains(out, "bob@example.com")
	})
	rig.Write(t, filepath.Join(s.Nodes[1].Etc(), "hosts.d/later.test/planted"), "")
	for _, n := range s.Nodes[1:] {
		rig.Until(t, n.Addr+" uses a later edit", func() bool { return strings.Contains(n.Log(), `"checks":6,"recipients":3`) })
	}

	post := func(address string) bool {
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, address, nil)
		must(t, err)
		reply, err := http.DefaultClient.Do(r)
		must(t, err)
		return reply.Body.Close() == nil && reply.StatusCode == http.StatusOK
	}
	link := regexp.MustCompile(`http://\S+/ack/\S+`)
	for host, acknowledge := range map[string]func() bool{
		"command.test": func() bool { _, code := s.Nodes[2].Run("ack", "command.test"); return code == 0 },
		"link.test":    func() bool { return post(link.FindString(mails("bob", "on link.test")[0])) },
		"button.test":  func() bool { return post(p.button("button.test")) },
	} {
		rig.Write(t, filepath.Join(answers, host), "")
		rig.Until(t, "two steps are notified of "+host, func() bool { return len(mails("bob", "on "+host)) > 0 && p.button(host) != "" })
		rig.Until(t, host+" is acknowledged", acknowledge)
	}
	rig.Write(t, filepath.Join(answers, "nobody.test"), "")
	rig.Until(t, "the last step is notified", func() bool { return len(mails("last", "nobody.test")) > 0 })
	for _, host := range []string{"command.test", "link.test", "button.test"} {
		if got := mails("last", host); len(got) > 0 {
			t.Errorf("the last step was notified of %s:\n%s", host, got[0])
		}
	}
	if all, about := mails("ann", ""), mails("bob", swapped); len(all) != 1 || len(about) != 1 {
		t.Errorf("ann got %q; of the swap, bob got %q", all, about)
	}
	if out, _ := s.Nodes[1].Run("audit", "--kind", "oncall"); strings.Count(out, "made a swap") != 1 {
		t.Errorf("the audit has:\n%s", out)
	}
}
