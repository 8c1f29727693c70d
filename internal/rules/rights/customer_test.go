package rights

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhichPagesACustomerSees(t *testing.T) {
	source := events.Contribution{Node: "n", Hosts: []events.HostFile{{Host: "www.acme.test", Groups: []string{"acme"}}}}
	for _, host := range []string{"www.acme.test", "www.rival.test"} {
		source.Checks = append(source.Checks, events.Definition{Host: host, Test: "http"})
	}
	catalog := events.Merge([]events.Contribution{source})
	for _, c := range []struct {
		rule, hosts, checks string
		want                bool
	}{
		{"her group", "@acme", "@acme", true},
		{"a check in her group", "@acme", "www.acme.test/http", true},
		{"a group whose hosts are all hers", "*.acme.test", "@acme", true},
		{"a glob that matches only her hosts", "@acme", "*.acme.test", true},
		{"her host, which has no check yet", "*.acme.test", "new.acme.test", true},
		{"another customer's page", "@acme", "www.rival.test", false},
		{"a page that she shares", "@acme", "@acme www.rival.test", false},
		{"a glob that matches other hosts, too", "@acme", "www.*", false},
		{"a page with another customer's removed host", "@acme", "@acme old.rival.test", false},
		{"a page without checks", "@acme", "", false},
	} {
		page := events.StatusPage{Components: []events.Component{{Name: "by hand"}, {Name: "web", Checks: strings.Fields(c.checks)}}}
		if got := (Grant{Role: events.Viewer, Hosts: strings.Fields(c.hosts), Catalog: &catalog}).Covers(&page); got != c.want {
			t.Errorf("%s: %t", c.rule, got)
		}
	}
}
