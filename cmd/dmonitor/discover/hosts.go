package discover

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// minAge is the time that a new object has to get its names into DNS, and its certificate.
const minAge = 10 * time.Minute

// object has what we read of an Ingress or an HTTPRoute.
type object struct {
	Metadata struct {
		Created time.Time `json:"creationTimestamp"`
		Deleted time.Time `json:"deletionTimestamp"` // set while a controller removes the load balancer, which may take minutes
	} `json:"metadata"`
	Spec struct {
		Hostnames []string `json:"hostnames"` // of an HTTPRoute
		Rules     []struct {
			Host string `json:"host"` // of an Ingress; empty for a rule that takes any name
		} `json:"rules"`
	} `json:"spec"`
}

// hostsOf returns the hosts that should work now, sorted, and each once. A host on the last list doesn't wait, although its object is new:
// somebody may have installed a broken release again.
func hostsOf(objects []object, last []string, now time.Time) []string {
	known := make(map[string]bool, len(last))
	for _, host := range last {
		known[host] = true
	}
	var hosts []string
	for _, o := range objects {
		if !o.Metadata.Deleted.IsZero() {
			continue
		}
		names := slices.Clone(o.Spec.Hostnames)
		for _, rule := range o.Spec.Rules {
			names = append(names, rule.Host)
		}
		if isNew := now.Sub(o.Metadata.Created) < minAge; isNew {
			names = slices.DeleteFunc(names, func(host string) bool { return !known[host] })
		}
		hosts = append(hosts, names...)
	}
	hosts = slices.DeleteFunc(hosts, func(host string) bool { return events.ValidateHost(host) != nil }) // wildcards, and empty names
	slices.Sort(hosts)
	return slices.Compact(hosts)
}
