package editor

import (
	"encoding/json"

	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// hostRoom is how many bytes the records of one host's checks may have. That is far below events.MaxMessage. The checks of a host are published
// in one message, and if that failed, no change of any stored check would come into force.
const hostRoom = 1 << 20

// room refuses a check for which there is no room beside the others.
func room(all []store.Check, c store.Check) error {
	name := c.Definition.Check
	ofHost := sizeOf(c)
	total := ofHost
	for _, other := range all {
		switch {
		case !events.SameHost(other.Definition.Host, name.Host):
			total += sizeOf(other)
		case other.Definition.Test != name.Test:
			size := sizeOf(other)
			total, ofHost = total+size, ofHost+size
		}
	}
	const remedy = "delete some, or turn them into files with dmonitor export"
	switch {
	case ofHost > hostRoom:
		return refusal.Newf(refusal.Invalid, "the stored checks of %s would take more than %d MiB; %s", name.Host, hostRoom>>20, remedy)
	case total > store.RoomForChecks():
		return refusal.Newf(refusal.Invalid, "the stored checks would take more than %d MiB; %s", store.RoomForChecks()>>20, remedy)
	}
	return nil
}

// sizeOf counts JSON, in which some characters take six bytes. Who changed or paused a check doesn't count, so that can't use up the room.
func sizeOf(c store.Check) int {
	data, _ := json.Marshal(store.Check{Definition: c.Definition, Text: c.Text}) // It has only texts, numbers and times.
	return len(data)
}
