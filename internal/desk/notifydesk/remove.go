package notifydesk

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// CanRemove reports whether this node has the file of a recipient, and may delete it. Rotas and people aren't this desk's business.
func (d Desk) CanRemove(name string) bool {
	if events.ValidateRecipient(name) != nil || !filepath.IsLocal(name) || events.RotaOf(name)+events.PersonName(name) != "" {
		return false
	}
	return exists(d.fileOf(name)) && writable(filepath.Dir(d.fileOf(name)))
}

// Remove deletes the file of a recipient that nothing else depends on.
func (d Desk) Remove(ctx context.Context, who access.Person, name string) error {
	if err := May(who); err != nil {
		return err
	}
	if !d.CanRemove(name) {
		return refusal.Newf(refusal.NotFound, "%s has no such file that it may delete; remove the recipient where its file is", d.Node)
	}
	sources, err := d.sources(ctx)
	if err != nil {
		return err
	}
	if d.elsewhere(sources, func(c events.Contribution) bool { return has(c.Recipients, name) }) {
		return refusal.Newf(refusal.Conflict, "another source has %s, too; delete that copy first", inFolder(name))
	}
	if isNamed(events.Merge(sources), name) {
		return refusal.Newf(refusal.Conflict, "a check, a person or another file names %s; remove it there first", name)
	}
	if err := d.audit(ctx, who, store.AuditRecipient, "removed", inFolder(name)); err != nil {
		return err
	}
	if err := os.Remove(d.fileOf(name)); err != nil {
		return err
	}
	if channel, _ := events.ChannelOf(name); channel != "" {
		removeIfEmpty(filepath.Dir(d.fileOf(name)))
	}
	d.await(ctx, func(c events.Catalog) bool { return !has(c.Recipients, name) })
	return nil
}

// elsewhere reports whether a source other than this node's folder has something.
func (d Desk) elsewhere(sources []events.Contribution, hasIt func(events.Contribution) bool) bool {
	return slices.ContainsFunc(sources, func(c events.Contribution) bool { return c.Node != d.Node && hasIt(c) })
}

// isNamed reports whether the configuration would still want to notify a recipient without its file.
func isNamed(c events.Catalog, name string) bool {
	c.Recipients = slices.DeleteFunc(slices.Clone(c.Recipients), called(name))
	return slices.ContainsFunc(c.Everybody(), func(other string) bool { return events.SameRecipient(other, name) })
}
