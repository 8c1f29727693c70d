//go:build cluster

package cluster

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// hook is a service that receives webhooks. It refuses requests without the token.
type hook struct {
	*httptest.Server
	mu  sync.Mutex
	got []events.Notification
}

func newHook(t *testing.T) *hook {
	h := &hook{}
	h.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var n events.Notification
		if err := json.NewDecoder(r.Body).Decode(&n); err != nil || r.Header.Get("Authorization") != "Bearer s3cret-token" {
			http.Error(w, "no such token", http.StatusUnauthorized)
			return
		}
		h.mu.Lock()
		defer h.mu.Unlock()
		h.got = append(h.got, n)
		fmt.Fprintf(w, `{"reference":"ticket-%d"}`, len(h.got))
	}))
	t.Cleanup(h.Close)
	return h
}

// messages returns each message as "state previous".
func (h *hook) messages() (all []string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, n := range h.got {
		all = append(all, strings.TrimSpace(n.State+" "+n.Previous))
	}
	return all
}

// smsProgram returns the program that docs/reference/channels.md shows.
func smsProgram(t *testing.T) string {
	t.Helper()
	page, err := os.ReadFile("../../docs/reference/channels.md")
	if err != nil {
		t.Fatal(err)
	}
	m := regexp.MustCompile("(?s)```sh\n(#!/bin/sh\n# /etc/dmonitor/plugins/notify_sms.*?)```").FindSubmatch(page)
	if m == nil {
		t.Fatal("docs/reference/channels.md doesn't show notify_sms any more")
	}
	return string(m[1])
}

// executable writes a program.
func executable(t *testing.T, path, text string) {
	t.Helper()
	rig.Write(t, path, text)
	if err := os.Chmod(path, 0o755); err != nil {
		t.Fatal(err)
	}
}

// notified finds who was notified in the output of dmonitor why.
var notified = regexp.MustCompile(`notified [^;"]*? at `)

// A host goes down, a node dies, and the host comes back. Each channel gets one message about the outage and one about its end, whichever
// node sends it. Only the first node has the recipients' files; the others get the secrets encrypted.
func TestChannels(t *testing.T) {
	t.Parallel()
	s, h := rig.SetStage(t, 3, interval), newHook(t)
	bin := t.TempDir()
	modem := filepath.Join(bin, "sent")
	executable(t, filepath.Join(bin, "gammu"), "#!/bin/sh\necho \"$*\" >>"+modem+"\necho 'Sending SMS 1/1....OK, message reference=208'\n")
	holders := s.Nodes[:1]
	if rig.Key() == "" { // Then the secrets stay on the node that has the file.
		holders = s.Nodes
	}
	for _, n := range holders {
		for name, text := range map[string]string{
			"webhook/tickets": "url: " + h.URL + "\nsettings:\n  token: s3cret-token\n",
			"sms/ann":         "settings:\n  number: \"+4915112345678\"\n",
		} {
			path := filepath.Join(n.Etc(), "alert.d", name)
			rig.Write(t, path, text)
			if err := os.Chmod(path, 0o640); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, n := range s.Nodes {
		executable(t, filepath.Join(n.Etc(), "plugins", "notify_sms"), smsProgram(t))
		n.Set("PATH", bin+":"+os.Getenv("PATH"))
		n.Start()
	}
	rig.WaitClients(t, s.Nodes)
	results := rig.Subscribe(t, s.Nodes[1].Addr+":4222", "dmonitor.results.>")
	s.WaitResults(t, results, 3)
	sms := func() []string {
		text, _ := os.ReadFile(modem)
		return strings.Split(strings.TrimSpace(string(text)), "\n")
	}
	s.Host.Down()
	// A node that dies between the message and its record may cause a second one.
	rig.Until(t, "each message is on record", func() bool {
		out, _ := s.Nodes[1].Run("why", "--json", "127.0.0.1/tcp")
		return slices.ContainsFunc(notified.FindAllString(out, -1), func(entry string) bool {
			return strings.Contains(entry, "webhook/tickets") && strings.Contains(entry, "sms/ann") && strings.Contains(entry, "ops@example.com")
		})
	})
	s.Nodes[0].Kill()
	s.WaitResults(t, results, 2)
	s.Up(t)
	rig.Until(t, "each channel has the end", func() bool { return len(h.messages()) > 1 && len(sms()) > 1 })
	s.Settle(t, results, 2)
	if got, want := h.messages(), []string{"DOWN", "UP ticket-1"}; !slices.Equal(got, want) {
		t.Errorf("the webhook got %q, want %q", got, want)
	}
	want := []string{"sendsms TEXT +4915112345678 -text DOWN 127.0.0.1 tcp", "sendsms TEXT +4915112345678 -text UP 127.0.0.1 tcp"}
	if got := sms(); !slices.Equal(got, want) {
		t.Errorf("the modem sent %q, want %q", got, want)
	}
	out, _ := s.Nodes[1].Run("why", "127.0.0.1/tcp")
	for _, to := range []string{"webhook/tickets", "sms/ann", "ops@example.com"} {
		if !strings.Contains(out, to) {
			t.Errorf("dmonitor why doesn't name %s:\n%s", to, out)
		}
	}
	if logs := s.Nodes[1].Log() + s.Nodes[2].Log() + out; strings.Contains(logs, "s3cret") || strings.Contains(logs, "+49151") {
		t.Error("a secret is in the logs, or in the answer of dmonitor why")
	}
}
