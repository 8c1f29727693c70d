package view

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Status says which nodes still need the old cluster key, and when that key was removed too early.
func TestOldSecrets(t *testing.T) {
	t.Parallel()
	older, newer := key.New(), key.New()
	ringOf := func(keys ...string) *key.Ring {
		ring, err := key.Parse("cluster.key", []byte(strings.Join(keys, "\n")))
		if err != nil {
			t.Fatal(err)
		}
		return ring
	}
	sealed := func(k string) events.Recipient {
		text, err := ringOf(k).Seal([]byte("geheim"), "slack/ops")
		if err != nil {
			t.Fatal(err)
		}
		return events.Recipient{Address: "slack/ops", Sealed: text, Edited: time.Unix(1, 0)}
	}
	for name, tc := range map[string]struct {
		ring *key.Ring
		key  string
		want string
	}{
		"nothing has changed":       {ringOf(older), older, ""},
		"the new key is second":     {ringOf(older, newer), older, ""},
		"tokyo has not changed yet": {ringOf(newer, older), older, "keep the old line in cluster.key: the settings of slack/ops are encrypted with that key"},
		"tokyo has changed":         {ringOf(newer, older), newer, ""},
		"removed too early":         {ringOf(newer), older, "only tokyo can notify slack/ops"},
		"no key here":               {nil, older, ""},
	} {
		all := []events.Contribution{{Node: "tokyo", Channels: []events.Recipient{sealed(tc.key)}}, {Node: "osaka"}}
		s := Status{recipients: channelRecipients(all, events.Merge(all)), ring: tc.ring}
		found := s.findOldSecrets(time.Time{})
		if len(found) == 0 && tc.want == "" {
			continue
		}
		if len(found) != 1 || tc.want == "" || !strings.Contains(found[0].Text, tc.want) || !strings.Contains(found[0].Remedy, "tokyo") {
			t.Errorf("%s: %+v, want %q", name, found, tc.want)
		}
	}
}
