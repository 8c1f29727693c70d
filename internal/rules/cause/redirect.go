package cause

import (
	"net/netip"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// findOtherHost returns the host to which a redirect or a later request has led all nodes that fail; empty if there is no such host.
func (f *facts) findOtherHost() string {
	var hosts []string
	for _, v := range f.Votes {
		if v.Vote == events.Down && v.Probe != nil && !f.isPending(v) {
			hosts = append(hosts, v.Probe.Host)
		}
	}
	hosts = slices.Compact(hosts)
	if len(hosts) != 1 {
		return ""
	}
	return hosts[0]
}

// turnToOtherHost lets the rules speak of the other host. Only the failing runs say something about it. The traces, the other checks and the
// addresses that have worked are those of the check's own host, so they are dropped.
func (f *facts) turnToOtherHost() {
	f.Traces = nil
	f.Tried = nil
	f.Results = slices.DeleteFunc(slices.Clone(f.Results), func(r Result) bool { return r.Test != f.Test })
	for i := range f.Results {
		f.Results[i].Worked = netip.Addr{}
	}
	for i, v := range f.Votes {
		if v.Probe == nil || v.Probe.Host != f.otherHost {
			continue
		}
		p := *v.Probe
		p.Elsewhere = false
		p.Others = nil
		f.Votes[i].Probe = &p
	}
}

// otherHostSilent claims no more than a silent port. Nobody traces or pings the other host, so it may also be off, or out of reach.
func otherHostSilent(f *facts) string {
	if f.otherHost == "" || !f.nowhere() || !f.unreached() {
		return ""
	}
	return f.who("gets", "get") + " no answer " + f.door().at() + "."
}
