package quiet

import "github.com/dmonitor/dmonitor/pkg/events"

// Acknowledgements returns the acknowledgement of each open outage that has one, in any order.
func (b *Book) Acknowledgements() (all []events.Remark) {
	for c := range b.checks {
		if x := b.last(c); b.Down(c) && x.acknowledged() {
			all = append(all, *x.acknowledge)
		}
	}
	return all
}
