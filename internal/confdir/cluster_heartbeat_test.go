package confdir

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestHeartbeatURL(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		value  string
		mode   fs.FileMode
		secret string
		names  []string
	}{
		{"{{secret.heartbeat}}", 0o644, "heartbeat", []string{"heartbeat"}},
		{"https://hc.test/hush", 0o640, events.HeartbeatSecret, nil},
		{"https://hc.test/hush/{{secret.id}}", 0o644, events.HeartbeatSecret, []string{"id"}},
		{"{{secret.base}}/hush", 0o644, events.HeartbeatSecret, []string{"base"}},
	} {
		s, problems := Read(oneFile(ClusterFile, fmt.Sprintf("heartbeat_url: %q", c.value), c.mode), Defaults{})
		if len(problems) > 0 || s.Cluster == nil {
			t.Fatalf("%s: %v", c.value, problems)
		}
		if s.Cluster.Heartbeat != c.secret || !slices.Equal(s.Cluster.HeartbeatNames, c.names) || strings.Contains(fmt.Sprint(*s.Cluster), "hush") {
			t.Errorf("%s: got %+v", c.value, s.Cluster)
		}
		if own := s.Values[events.HeartbeatSecret].Reveal(); (own == c.value) != (c.secret == events.HeartbeatSecret) {
			t.Errorf("%s: the file's own secret is %q", c.value, own)
		}
	}
}

// The address belongs to its file: it stays while the file is bad, and goes when another file is copied over it.
func TestHeartbeatGoesWithItsFile(t *testing.T) {
	t.Parallel()
	old, _ := Read(oneFile(ClusterFile, "smtp_url: smtp://a:b@mail\nheartbeat_url: https://hc.test/old", 0o600), Defaults{})
	bad, problems := Read(oneFile(ClusterFile, "heartbeat_url: https://hc.test/new\nhttps: yes", 0o600), Defaults{})
	kept := Keep(old, bad, problems)
	if kept.Values[events.HeartbeatSecret].Reveal() != "https://hc.test/old" || kept.Values[events.ClusterSecret].Reveal() != "b" {
		t.Errorf("kept %+v", kept.Secrets)
	}
	other, _ := Read(oneFile(ClusterFile, "mail_from: a@example.com", 0o644), Defaults{})
	if got := old.With(other).Secrets; len(got) > 0 {
		t.Errorf("after the copy: %+v", got)
	}
}
