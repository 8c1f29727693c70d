package apply

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// auditWait is how long a person waits for the audit to take an entry.
const auditWait = 10 * time.Second

// entryOf returns the audit's entry for the apply that has stored a version. The id doesn't name the source: versions move to other sources.
func entryOf(name string, v store.Version) store.AuditEntry {
	counts := FileCounts{Total: v.Files, Added: v.Counts[files.Added], Changed: v.Counts[files.Changed], Removed: v.Counts[files.Removed]}
	return store.AuditEntry{
		ID: fmt.Sprintf("apply-%d-%x", v.Number, v.Time.UnixNano()), Time: v.Time, Kind: store.AuditSource, By: v.By, Action: "applied",
		Target: name, Detail: fmt.Sprintf("version %d, %s", v.Number, counts),
	}
}

// entryNow returns the audit's entry for an apply that this process makes, without an id.
func (a Applier) entryNow(name, by string, version int, counts FileCounts) store.AuditEntry {
	return store.AuditEntry{
		Time: a.Now(), Kind: store.AuditSource, By: by, Action: "applied", Target: name, Node: a.Node.Name,
		Detail: fmt.Sprintf("version %d, %s", version, counts),
	}
}

func audit(ctx context.Context, b *bus.Bus, e store.AuditEntry) error {
	ctx, stop := context.WithTimeout(ctx, auditWait)
	defer stop()
	return desk.Audit(ctx, b, e)
}

// auditBefore writes the entry for an apply that is about to publish a version that is stored already, as after a drop. No record will
// tell of that apply. The id names what it replaces, so it is the same if the person tries again, and another one after the next drop.
func (a Applier) auditBefore(ctx context.Context, p plan, version int) error {
	replaced, err := store.LastOfSource(ctx, a.Bus, p.Source)
	if err != nil {
		return err
	}
	e := a.entryNow(p.Source, p.next.Source.By, version, p.Files)
	e.ID = fmt.Sprintf("reapply-%s-%d-%x-%s", p.Source, version, replaced.Time.UnixNano(), e.By)
	return audit(ctx, a.Bus, e)
}

// auditAfter writes the entry for an apply that has succeeded, unless auditBefore has. added is the version that it has stored, or zero.
// It returns a note if the entry is lost.
func (a Applier) auditAfter(ctx context.Context, r Request, done Result, added store.Version) []string {
	e := a.entryNow(r.Name, r.By, done.Version, done.Files)
	switch {
	case added.Number > 0:
		e.ID = entryOf(r.Name, added).ID
		_ = audit(ctx, a.Bus, e) // If it fails, the nodes write the entry from the version.
	case done.Outcome == Unchanged:
		e.Detail = fmt.Sprintf("the same as version %d", done.Version)
		if err := audit(ctx, a.Bus, e); err != nil {
			return []string{"the audit may lack this apply: " + err.Error()}
		}
	}
	return nil
}

// Drop is source.Shelf.Drop for a person. No record says who has dropped a source, so it writes the audit's entry first.
func Drop(ctx context.Context, b *bus.Bus, c events.Contribution, by string, now func() time.Time) error {
	return source.NewShelf(b).Drop(ctx, c, func(ctx context.Context) error {
		if err := audit(ctx, b, dropOf(c, by, now())); err != nil {
			return fmt.Errorf("nothing was dropped: %w", err)
		}
		return nil
	})
}

// dropOf returns the audit's entry for dropping a source. If the same person tries again, it has the same id.
func dropOf(c events.Contribution, by string, now time.Time) store.AuditEntry {
	return store.AuditEntry{
		ID: fmt.Sprintf("drop-%s-%x-%s", c.Node, c.Time.UnixNano(), by), Time: now, Kind: store.AuditSource, By: by, Action: "dropped", Target: c.Name(),
	}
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
	resembles := func(e store.AuditEntry) bool {
		sameSource := own.Target == e.Target || strings.HasPrefix(own.Target, e.Target+".old") // Its versions may have been set aside since.
		return sameSource && e.By == own.By && isOldEntryOf(v, e)
	}
	c := desk.Change{Entry: own, Resembles: resembles}
	if v.Pending {
		c.Finish = func(ctx context.Context, _ *store.AuditEntry) (bool, error) { return cameIntoForce(ctx, b, name, v) }
	}
	return c
}

// cameIntoForce reports whether a version that was pending has been published.
func cameIntoForce(ctx context.Context, b *bus.Bus, name string, v store.Version) (bool, error) {
	h, err := store.NewVersions(b).Get(ctx, name)
	if err != nil {
		return false, err
	}
	sources, err := b.Sources(ctx)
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
