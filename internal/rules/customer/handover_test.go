package customer

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// An incident follows its outage to a new component, even if that has another outage too.
func TestHandoverBesideAnotherOutage(t *testing.T) {
	w := newWorld(t)
	w.component(0).Checks = []string{"www2"}
	w.page(-1)
	w.down(0, www1)
	w.down(0, www2)
	w.page(3)
	*w.component(0) = events.Component{Name: "Site", Checks: []string{"www*"}}
	w.page(30)
	w.want(40, "major operational; open detected@2 detected@30")
}

// A component is down in one incident only. The other one claims no recovery.
func TestMergingComponentsOfTwoIncidents(t *testing.T) {
	w := newWorld(t)
	w.down(0, www1)
	w.down(20, card)
	w.page(25)
	w.Catalog.Pages[0].Components = []events.Component{{Name: "All", Checks: []string{"www1", "pay"}}, {Name: "Phone"}}
	w.page(30)
	w.want(40, "major operational; open detected@2 detected@30; over detected@22 closed@32")
}

// A component that has had the outage all along, excused by maintenance, doesn't get it in retrospect.
func TestNoHandoverIntoThePast(t *testing.T) {
	w := newWorld(t)
	w.down(0, card)
	w.page(3)
	w.silence("pay", 0, 100, "public:")
	w.component(0).Checks = []string{"pay"}
	w.page(10)
	w.component(1).Checks = nil
	w.page(30)
	w.want(40, "maintenance operational; over detected@2 closed@32")
}
