//go:build netns

package netns

import (
	"slices"
	"testing"
	"time"
)

// pick returns the first public host that has a certain check.
func (o *office) pick(test string, byName bool) target {
	return o.public[slices.IndexFunc(o.public, func(t target) bool { return t.Test == test && t.byName() == byName })]
}

const byName, byAddress = true, false

// A node that abstains while it is offline still reports every real outage.
func TestUplinkHidesNothing(t *testing.T) {
	t.Parallel()
	t.Run("all_hosts_go_dark", allHostsGoDark)
	t.Run("host_dies_without_resolver", hostDiesWithoutResolver)
	t.Run("host_in_LAN_dies", hostInLANDies)
	t.Run("host_died_meanwhile", hostDiedMeanwhile)
}

// No host answers any more, but the resolver shows that the uplink works.
func allHostsGoDark(t *testing.T) {
	o := newOffice(t, variant{})
	o.darken(o.public)
	o.awaitNotified(o.public)
	if wrong := o.subjects("OFFLINE"); len(wrong) > 0 {
		t.Errorf("the uplink works, but she got %q", wrong)
	}
}

// The canary gets no answer, but other hosts show that the uplink works.
func hostDiesWithoutResolver(t *testing.T) {
	o := newOffice(t, variant{})
	o.names.set(answersNothing)
	o.awaitRuns(1, "not up", isNotUp, []target{o.pick("http", byName)})
	dead := []target{o.pick("http", byAddress)}
	o.darken(dead)
	o.awaitNotified(dead)
}

// The node needs no uplink to see its LAN. The mail comes while it is still offline.
func hostInLANDies(t *testing.T) {
	o := newOffice(t, variant{})
	o.cutUplink()
	o.awaitRuns(1, "not up", isNotUp, o.public)
	o.faults(cut(one, web)...)
	o.awaitNotified(lanTargets)
}

// Hosts die while the node is offline, and are still dead when the uplink returns.
func hostDiedMeanwhile(t *testing.T) {
	o := newOffice(t, variant{})
	dead := []target{o.pick("http", byName), o.pick("ping", byAddress), o.pick("own-curl", byName)}
	o.cutUplink()
	o.darken(dead)
	time.Sleep(90 * time.Second) // After a minute, being offline is a problem of its own.
	o.mendUplink()
	alive := slices.DeleteFunc(slices.Clone(o.public), func(t target) bool { return slices.Contains(dead, t) })
	o.awaitRuns(2, "up", isUp, alive)
	o.awaitNotified(dead)
}
