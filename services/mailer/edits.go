package mailer

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/edits"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// editWatch notifies those whose turns an edit has changed. Every mailer waits until the files have stood. The first one stores the news
// together with the files, and all of them queue what is stored. So it doesn't matter which of them dies, or when.
type editWatch struct {
	m      *Mailer
	stands time.Duration

	connected time.Time // when the record could first be read. By then, or soon after, this node has published its files.
	isNew     bool      // the record didn't know this node then

	catalog *events.Catalog // the last one that was looked at; nil before the first
	files   edits.Files     // of that catalog
	since   time.Time       // they are the same since then
	first   *edits.Files    // of the first catalog
	settled bool            // the record has these files, and its news are queued
}

func newEditWatch(m *Mailer) *editWatch { return &editWatch{m: m, stands: edits.Stands} }

// errCatalogBehind means that the cluster has newer files than this mailer.
var errCatalogBehind = errors.New("the configuration has changed meanwhile")

// run is a bulletinSource. While the files stay the same, it asks the bus nothing.
func (w *editWatch) run(ctx context.Context, now time.Time, _ events.Catalog) (time.Time, error) {
	w.look(w.m.catalog.Load(), now)
	if w.settled {
		return time.Time{}, nil
	}
	if w.m.clock.Unsettled() { // Which two weeks are the next ones?
		return now.Add(time.Second), nil
	}
	ctx, stop := context.WithTimeout(ctx, w.m.timing.call)
	defer stop()
	due := w.since.Add(w.stands)
	stood := !now.Before(due)
	record, err := w.update(ctx, stood, now)
	switch {
	case errors.Is(err, bus.ErrConflict), errors.Is(err, errCatalogBehind):
		return now.Add(time.Second), nil
	case err != nil && len(w.files.Rotas) == 0: // That is worth no line in the log of a cluster without rotas.
		return now.Add(w.m.timing.bulletin), nil
	case err != nil:
		return time.Time{}, err
	}
	for _, n := range record.Due(now) {
		b := events.Bulletin{Key: n.Key, Kind: events.BulletinTurn, Title: n.Title, Text: n.Text, Time: n.Time}
		w.m.input(outbox.Bulletin{Bulletin: b, To: n.To, Due: moment.Earlier(n.Time, now)})
	}
	w.settled = stood // Also files that the record has are looked at again: a mailer that lags may be about to store the ones before.
	if stood {
		return time.Time{}, nil
	}
	return due, nil
}

// look notes whether a catalog has other files than the last one.
func (w *editWatch) look(c *events.Catalog, now time.Time) {
	w.since = moment.Earlier(w.since, now) // The clock may have been set back.
	if c == w.catalog {
		return
	}
	files := edits.FilesOf(c)
	if w.catalog == nil {
		w.first = &files
	}
	if w.catalog == nil || !files.Same(w.files) {
		w.files, w.since, w.settled = files, now, false
	}
	w.catalog = c
}

// update stores what this node's start has brought, and the files and their news if they have stood. It returns the record.
func (w *editWatch) update(ctx context.Context, stood bool, now time.Time) (edits.Record, error) {
	place := store.Edits(w.m.bus)
	stored, seq, err := place.Get(ctx)
	if err != nil {
		return stored, err
	}
	if w.connected.IsZero() {
		w.isNew = !slices.Contains(stored.Nodes, w.m.node)
	}
	w.connected = moment.Sooner(w.connected, now)
	next := stored
	if seq == 0 { // The cluster is new, or is being upgraded. Without rotas and people, the record can wait until the files have stood.
		stored.Known = true
		next = edits.Record{Known: true, Files: *w.first}
	}
	cameWithTheStart := w.since.Before(w.connected.Add(w.stands))
	if next.Known && w.isNew && cameWithTheStart {
		next.Files = next.Files.WithBrought(w.catalog, w.m.node, w.m.began)
	}
	if stood {
		next = next.After(w.catalog, seq, now).WithNode(w.m.node)
	}
	hasNews := len(next.Due(now)) > len(stored.Due(now))
	joins := !slices.Equal(next.Nodes, stored.Nodes)
	if next.Known == stored.Known && next.Files.Same(stored.Files) && !hasNews && !joins {
		return stored, nil
	}
	if err := w.confirm(ctx); err != nil {
		return stored, err
	}
	return next, place.Put(ctx, next, seq)
}

// confirm returns an error unless the cluster has this mailer's files, and all its sources can be read. A mailer that was cut off, or has
// only the configuration from before its restart, must not announce an old state.
func (w *editWatch) confirm(ctx context.Context) error {
	whole, err := w.m.bus.WholeCatalog(ctx)
	if err == nil && !edits.FilesOf(&whole).Same(w.files) {
		return errCatalogBehind
	}
	return err
}
