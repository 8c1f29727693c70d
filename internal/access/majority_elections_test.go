//go:build elections

package access

import (
	"net/http/httptest"
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// A node without a majority lets people in and out, also after a restart. The others and the audit learn of it when they are back.
func TestWithoutAMajority(t *testing.T) {
	c, ring := bustest.New(t, 3), bustest.NewRing(t)
	configure(t, c.Bus(0), ann)
	data := c.Options(0).Data
	alone, other := start(t, c.Bus(0), ring, data), start(t, c.Bus(1), ring, "")
	testkit.Eventually(t, "both know ann", func() bool {
		return !slices.ContainsFunc([]*node{alone, other}, func(n *node) bool { _, _, err := n.token(t.Context(), tokenOf(ring, "ann")); return err != nil })
	})
	c.Cut(0)
	ended, lasting, link := alone.logIn(tokenOf(ring, "ann")), alone.logIn(tokenOf(ring, "ann")), newLink(ring, "ann")
	alone.LogOut(httptest.NewRecorder(), request("/", ended))
	if err := alone.useLink(link); err != nil {
		t.Fatal(err)
	}
	alone.stop()
	c.Stop(0)
	c.Open(0)
	c.Cut(0)
	alone = start(t, c.Bus(0), ring, data)
	if alone.role(lasting) != Editor || alone.role(ended) != "" || alone.useLink(link) == nil {
		t.Errorf("after a restart, a session is %q and an ended one %q, or the link works again", alone.role(lasting), alone.role(ended))
	}
	c.Heal(0)
	testkit.Eventually(t, "the audit has three logins and a logout", func() bool { return len(logins(t, c.Bus(1))) == 4 })
	testkit.Eventually(t, "the other node knows of the logout", func() bool { return other.role(ended) == "" })
	if other.role(lasting) != Editor || other.useLink(link) == nil {
		t.Error("the other node refuses the session, or accepts the link")
	}
}
