package arbiter

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

const (
	// uncommittedFile has the events that this arbiter published as uncommitted and that still are, in Options.Data.
	uncommittedFile = "uncommitted.json"
	// maxUncommitted and maxUncommittedBytes bound the file. A mailer stores as many records about whom it has notified; each
	// takes 13 kB.
	maxUncommitted      = 5000
	maxUncommittedBytes = 64 << 20
	// fewUncommitted are quickly written.
	fewUncommitted = 100
	// keepFor is how long a record is valid: as long as mailers remember whom they have notified.
	keepFor = 30 * 24 * time.Hour
)

// uncommitted has the events that this arbiter published as uncommitted (events.Uncommitted) and that still wait to be committed.
// It is owned by the goroutine of Run.
type uncommitted struct {
	records map[subject]events.Uncommitted
	changed bool // since it was last sent to be written
	dirty   bool // changed since it was read
	full    bool // the log has a warning that there are too many
}

// subject is a check or a trouble. Each has at most one event that waits to be committed.
type subject struct {
	check   events.Check
	trouble events.TroubleKey
}

func subjectOf(u events.Uncommitted) subject {
	if u.Trouble != nil {
		return subject{trouble: u.Trouble.TroubleKey}
	}
	return subject{check: u.Outage.Check}
}

func eventID(u events.Uncommitted) string {
	if u.Trouble != nil {
		return u.Trouble.ID
	}
	return u.Outage.ID
}

// add stores an event. It returns false if there are too many.
func (k *uncommitted) add(u events.Uncommitted) bool {
	m := subjectOf(u)
	old, ok := k.records[m]
	switch {
	case ok && eventID(old) == eventID(u):
		return true
	case !ok && len(k.records) >= maxUncommitted:
		return false
	}
	if k.records == nil {
		k.records = map[subject]events.Uncommitted{}
	}
	k.records[m] = u
	k.changed, k.dirty = true, true
	return true
}

// drop removes an event. While many are left, that is no reason to write the file: a start ignores the events that the log has overtaken.
func (k *uncommitted) drop(m subject) {
	delete(k.records, m)
	k.changed = k.changed || len(k.records) <= fewUncommitted
	k.dirty = true
}

// list returns the records, the oldest first.
func (k *uncommitted) list() []events.Uncommitted {
	return slices.SortedFunc(maps.Values(k.records), func(a, b events.Uncommitted) int {
		return cmp.Or(a.Since.Compare(b.Since), strings.Compare(eventID(a), eventID(b)))
	})
}

// readUncommitted reads the uncommitted events of a node's arbiter, except those that are too old. Without a file it returns
// none. One bad record makes the whole file invalid, because only this program writes it.
func readUncommitted(data, node string, now time.Time) ([]events.Uncommitted, error) {
	if data == "" {
		return nil, nil
	}
	name := filepath.Join(data, uncommittedFile)
	f, err := os.Open(name)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the uncommitted events: %w", err)
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, maxUncommittedBytes+1))
	if err == nil && len(text) > maxUncommittedBytes {
		err = fmt.Errorf("more than %d bytes", maxUncommittedBytes)
	}
	var all []events.Uncommitted
	if err == nil {
		all, err = decodeUncommitted(text, node)
	}
	if err != nil {
		return nil, fmt.Errorf("read the uncommitted events: %s: %w", name, err)
	}
	return slices.DeleteFunc(all, func(u events.Uncommitted) bool { return now.Sub(u.Since) > keepFor }), nil
}

func decodeUncommitted(text []byte, node string) ([]events.Uncommitted, error) {
	var raw []json.RawMessage
	if err := json.Unmarshal(text, &raw); err != nil {
		return nil, err
	}
	if len(raw) > maxUncommitted {
		return nil, fmt.Errorf("%d records, at most %d are kept", len(raw), maxUncommitted)
	}
	var all []events.Uncommitted
	for i, r := range raw {
		var from struct{ By string } // The node may have had another name.
		_ = json.Unmarshal(r, &from) // Decode reports what is wrong.
		u, err := events.Decode[events.Uncommitted](events.SubjectUncommitted+from.By, r)
		if err != nil {
			return nil, fmt.Errorf("record %d: %w", i+1, err)
		}
		u.By = node
		all = append(all, u)
	}
	return all, nil
}

// writeUncommitted replaces the file as a whole, even in a power cut.
func writeUncommitted(data string, all []events.Uncommitted) error {
	text, err := encodeUncommitted(all, maxUncommittedBytes)
	if err == nil {
		err = folder.Replace(filepath.Join(data, uncommittedFile), text)
	}
	if err != nil {
		return fmt.Errorf("write the uncommitted events: %w", err)
	}
	return nil
}

// encodeUncommitted leaves out the newest events if the text would have more than so many bytes.
func encodeUncommitted(all []events.Uncommitted, most int) ([]byte, error) {
	const between, end = ",\n", "]\n"
	text := []byte("[")
	for _, u := range all {
		record, err := events.Encode(&u)
		if err != nil {
			return nil, err
		}
		if len(text)+len(between)+len(record)+len(end) > most {
			break
		}
		if len(text) > 1 {
			text = append(text, between...)
		}
		text = append(text, record...)
	}
	return append(text, end...), nil
}

// loadUncommitted reads the uncommitted events from before the restart.
func (a *Arbiter) loadUncommitted() {
	all, err := readUncommitted(a.data, a.node, a.began)
	if err != nil {
		a.log.Warn().Err(err).Msg("can't read the uncommitted events from before the restart; people may not be notified when those outages end")
	}
	for _, u := range all {
		a.uncommitted.add(u)
	}
	a.uncommitted.changed, a.uncommitted.dirty = false, false
}

// proposeUncommitted gives the uncommitted events from before the restart to the state machines. It waits until the log and the
// configuration have been read, because only they show whether an event is still needed.
func (a *Arbiter) proposeUncommitted(ctx context.Context) {
	if a.remembered || !a.known || !a.logRead {
		return
	}
	a.remembered = true
	for _, u := range a.uncommitted.list() {
		if u.Trouble != nil {
			a.applyTrouble(ctx, trouble.Remembered{Trouble: u.Trouble})
		} else {
			a.apply(ctx, round.Remembered{Outage: u.Outage, Since: u.Since}, a.now)
		}
	}
	a.dropSettled()
	if n := len(a.uncommitted.records); n > 0 {
		a.log.Info().Int("decisions", n).Msg("some events weren't committed before the restart; committing them as soon as possible")
	}
}

// publishUncommitted publishes an event as uncommitted, and stores it.
func (a *Arbiter) publishUncommitted(u events.Uncommitted) error {
	if a.data != "" && !a.uncommitted.add(u) && !a.uncommitted.full {
		a.uncommitted.full = true
		a.log.Warn().Int("most", maxUncommitted).Msg("too many uncommitted events to store all; if this process stops before they are committed, people may not be notified when some outages end")
	}
	return a.bus.Publish(&u)
}

// dropSettled drops the events that no longer wait: they were given up, or the log has an event of the same subject.
func (a *Arbiter) dropSettled() {
	for m, u := range a.uncommitted.records {
		o, t := round.Waits(a.state, m.check), trouble.Published(a.troubles)
		if u.Outage != nil && (o == nil || o.ID != u.Outage.ID) || u.Trouble != nil && (t == nil || t.ID != u.Trouble.ID) {
			a.uncommitted.drop(m)
		}
	}
}

// save has the file written if something has changed. Another goroutine does it, because the disk may be slow. Mailers wait two
// seconds before they notify anybody of an uncommitted event; by then it usually is on the disk.
func (a *Arbiter) save() {
	if a.remembered {
		a.dropSettled()
	}
	if a.data == "" || !a.uncommitted.changed && !a.unwritten.Load() {
		return
	}
	select {
	case a.saves <- a.uncommitted.list():
		a.uncommitted.changed = false
		a.unwritten.Store(false)
	default: // The last one is still being written.
	}
}

// saveUncommitted writes what save sends, until ctx ends.
func (a *Arbiter) saveUncommitted(ctx context.Context) {
	logged := false
	for {
		select {
		case <-ctx.Done():
			return
		case all := <-a.saves:
			err := writeUncommitted(a.data, all)
			switch {
			case errors.Is(err, os.ErrNotExist): // As in stayAlive.
				a.log.Debug().Err(err).Msg("no data folder: if this process stops before they are committed, people may not be notified when outages end")
			case err != nil:
				a.unwritten.Store(true)
				if !logged {
					a.log.Warn().Err(err).Msg("can't write the uncommitted events; if this process stops before they are committed, people may not be notified when outages end")
				}
			}
			logged = err != nil
		}
	}
}

// saveUncommittedAtStop writes the file once more, after saveUncommitted has ended. It adds the outages that wait in the backlog: those that
// are over by the next start would leave no trace.
func (a *Arbiter) saveUncommittedAtStop() {
	for _, u := range round.Beginnings(a.state) {
		if !a.uncommitted.add(u) {
			a.log.Warn().Int("most", maxUncommitted).Msg("too many outages wait to store all; those that end before the next start may be missing from the history")
			break
		}
	}
	if a.data == "" || !a.uncommitted.dirty {
		return
	}
	if err := writeUncommitted(a.data, a.uncommitted.list()); err != nil && !errors.Is(err, os.ErrNotExist) {
		a.log.Warn().Err(err).Msg("can't write the uncommitted events; people may not be notified when outages end")
	}
}
