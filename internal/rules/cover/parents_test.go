package cover

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// network has checks such as "gw/ping gw/ssh", and the parents of hosts.
func network(checks string, parents map[string]string) events.Catalog {
	c := events.Catalog{Checks: map[events.Check]events.Definition{}, Hosts: map[string]events.HostFile{}}
	for name := range strings.FieldsSeq(checks) {
		host, test, _ := strings.Cut(name, "/")
		check := events.Check{Host: host, Test: test}
		c.Checks[check] = events.Definition{Check: check}
	}
	for host, names := range parents {
		c.Hosts[host] = events.HostFile{Parents: strings.Fields(names)}
	}
	return c
}

func TestParents(t *testing.T) {
	type behind = map[string]string
	for rule, c := range map[string]struct {
		parents behind
		want    string
	}{
		"a host counts by its ping":         {behind{"db": "gw"}, "[gw/ping]"},
		"without one, by all its checks":    {behind{"db": "vpn"}, "[vpn/ssh]"},
		"a check counts alone":              {behind{"db": "gw/ssh vpn"}, "[gw/ssh vpn/ssh]"},
		"a parent that isn't checked":       {behind{"db": "gw switch"}, "[]"},
		"a check that doesn't exist":        {behind{"db": "gw vpn/https"}, "[]"},
		"a parent that is behind the host":  {behind{"db": "gw", "gw": "vpn/ssh", "vpn": "db"}, "[]"},
		"a circle of which it is no member": {behind{"db": "gw", "gw": "vpn", "vpn": "gw"}, "[gw/ping]"},
	} {
		e := NewExcuses()
		e.Catalog(network("gw/ping gw/ssh vpn/ssh db/ping", c.parents), hour(0))
		if got := fmt.Sprint(Parents(&e.catalog, "db", e.checksOf)); got != c.want {
			t.Errorf("%s: got %s, want %s", rule, got, c.want)
		}
	}
}

// A check without recipients goes to the operators, so they have to hear of its parent.
func TestAParentCoversAnOrphanOnlyIfTheOperatorsHearOfIt(t *testing.T) {
	for to, want := range map[string]bool{"": true, "ops@example.com": true, "net@example.com": false} {
		c := network("db/sync gw/ping", nil)
		c.Recipients = []events.Recipient{{Address: "ops@example.com", Operator: true, Hosts: []string{"other"}}}
		c.Checks[gateway] = events.Definition{Check: gateway, Recipients: strings.Fields(to)}
		if got := HaveRecipientsOf(&c, job, []events.Check{gateway}); got != want {
			t.Errorf("the parent notifies %q: got %v", to, got)
		}
	}
}

// A registry answers while the host is dead, and must not be asked whenever something behind that host fails.
func TestDomainCheckIsNoParent(t *testing.T) {
	web, domain := events.Check{Host: "acme.example", Test: "https"}, events.Check{Host: "acme.example", Test: "domain"}
	c := events.Merge([]events.Contribution{{
		Node: "a", Checks: []events.Definition{{Check: web, Plugin: "https"}, {Check: domain, Plugin: "domain"}},
		Hosts: []events.HostFile{{Host: "shop", Parents: []string{"acme.example"}}},
	}})
	if got := Parents(&c, "shop", c.Matching); len(got) != 1 || got[0] != web {
		t.Errorf("got %v", got)
	}
}
