//go:build netns

package netns

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// uplinkFailures has both ways to fail, each with all kinds of resolvers.
var uplinkFailures = map[string]variant{
	"silent-resolver_silent":        {failure: silently, resolver: insideSilent},
	"silent-resolver_servfail":      {failure: silently, resolver: insideServfail},
	"silent-resolver_outside":       {failure: silently, resolver: outside},
	"unreachable-resolver_silent":   {failure: unreachable, resolver: insideSilent},
	"unreachable-resolver_servfail": {failure: unreachable, resolver: insideServfail},
	"unreachable-resolver_outside":  {failure: unreachable, resolver: outside},
}

// goOffline cuts the uplink for some time. It returns when all checks have been up twice, so no run from that time is left.
func (o *office) goOffline(d time.Duration) {
	o.t.Helper()
	o.cutUplink()
	time.Sleep(d)
	o.mendUplink()
	o.awaitRuns(2, "up", isUp, o.public)
}

// The uplink fails for 3 s, and later for 20 s. No outage is stored, and she gets no mail.
func TestUplinkFailsBriefly(t *testing.T) {
	t.Parallel()
	for name, v := range uplinkFailures {
		t.Run(name, func(t *testing.T) {
			o := newOffice(t, v)
			for _, d := range []time.Duration{3 * time.Second, 20 * time.Second} {
				t.Logf("the uplink fails for %v", d)
				o.goOffline(d)
				o.wantNobodyBlamed()
			}
			o.awaitRuns(3, "up", isUp, o.public) // A mail about dmonitor itself may wait for a minute.
			o.wantMailsAtMost(0)
		})
	}
}

// The uplink fails for three minutes. No outage is stored. She learns that the node was offline, in two mails at most.
func TestUplinkFailsForMinutes(t *testing.T) {
	t.Parallel()
	variants := maps.Clone(uplinkFailures)
	variants["silent-mail_outside"] = variant{failure: silently, resolver: outside, mailOutside: true}
	for name, v := range variants {
		t.Run(name, func(t *testing.T) {
			o := newOffice(t, v)
			o.goOffline(3 * time.Minute)
			o.wantNobodyBlamed()
			rig.Until(t, "a mail says OFFLINE", func() bool { return len(o.subjects("OFFLINE")) > 0 })
			o.awaitRuns(2, "up", isUp, o.public) // Further mails may be on their way.
			o.wantNobodyBlamed()
			o.wantMailsAtMost(2)
			t.Logf("she got %q", o.allSubjects())
		})
	}
}

// The node starts again while it is offline, so the new process has never seen the Internet. It blames no host either.
func TestUplinkFailsAndNodeRestarts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		variant
		end func(*rig.Node)
	}{
		"stopped": {variant{failure: silently, resolver: insideSilent}, (*rig.Node).Stop},
		"killed":  {variant{failure: unreachable, resolver: outside}, (*rig.Node).Kill},
	} {
		t.Run(name, func(t *testing.T) {
			o := newOffice(t, c.variant)
			o.cutUplink()
			o.awaitRuns(1, "not up", isNotUp, o.public)
			o.wantNobodyBlamed()

			t.Log("the node restarts")
			c.end(o.node)
			o.node.Start()
			o.node.AwaitReady()
			o.awaitRuns(2, "not up", isNotUp, o.public)
			o.mendUplink()
			o.awaitRuns(2, "up", isUp, o.public)
			o.wantNobodyBlamed()
		})
	}
}

// The uplink works, but the resolver answers nothing. Own plugins then fail for every name, and that is no host's fault.
func TestUplinkWorksWithoutResolver(t *testing.T) {
	o := newOffice(t, variant{})
	o.names.set(answersNothing)
	named := slices.DeleteFunc(slices.Clone(o.public), func(t target) bool { return !t.byName() })
	o.awaitRuns(2, "not up", isNotUp, named)
	o.names.set(works)
	o.awaitRuns(2, "up", isUp, o.public)
	o.wantNobodyBlamed()
}

// While all is well, the node asks one canary in ten minutes at most. This test is shorter than that.
func TestUplinkCostsOneCanary(t *testing.T) {
	o := newOffice(t, variant{})
	for range 6 { // Each round has its own time limit.
		o.awaitRuns(1, "up", isUp, o.public)
	}
	// On a busy machine, a lookup may take over a second. Then the node rightly asks whether its resolver works.
	slowRuns := slices.DeleteFunc(slices.Clone(o.results.since(0)), func(r events.Result) bool { return r.Elapsed.Duration() < time.Second })
	canaries := o.names.seenCanaries()
	t.Logf("%d runs were slow, and the resolver saw the canaries %q", len(slowRuns), canaries)
	if limit := 1 + len(slowRuns); len(canaries) > limit {
		t.Errorf("the node asked %d canaries, want %d at most", len(canaries), limit)
	}
	o.wantMailsAtMost(0)
}
