package proc

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A node knows the settings of a channel if it has the key that they were encrypted with, or the file.
func TestChannelSettings(t *testing.T) {
	t.Parallel()
	ringOf := func() *key.Ring {
		ring, err := key.Parse("cluster.key", []byte(key.New()))
		if err != nil {
			t.Fatal(err)
		}
		return ring
	}
	ring, dir := ringOf(), t.TempDir()
	seal := func(r *key.Ring) string {
		sealed, err := r.Seal(events.ChannelSettings{URL: "https://sealed.example"}.Reveal(), "slack/ops")
		if err != nil {
			t.Fatal(err)
		}
		return sealed
	}
	if err := os.MkdirAll(filepath.Join(dir, "alert.d/slack"), 0o750); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"file": "url: https://file.example", "bad": "ulr: https://file.example"} {
		if err := os.WriteFile(filepath.Join(dir, "alert.d/slack", name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, tc := range []struct {
		name string
		ring *key.Ring
		r    events.Recipient
		url  string
		err  string
	}{
		{"a mail address", nil, events.Recipient{Address: "ops@example.com"}, "", ""},
		{"nothing to know", nil, events.Recipient{Address: "pager/ops"}, "", ""},
		{"encrypted", ring, events.Recipient{Address: "slack/ops", Sealed: seal(ring)}, "https://sealed.example", ""},
		{"encrypted with another key", ring, events.Recipient{Address: "slack/ops", Sealed: seal(ringOf())}, "", "cluster key that is not accepted here"},
		{"encrypted, and without a key", nil, events.Recipient{Address: "slack/ops", Sealed: seal(ring)}, "", "cluster key that is not accepted here"},
		{"in a file", nil, events.Recipient{Address: "slack/file", Holder: "tokyo"}, "https://file.example", ""},
		{"in the same file on two nodes", nil, events.Recipient{Address: "slack/file", Holder: "osaka"}, "https://file.example", ""},
		{"on another node", nil, events.Recipient{Address: "slack/ops", Holder: "osaka"}, "", "without a cluster key they stay on node osaka"},
		{"in a bad file", nil, events.Recipient{Address: "slack/bad", Holder: "tokyo"}, "", `alert.d/slack/bad:1: unknown key "ulr"`},
	} {
		p := &Process{Env: Env{Node: "tokyo", Config: dir}, key: &keyring{}}
		p.key.ring.Store(tc.ring)
		s, err := p.ChannelSettings(tc.r)
		if s.URL != tc.url || (err == nil) != (tc.err == "") || err != nil && (!errors.Is(err, events.ErrNoSettings) || !strings.Contains(err.Error(), tc.err)) {
			t.Errorf("%s: %s, %v", tc.name, s.Reveal(), err)
		}
	}
}
