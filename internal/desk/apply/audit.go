package apply

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// auditWait is how long a person waits for the entry of a change that is in force already.
const auditWait = 10 * time.Second

// entryOf returns the audit's entry for the apply that has stored a version. The id doesn't name the source: versions move to other sources.
func entryOf(name string, v store.Version) store.AuditEntry {
	counts := FileCounts{Total: v.Files, Added: v.Counts[files.Added], Changed: v.Counts[files.Changed], Removed: v.Counts[files.Removed]}
	return store.AuditEntry{
		ID: fmt.Sprintf("apply-%d-%x", v.Number, v.Time.UnixNano()), Time: v.Time, Kind: store.AuditSource, By: v.By, Action: "applied",
		Target: name, Detail: fmt.Sprintf("version %d, %s", v.Number, counts),
	}
}

// audit writes the entry for an apply. added is the version that it has stored; zero if no file has changed. Then the nodes can't add the
// entry later, so audit returns a note if it fails.
func (a Applier) audit(ctx context.Context, r Request, done Result, added store.Version) []string {
	ctx, stop := context.WithTimeout(ctx, auditWait)
	defer stop()
	e := store.AuditEntry{Time: a.Now(), Kind: store.AuditSource, By: r.By, Action: "applied", Target: r.Name, Node: a.Node.Name}
	e.Detail = fmt.Sprintf("version %d, %s", done.Version, done.Files)
	if done.Outcome == Unchanged {
		e.Detail = fmt.Sprintf("the same as version %d", done.Version)
	}
	hasRecord := added.Number > 0
	if hasRecord {
		e.ID = entryOf(r.Name, added).ID
	}
	if err := desk.Audit(ctx, a.Bus, e); err != nil && !hasRecord {
		return []string{"the audit may lack this apply: " + err.Error()}
	}
	return nil
}

// Drop is source.Shelf.Drop for a person. No record says who has dropped a source, so it is an error if the audit can't be written.
func Drop(ctx context.Context, b *bus.Bus, c events.Contribution, by string, now func() time.Time) error {
	if err := source.NewShelf(b).Drop(ctx, c); err != nil {
		return err
	}
	if err := desk.Audit(ctx, b, store.AuditEntry{Time: now(), Kind: store.AuditSource, By: by, Action: "dropped", Target: c.Name()}); err != nil {
		return fmt.Errorf("dropped %s, but can't %w", c.Name(), err)
	}
	return nil
}

// Trail returns the applies that have stored a version.
func Trail(b *bus.Bus) desk.Trail {
	return desk.TrailOf(store.HistoryNews(b), func(h store.History) (all []desk.Change) {
		for _, v := range h.Versions {
			if v.By != "" { // The others are those of a node's folder.
				all = append(all, changeOf(b, h.Source, v))
			}
		}
		return all
	})
}

func changeOf(b *bus.Bus, name string, v store.Version) desk.Change {
	own := entryOf(name, v).Tidied()
	version := fmt.Sprintf("version %d,", v.Number)
	c := desk.Change{Entry: own, Resembles: func(e store.AuditEntry) bool { return e.By == own.By && strings.HasPrefix(e.Detail, version) }}
	if v.Pending {
		c.Finish = func(ctx context.Context, _ *store.AuditEntry) (bool, error) { return cameIntoForce(ctx, b, name, v) }
	}
	return c
}

// cameIntoForce reports whether a version that was pending has been published.
func cameIntoForce(ctx context.Context, b *bus.Bus, name string, v store.Version) (bool, error) {
	h, err := store.NewVersions(bus.RawOf(b)).Get(ctx, name)
	if err != nil {
		return false, err
	}
	sources, err := source.NewShelf(b).Sources(ctx)
	if err != nil {
		return false, err
	}
	var published events.Source
	if i := slices.IndexFunc(sources, func(c events.Contribution) bool { return c.Name() == name }); i >= 0 {
		published = sources[i].Source
	}
	settled, stays := h.Settled(published).Version(v.Number)
	return stays && settled.Time.Equal(v.Time), nil // After a failure, the next apply takes the same number.
}
