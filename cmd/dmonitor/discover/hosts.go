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

// hostsOf returns the hosts that should work now, sorted, and each once.
func hostsOf(objects []object, now time.Time) []string {
	var hosts []string
	for _, o := range objects {
		isNew := now.Sub(o.Metadata.Created) < minAge
		if isNew || !o.Metadata.Deleted.IsZero() {
			continue
		}
		hosts = append(hosts, o.Spec.Hostnames...)
		for _, rule := range o.Spec.Rules {
			hosts = append(hosts, rule.Host)
		}
	}
	hosts = slices.DeleteFunc(hosts, func(host string) bool { return events.ValidateHost(host) != nil }) // wildcards, and empty names
	slices.Sort(hosts)
	return slices.Compact(hosts)
}
