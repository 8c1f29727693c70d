package store

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostEdits is how many edits of one moment get an entry of their own. One more entry counts the rest.
const mostEdits = 200

// FileAudit records how files change the merged configuration. Every node sees an edit, and the audit gets it once: a node first reads
// what the others have recorded, and writes what is missing by compare-and-swap. One goroutine may use it.
type FileAudit struct{ trails [2]trail }

// trail records the edits of some kinds of files, on a subject of its own.
type trail struct {
	bus     *bus.Bus
	subject string
	editsOf func(before, after events.Catalog, since, now time.Time) []edit
	stateOf func(events.Catalog) string

	before events.Catalog // all edits up to this configuration are recorded
	since  time.Time      // when it came into force, as far as that was known at the start
	began  time.Time      // of a new node, until it has a configuration

	last   uint64            // the sequence of the newest message that was read
	state  string            // the configuration that it led to
	passed []string          // the recorded configurations that this node may still see, in their order
	sums   map[string]string // the newest recorded fingerprint of each target
}

// NewFileAudit returns a recorder. known is the configuration that this node had when it stopped, so that edits since then are
// recorded, too. Without one, the files that are older than now count as the beginning, not as edits.
func NewFileAudit(b *bus.Bus, known []events.Contribution, now time.Time) *FileAudit {
	f := trail{bus: b, before: events.Merge(known), began: now}
	for _, c := range known {
		if c.Time.After(f.since) {
			f.since = c.Time
		}
	}
	if len(known) == 0 {
		f.since = now
	} else {
		f.began = time.Time{}
	}
	others := f
	f.subject, f.editsOf, f.stateOf, f.sums = events.SubjectAuditFiles, editsOf, stateOf, map[string]string{}
	others.subject, others.editsOf, others.stateOf, others.sums = subjectAuditOthers, otherEditsOf, otherStateOf, map[string]string{}
	return &FileAudit{[2]trail{f, others}}
}

// Record makes sure that the audit has the edits that led to a configuration, which this node got at a time. After an error, call it again.
func (f *FileAudit) Record(ctx context.Context, c events.Catalog, at time.Time) error {
	return errors.Join(f.trails[0].record(ctx, c, at), f.trails[1].record(ctx, c, at))
}

// AsOnDisk returns the entry for a change of a file, with the words that the audit has if somebody makes that change on the disk.
func (e AuditEntry) AsOnDisk(before, after events.Catalog) AuditEntry {
	var details []string
	for _, one := range slices.Concat(editsOf(before, after, time.Time{}, e.Time), otherEditsOf(before, after, time.Time{}, e.Time)) {
		if one.quiet || one.Detail == "" || !strings.EqualFold(one.Target, e.Target) {
			continue
		}
		e.Action = one.Action // A new file may only change what another source or a group defines.
		details = append(details, one.Detail)
	}
	e.Detail = strings.Join(details, ", ")
	return e
}

func (f *trail) record(ctx context.Context, c events.Catalog, at time.Time) error {
	if edits := f.editsOf(f.before, c, f.began, at); len(edits) > 0 {
		state := f.stateOf(c)
		if err := f.write(ctx, edits, state, at); err != nil {
			return fmt.Errorf("record edited files in the audit: %w", err)
		}
		if i := slices.Index(f.passed, state); i >= 0 {
			f.passed = f.passed[i+1:]
		} else {
			f.passed = nil
		}
	}
	f.before = c
	if len(c.Checks) > 0 || !c.Logins.Empty() {
		f.began = time.Time{}
	}
	return nil
}

func (f *trail) write(ctx context.Context, edits []edit, state string, at time.Time) error {
	for refused := false; ; refused = true {
		read := f.last
		if err := f.read(ctx); err != nil {
			return err
		}
		if refused && f.last == read { // This copy of the stream is behind, or the message that was read last has expired.
			f.last, f.since, f.state = 0, at, ""
			clear(f.sums)
			return bus.ErrConflict
		}
		missing := f.missing(edits)
		if f.state == state || slices.Contains(f.passed, state) || len(missing) == 0 {
			return nil
		}
		data, err := json.Marshal(editsMessage(missing, state, at))
		if err == nil {
			err = f.bus.Append(ctx, f.subject, data, f.last, 0)
		}
		if !errors.Is(err, bus.ErrConflict) {
			return err
		}
	}
}

// missing returns the edits that aren't recorded. This node may have seen several edits of a target as one.
func (f *trail) missing(edits []edit) (all []edit) {
	for _, e := range edits {
		last := f.sums[e.Target]
		if e.Action == "added" && last != "" && last != sumOf(e.Target, nil) {
			e.Action = "changed"
		}
		plain, _, _ := strings.Cut(e.sum, ".")
		if recorded := last == e.sum || e.loose && strings.HasPrefix(last, plain+"."); !recorded {
			all = append(all, e)
		}
	}
	return all
}

// read learns what was recorded since the last call.
func (f *trail) read(ctx context.Context) error {
	return f.bus.Entries(ctx, events.StreamAudit, f.subject, f.last, time.Time{}, func(stored bus.Entry) {
		var m auditMessage
		f.last = stored.Seq
		if json.Unmarshal(stored.Data, &m) != nil {
			return
		}
		f.state = m.State
		if stored.Time.After(f.since) {
			f.passed = append(f.passed, m.State)
		}
		if m.Cut {
			clear(f.sums)
		}
		for i := range min(len(m.Sums), len(m.Entries)) {
			f.sums[m.Entries[i].Target] = m.Sums[i]
		}
		maps.Copy(f.sums, m.Quiet)
	})
}

func editsMessage(edits []edit, state string, at time.Time) auditMessage {
	m := auditMessage{State: state, Quiet: map[string]string{}}
	edits = slices.DeleteFunc(edits, func(e edit) bool {
		if e.quiet {
			m.Quiet[e.Target] = e.sum
		}
		return e.quiet
	})
	m.Cut = len(edits) > mostEdits
	count := map[string]int{}
	for i, e := range edits {
		e.Time = at
		if i < mostEdits {
			m.Entries, m.Sums = append(m.Entries, e.Tidied()), append(m.Sums, e.sum)
		} else {
			count[e.Action]++
		}
	}
	if m.Cut {
		first := edits[mostEdits]
		if first.Kind == AuditPerson && edits[len(edits)-1].Kind == AuditCheck {
			first.Kind = AuditCheck
		}
		m.Entries = append(m.Entries, AuditEntry{
			Time: at, Kind: first.Kind, By: first.By, Node: first.Node, Source: first.Source, Action: "changed many more",
			Detail: fmt.Sprintf("%d added, %d changed, %d removed", count["added"], count["changed"], count["removed"]),
		}.Tidied())
	}
	return m
}
