package editor

import (
	"encoding/json"
	"strings"
	"sync"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// hostRoom is how many bytes the records of one host's checks may have. That is far below events.MaxMessage. The checks of a host are published
// in one message, and if that failed, no change of any stored check would come into force.
const hostRoom = 1 << 20

// room counts what the stored checks take. Names of hosts are in lower case. It is safe for concurrent use.
type room struct {
	mu     sync.Mutex
	sizes  map[events.Check]int
	ofHost map[string]int
	total  int
	beats  map[string]events.Check // by id, also those of files
}

func newRoom(all []store.Check, cat events.Catalog) *room {
	r := &room{sizes: map[events.Check]int{}, ofHost: map[string]int{}, beats: map[string]events.Check{}}
	for _, c := range all {
		r.count(c.Definition, sizeOf(c))
	}
	for _, d := range cat.Checks {
		if id := beatID(d); id != "" && !d.Stored() {
			r.beats[id] = inLowerCase(d.Check)
		}
	}
	return r
}

// take counts a new or changed check, or refuses it if it doesn't go together with the others.
func (r *room) take(parsed confdir.CheckText, text string) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	name := inLowerCase(parsed.Check)
	size := sizeOf(store.Check{Definition: parsed.Definition, Text: text})
	before, exists := r.sizes[name]
	owner, isTaken := r.beats[beatID(parsed.Definition)]
	const remedy = "delete some, or turn them into files with dmonitor export"
	switch {
	case !exists && len(r.sizes) >= MaxChecks:
		return refusal.Newf(refusal.Invalid, "%d checks are stored, and no more are allowed; turn some into files with dmonitor export", len(r.sizes))
	case r.ofHost[name.Host]-before+size > hostRoom:
		return refusal.Newf(refusal.Invalid, "the stored checks of %s would take more than %d MiB; %s", parsed.Host, hostRoom>>20, remedy)
	case r.total-before+size > store.RoomForChecks():
		return refusal.Newf(refusal.Invalid, "the stored checks would take more than %d MiB; %s", store.RoomForChecks()>>20, remedy)
	case isTaken && owner != name:
		return mistakes(confdir.Problems{{
			File: confdir.FileOf(parsed.Definition), Line: parsed.Lines["id"], Message: "id: another check has it, and beats would count for neither", Remedy: "use a new one",
		}})
	}
	r.count(parsed.Definition, size)
	return nil
}

func (r *room) count(d events.Definition, size int) {
	name := inLowerCase(d.Check)
	growth := size - r.sizes[name]
	r.sizes[name] = size
	r.ofHost[name.Host] += growth
	r.total += growth
	if id := beatID(d); id != "" {
		r.beats[id] = name
	}
}

func inLowerCase(c events.Check) events.Check {
	return events.Check{Host: strings.ToLower(c.Host), Test: c.Test}
}

// sizeOf counts JSON, in which some characters take six bytes. Who changed or paused a check doesn't count, so that can't use up the room.
func sizeOf(c store.Check) int {
	data, _ := json.Marshal(store.Check{Definition: c.Definition, Text: c.Text}) // It has only texts, numbers and times.
	return len(data)
}
