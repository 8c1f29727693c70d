package key

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A proof is good for one node at one site, with any accepted key, and travels in a credentials file.
func TestSiteProof(t *testing.T) {
	t.Parallel()
	ring, other := ringOf(t, 1), ringOf(t, 2)
	file, made, err := ring.MintAt("tokyo-1", "tokyo", time.Now(), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	c, err := ParseCreds("test", file)
	if err != nil || c.Site != "tokyo" || c.SiteProof == "" || c.SiteProof != made.SiteProof || c.Kind != events.CredentialProber {
		t.Fatalf("%+v, %v", c, err)
	}
	for name, tc := range map[string]struct {
		ring       *Ring
		node, site string
		want       bool
	}{
		"its own site":         {ring, "tokyo-1", "tokyo", true},
		"another site":         {ring, "tokyo-1", "frankfurt", false},
		"another node":         {ring, "tokyo-2", "tokyo", false},
		"another cluster":      {other, "tokyo-1", "tokyo", false},
		"without a key":        {nil, "tokyo-1", "tokyo", false},
		"the names cut apart":  {ring, "tokyo", "1tokyo", false},
		"while the key is new": {ringOf(t, 3, 1), "tokyo-1", "tokyo", true},
	} {
		if got := tc.ring.ProvesSite(tc.node, tc.site, c.SiteProof); got != tc.want {
			t.Errorf("%s: %v", name, got)
		}
	}
	if ring.ProvesSite("a", "b", "") || (*Ring)(nil).SiteProof("a", "b") != "" {
		t.Error("nothing proves a site")
	}
}
