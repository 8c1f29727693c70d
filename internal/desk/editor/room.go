package editor

import (
	"encoding/json"
	"net/http"

	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The room for stored checks, in bytes of their records.
const (
	// hostRoom is far below events.MaxMessage. The checks of a host are published in one message, and if that failed, no change of any
	// stored check would come into force.
	hostRoom = 1 << 20
	// allRoom is small, because every node has the checks in memory, and their stream also has the notifications that wait.
	allRoom = 32 << 20
)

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
		return refuse(http.StatusUnprocessableEntity, "the stored checks of %s would take more than %d MiB; %s", name.Host, hostRoom>>20, remedy)
	case total > allRoom:
		return refuse(http.StatusUnprocessableEntity, "the stored checks would take more than %d MiB; %s", allRoom>>20, remedy)
	}
	return nil
}

// sizeOf counts JSON, in which some characters take six bytes. Who changed or paused a check doesn't count, so that can't use up the room.
func sizeOf(c store.Check) int {
	data, _ := json.Marshal(store.Check{Definition: c.Definition, Text: c.Text}) // It has only texts, numbers and times.
	return len(data)
}
