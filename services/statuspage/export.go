package statuspage

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/statuspage/site"
)

// ErrUnknown marks the errors of Know and Current that aren't about the page's name.
var ErrUnknown = errors.New("this node doesn't know the current state, so nothing is exported")

// Know reads the configuration for an export. It fails without a majority: the files might replace better ones from another node.
func Know(ctx context.Context, b *bus.Bus) (Known, error) {
	var k Known
	var err error
	if k.Catalog, err = b.WholeCatalog(ctx); err != nil {
		k.Incomplete = true
		k.Catalog, err = b.Catalog(ctx)
	}
	if err == nil {
		err = stillMajority(ctx, b)
	}
	if err != nil {
		return Known{}, fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	nodes, _ := b.AskHealth(ctx) // After an error, nobody has answered.
	k.Incomplete = k.Incomplete || len(nodes) == 0
	for _, h := range nodes {
		k.Problems = append(k.Problems, h.Problems...)
	}
	return k, nil
}

// Current returns the files of a page; without a name, those of all public pages. They are by the page's name.
func Current(ctx context.Context, b *bus.Bus, cat events.Catalog, name string) (map[string]map[string][]byte, error) {
	if name != "" {
		p, err := customer.FindPage(cat, name)
		if err != nil {
			return nil, err
		}
		cat.Pages = []events.StatusPage{p}
		if p.Login {
			return nil, fmt.Errorf("the page %s is private (login: true), so it can't be exported", name)
		}
	}
	cat.Pages = slices.DeleteFunc(slices.Clone(cat.Pages), func(p events.StatusPage) bool { return p.Login })
	cluster := cat.Cluster
	cat.Cluster = nil // An exported page is for when the nodes are down, so it must not link to their common name.
	f, err := currentFacts(ctx, b, cat)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	all := map[string]map[string][]byte{}
	for i, p := range f.Pages() {
		p.FormURL = customer.FormAddress(&cat.Pages[i], cluster)
		if all[p.Name], err = site.Files(&p, &cat.Pages[i]); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// stillMajority returns an error if the majority has just gone. A leader goes on answering for some 15 seconds then, so a successful reading
// proves nothing. It counts the members first, because Bus.Majority always fails with an operator's credentials.
func stillMajority(ctx context.Context, b *bus.Bus) error {
	members, err := b.AskMembers(ctx)
	missesMost := func(m bus.Member) bool { return 2*len(members) <= len(m.Listed) }
	if slices.ContainsFunc(members, missesMost) {
		return b.Majority(ctx)
	}
	return err
}

func currentFacts(ctx context.Context, b *bus.Bus, cat events.Catalog) (customer.Facts, error) {
	desk := incident.NewDesk(b, time.Now)
	f, err := desk.Logs(ctx, cat)
	if err != nil {
		return f, err
	}
	err = new(incident.History).Read(ctx, b, &f)
	summaries := f.Summaries
	if err == nil { // That may have taken long.
		f, err = desk.Logs(ctx, cat)
	}
	f.Summaries, err = summaries, cmp.Or(err, f.Unreadable())
	if err == nil {
		_, err = desk.AddStates(ctx, &f)
	}
	return f, err
}

// writesAtOnce lets files share the syncs of the disk. Each component has a badge.
const writesAtOnce = 16

// Export writes the files of a page into a folder, each whole or not at all, and removes the badges of former components. It refuses a folder
// with the first page of another site.
func Export(dir string, files map[string][]byte) error {
	if old, err := os.ReadFile(filepath.Join(dir, site.Index)); err == nil && !site.IsPage(old) {
		return fmt.Errorf("%s has the %s of another site: choose an empty folder", dir, site.Index)
	}
	var writes errgroup.Group
	writes.SetLimit(writesAtOnce)
	for name, data := range files {
		writes.Go(func() error {
			if err := replace(filepath.Join(dir, name), data); err != nil {
				return fmt.Errorf("export %s: %w", name, err)
			}
			return nil
		})
	}
	if err := writes.Wait(); err != nil {
		return err
	}
	for _, name := range ownBadges(dir) {
		if files[name] == nil { // It would stay green for ever.
			if err := os.Remove(filepath.Join(dir, name)); err != nil {
				return fmt.Errorf("export: %w", err)
			}
		}
	}
	return nil
}

// replace writes a file that a web server of another user can read. One that is unchanged keeps its time, so that a tool which copies the
// folder skips it, too.
func replace(file string, data []byte) error {
	if old, err := os.ReadFile(file); err == nil && bytes.Equal(old, data) {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil { //nolint:gosec // They are public.
		return err
	}
	return folder.ReplaceSetting(file, data, 0o644)
}
