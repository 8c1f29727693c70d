package incident

import (
	"context"
	"reflect"
	"slices"

	"github.com/dmonitor/dmonitor/internal/view/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// readDepartures adds to the last facts the departures that a new catalog causes, and those that are stored. Only a desk that has seen a host
// in its group can notice that it has left.
func (d *Desk) readDepartures(ctx context.Context, cat events.Catalog) error {
	stored, err := d.store.Departures(ctx)
	var known []customer.Departure
	for _, some := range d.last.Departures {
		known = append(known, some...)
	}
	if !reflect.DeepEqual(d.last.Catalog.Groups, cat.Groups) {
		known = append(known, d.last.Leaving(cat.Groups)...)
	}
	known = slices.DeleteFunc(known, func(one customer.Departure) bool {
		return one.Unstored && cat.Groups.Has(one.Group, one.Host) || !one.Unstored && err == nil
	})
	all := map[string][]customer.Departure{}
	for _, one := range append(stored, known...) {
		if !slices.ContainsFunc(all[one.Outage], func(first customer.Departure) bool { return first.Group == one.Group }) {
			all[one.Outage] = append(all[one.Outage], one)
		}
		if d.last.Departures[one.Outage] == nil {
			d.outages.again()
		}
	}
	d.last.Departures = all
	return err
}
