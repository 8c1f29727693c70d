package store

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var allHistories = historyKind.subject(">")

// ErrFull means that a version isn't stored, because the files of all sources take too much room.
var ErrFull = fmt.Errorf("the stored files of all sources would take more than %d MiB", pieceKind.share.bytes>>20)

// Versions has the files of each source, with their earlier versions. A version is first stored as pieces, and counts when its history
// refers to them. Each source has one writer at a time: its node, or whoever applies a folder.
type Versions struct{ bus *bus.Bus }

// NewVersions returns the stored files on a bus, or in a backup.
func NewVersions(b *bus.Bus) Versions { return Versions{b} }

func (s Versions) record(source string) Record[History] {
	return historyKind.at(s.bus, source).about("the versions of " + source)
}

// Get returns the history of a source, perhaps without versions. It is never behind, so it needs a majority.
func (s Versions) Get(ctx context.Context, source string) (History, error) {
	h, seq, err := s.record(source).Get(ctx)
	if seq == 0 {
		h.Source = source
	}
	h.seq = seq
	return h, err
}

// All returns the histories that have versions, sorted. It is never behind, so it needs a majority.
func (s Versions) All(ctx context.Context) ([]History, error) {
	newest, err := s.bus.Newest(ctx, events.StreamRecords, allHistories)
	if err != nil {
		return nil, fmt.Errorf("read the versions of the files: %w", err)
	}
	return s.since(ctx, newest.Seq)
}

// AtHand is All from any copy of the log, which may be behind. It needs no majority.
func (s Versions) AtHand(ctx context.Context) ([]History, error) { return s.since(ctx, 0) }

func (s Versions) since(ctx context.Context, newest uint64) (all []History, err error) {
	entries, err := s.bus.LastOfEach(ctx, events.StreamRecords, allHistories, newest)
	for i := 0; err == nil && i < len(entries); i++ {
		var stored Stored[History]
		stored, _, err = historyKind.read(entries[i])
		if h := stored.Value; len(h.Versions) > 0 {
			h.seq = stored.Seq
			all = append(all, h)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("read the versions of the files: %w", err)
	}
	slices.SortFunc(all, func(a, b History) int { return strings.Compare(a.Source, b.Source) })
	return all, nil
}

// Files returns the files of a version, sorted. It needs no majority.
func (s Versions) Files(ctx context.Context, h History, number int, ring *key.Ring) (all []files.File, err error) {
	for _, one := range h.slots(number) {
		some, err := s.load(ctx, one, ring)
		if err != nil {
			return nil, fmt.Errorf("read version %d of %s: %w", number, h.Source, err)
		}
		all = append(all, some...)
	}
	files.Sort(all)
	return all, nil
}

// Draft is a version that isn't stored yet.
type Draft struct {
	Version // with Time, By or Node, and Pending

	Folder   *files.Reader
	Changed  func(slot int) bool // reports whether a slot may differ from the newest version; nil: each may
	Vanished []string            // folders that are empty by accident: their files stay as they are in the newest version
}

// Add stores a version after those of h, which came from Get, and returns the history with it. If no file differs, it stores nothing
// and returns h. The error is bus.ErrConflict if somebody else has changed the history meanwhile.
func (s Versions) Add(ctx context.Context, h History, d Draft, ring *key.Ring) (History, error) {
	fail := func(err error) (History, error) { return h, fmt.Errorf("store the files of %s: %w", h.Source, err) }
	v, fresh, err := s.cut(ctx, h, d, ring)
	if err != nil {
		return fail(err)
	}
	if len(v.Counts) == 0 {
		return h, nil
	}
	others, err := s.All(ctx)
	if err != nil {
		return fail(err)
	}
	others = slices.DeleteFunc(others, func(o History) bool { return o.Source == h.Source })
	needed, taken := piecesOf(others...)
	next := h.withKey(KeyID(ring))
	next.Versions = append(slices.Clone(h.Versions), v)
	next = next.pruned(v.Time, min(sourceBytes, pieceKind.share.bytes-taken))
	own, bytes := piecesOf(next)
	if taken+bytes > pieceKind.share.bytes {
		return fail(ErrFull)
	}
	if err := s.putPieces(ctx, fresh); err != nil {
		return fail(err)
	}
	if next, err = s.Put(ctx, next); err != nil {
		return h, err
	}
	s.removePieces(ctx, h, func(id string) bool { return own[id] || needed[id] })
	return next, nil
}

// cut returns a draft as the version after those of h, and the pieces that h doesn't have.
func (s Versions) cut(ctx context.Context, h History, d Draft, ring *key.Ring) (v Version, fresh map[string][]byte, err error) {
	v, fresh = d.Version, map[string][]byte{}
	v.Number, v.Counts, v.Slots = h.Newest().Number+1, map[files.Action]int{}, map[int]slot{}
	before := h.slots(v.Number)
	stored, _ := piecesOf(h)
	for n := range files.Slots {
		v.Files += before[n].Files
		if d.Changed != nil && !d.Changed(n) {
			continue
		}
		now := d.Folder.Slot(n)
		next, pieces, err := seal(h.Source, now, ring)
		if err != nil {
			return v, nil, err
		}
		if slices.Equal(next.Pieces, before[n].Pieces) {
			continue
		}
		was, err := s.load(ctx, before[n], ring)
		lost := errors.Is(err, ErrLost) // Newer files must be stored all the same.
		if err != nil && !lost {
			return v, nil, err
		}
		if kept, some := files.Keep(was, now, d.Vanished); some {
			now = kept
			if next, pieces, err = seal(h.Source, now, ring); err != nil {
				return v, nil, err
			}
		}
		changes := files.Compare(was, now)
		if len(changes) == 0 && len(was) == len(now) && !lost { // They were encrypted with another key.
			continue
		}
		v.note(changes)
		v.Slots[n], v.Files = next, v.Files-before[n].Files+next.Files
		maps.DeleteFunc(pieces, func(id string, _ []byte) bool { return stored[id] && !lost })
		maps.Copy(fresh, pieces)
	}
	slices.SortFunc(v.Changes, func(a, b files.Change) int { return strings.Compare(a.Path, b.Path) })
	return v, fresh, ctx.Err()
}

// Put stores a history that came from Get and was changed since, such as by Settled. One without versions is deleted. The error is
// bus.ErrConflict if somebody else was first.
func (s Versions) Put(ctx context.Context, h History) (History, error) {
	seq, err := s.record(h.Source).swap(ctx, h, h.seq)
	h.seq = seq
	return h, err
}

// Copy gives a source the versions of another one, unless it has some. They share their pieces. Only the writer of from may call it.
func (s Versions) Copy(ctx context.Context, from, to string) error {
	h, err := s.Get(ctx, to)
	if err != nil || len(h.Versions) > 0 {
		return err
	}
	original, err := s.Get(ctx, from)
	if err != nil || len(original.Versions) == 0 {
		return err
	}
	h.Versions, h.Keys = original.Versions, original.Keys
	_, err = s.Put(ctx, h)
	return err
}

// Rename gives the versions of a source to another one that has none. If that has some, both stay as they are.
func (s Versions) Rename(ctx context.Context, from, to string) error {
	h, err := s.Get(ctx, to)
	if err != nil || len(h.Versions) > 0 {
		return err
	}
	if err := s.Copy(ctx, from, to); err != nil {
		return err
	}
	return s.Delete(ctx, from)
}

// Delete deletes all versions of a source.
func (s Versions) Delete(ctx context.Context, source string) error {
	h, err := s.Get(ctx, source)
	if err == nil && len(h.Versions) > 0 {
		h.Versions, h.Keys = nil, nil
		_, err = s.Put(ctx, h)
	}
	return err
}
