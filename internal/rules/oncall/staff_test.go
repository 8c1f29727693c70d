package oncall

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Even if nobody else is left, customers get no outage.
func TestCustomersAreNoStaff(t *testing.T) {
	t.Parallel()
	off := []string{"off"}
	c := events.Catalog{
		Recipients: []events.Recipient{
			{Address: "ann@example.com"},
			{Address: "rota/missing", Operator: true},
			{Address: "slack/customers", Hosts: off},
			{Address: "slack/office", Hosts: off},
			{Address: "slack/partners", Hosts: off},
		},
		Pages: []events.StatusPage{{Recipients: []string{"ann@example.com", "slack/customers"}}, {Login: true, Recipients: []string{"slack/partners"}}},
	}
	want := []string{"ann@example.com", "slack/office"}
	if to, _ := People(c, "rota/missing", time.Unix(1e9, 0)); !slices.Equal(to, want) || !slices.Equal(Staff(c), want) {
		t.Errorf("notified: %v; staff: %v", to, Staff(c))
	}
}
