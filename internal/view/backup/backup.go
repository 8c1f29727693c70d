// Package backup reads the sources in a backup, and says what a restore needs and what it leaves to people. Its Censor decides
// what a backup shows only with the key.
//
//   - Reading needs no running node, and no cluster key. Without the key, a source has no files.
//   - Its sentences have the names of keys, sources and files, but never their content.
package backup

import (
	"context"
	"errors"
	"io"
	"slices"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Contents is the configuration that was in force when a backup was made.
type Contents struct {
	Sources []Source
	Catalog events.Catalog
	Lists   map[string]string // the cluster key that the subscribers of each status page need
	Probers []string          // the remote ones
	Sent    string            // the cluster key that the headers, bodies and queries of checks need; empty: they have none
}

// Source is one of them.
type Source struct {
	source.Row
	Keys   []string     // the cluster keys that its secrets and its files need, sorted
	Stored []files.File // its newest version; nil: it has none, or they can't be read
}

// Read reads a backup with the keys of a ring, which may be nil.
func Read(ctx context.Context, file io.ReadSeeker, ring *key.Ring, log zerolog.Logger) (c Contents, err error) {
	info, err := bus.ReadBackup(ctx, file, log, func(b *bus.Bus) error {
		all, err := Inventory(ctx, b)
		if err != nil {
			return err
		}
		c.Catalog = events.Merge(all.Published())
		for i, row := range all.Rows() {
			if row.Dropped() {
				continue
			}
			s, err := readSource(ctx, store.NewVersions(b), all[i], ring)
			if err != nil {
				return err
			}
			s.Row = row
			c.Sources = append(c.Sources, s)
		}
		if c.Probers, err = store.NewProbers(b).All(ctx); err != nil {
			return err
		}
		c.Lists, err = store.ListKeys(ctx, b)
		return err
	})
	c.Sent = info.Key
	return c, err
}

// Inventory returns the sources in a backup that bus.ReadBackup has opened.
func Inventory(ctx context.Context, b *bus.Bus) (source.Inventory, error) {
	published, err := b.Sources(ctx)
	if err != nil {
		return nil, err
	}
	histories, err := store.NewVersions(b).AtHand(ctx)
	return source.InventoryOf(published, histories), err
}

func readSource(ctx context.Context, versions store.Versions, e source.Entry, ring *key.Ring) (s Source, err error) {
	s.Stored, err = versions.Files(ctx, e.History, e.History.Newest().Number, ring)
	lost := errors.Is(err, store.ErrLost)
	if err != nil && !lost {
		return s, err
	}
	for _, id := range e.History.Keys {
		if lost || ring.Accepts(id) { // Any other key has encrypted only earlier versions.
			s.Keys = append(s.Keys, id)
		}
	}
	for _, r := range e.Published.Channels {
		s.Keys = append(s.Keys, key.SealedBy(r.Sealed))
	}
	for _, secret := range e.Published.Secrets {
		s.Keys = append(s.Keys, key.SealedBy(secret.Sealed))
	}
	s.Keys = slices.DeleteFunc(s.Keys, func(id string) bool { return id == "" })
	slices.Sort(s.Keys)
	s.Keys = slices.Compact(s.Keys)
	return s, nil
}
