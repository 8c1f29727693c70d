package arbiter

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
)

// Without a proof, a node votes only for a site that no other node proves to be at.
func TestSiteClaims(t *testing.T) {
	t.Parallel()
	var c siteClaims
	runs := func(string) bool { return true }
	want := func(step, node, site string, want bool) {
		t.Helper()
		if got := c.accepts(node, site, runs); got != want {
			t.Errorf("%s: %s at %s: %v, want %v", step, node, site, got, want)
		}
	}
	want("nobody is known", "thief", "fra", true)
	c.record("fra-1", "fra", true)
	want("somebody proves it", "fra-1", "fra", true)
	want("a node that never announced itself", "thief", "fra", false)
	c.record("thief", "own", false)
	want("its own site", "thief", "own", true)
	want("another site in its results", "thief", "fra", false)
	c.record("thief", "fra", false)
	want("another site in both", "thief", "fra", false)
	runs = func(node string) bool { return node != "fra-1" }
	want("about a check that only it runs", "thief", "fra", true)
	runs = func(string) bool { return true }
	c.record("fra-2", "fra", true)
	want("with a proof", "fra-2", "fra", true)
	c.record("old", "fra", false)
	c.members = map[string]string{"old": ""}
	want("a member of an older release", "old", "fra", true)
	c.gone("fra-1")
	c.gone("fra-2")
	want("only the old member is left", "thief", "fra", false)
	c.gone("old")
	want("nobody else is left", "thief", "fra", true)
}

// The problem is that of the node without a proof, not that of the member that reports it.
func TestSiteProblemNamesItsNode(t *testing.T) {
	t.Parallel()
	problems := &problemtest.List{}
	a := &Arbiter{node: "fra", problems: problems}
	a.claims.members = map[string]string{"fra": ""}
	a.claims.record("fra", "eu", true)
	a.claims.record("far", "eu", false)
	a.reportSites()
	if p := problems.At("site far"); p.Node != "far" {
		t.Errorf("%+v", problems)
	}
}
