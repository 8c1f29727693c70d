package store

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	pieceBytes   = 1 << 20
	pieceContext = "files of a source" // no secret is encrypted for that
	unsealed     = "plain."            // begins a piece that was stored without a cluster key
	// orphanAge is how long a piece may wait for the version that refers to it.
	orphanAge = time.Hour
)

// ErrLost means that stored files can't be read, and that a retry won't help.
var ErrLost = errors.New("its files can't be read")

func (s Versions) piece(id string) Record[[]byte] { return pieceKind.at(s.bus, id) }

// KeyID returns the fingerprint of the key in use, "" if there is none.
func KeyID(ring *key.Ring) string {
	if ids := ring.IDs(); len(ids) > 0 {
		return ids[0]
	}
	return ""
}

// withKey returns the history with one more key.
func (h History) withKey(id string) History {
	if !slices.Contains(h.Keys, id) {
		h.Keys = append(slices.Clone(h.Keys), id)
	}
	return h
}

// seal returns the files of a slot as pieces, by id. The id comes from the encrypted bytes, so it says nothing about a secret.
func seal(source string, all []files.File, ring *key.Ring) (s slot, pieces map[string][]byte, err error) {
	if len(all) == 0 {
		return s, nil, nil
	}
	packed, err := files.Pack(all)
	if err != nil {
		return s, nil, err
	}
	s.Files, pieces = files.Count(all), map[string][]byte{}
	for plain := range slices.Chunk(packed, pieceBytes) {
		data, err := sealPiece(plain, ring)
		if err != nil {
			return s, nil, err
		}
		sum := sha256.Sum256(append([]byte(source+"\n"), data...))
		id := base64.RawURLEncoding.EncodeToString(sum[:15])
		s.Pieces, s.Bytes, pieces[id] = append(s.Pieces, id), s.Bytes+len(data), data
	}
	return s, pieces, nil
}

func sealPiece(plain []byte, ring *key.Ring) ([]byte, error) {
	if ring == nil {
		return append([]byte(unsealed), plain...), nil
	}
	text, err := ring.Seal(plain, pieceContext)
	return []byte(text), err
}

func openPiece(data []byte, rings ...*key.Ring) ([]byte, error) {
	if plain, ok := bytes.CutPrefix(data, []byte(unsealed)); ok {
		return plain, nil
	}
	id := key.SealedBy(string(data))
	if id == "" {
		return nil, fmt.Errorf("%w: a part of them is missing", ErrLost)
	}
	i := slices.IndexFunc(rings, func(r *key.Ring) bool { return r.Accepts(id) })
	if i < 0 {
		return nil, fmt.Errorf("%w without the cluster key %s", ErrLost, events.Excerpt(id))
	}
	plain, err := rings[i].Open(string(data), pieceContext)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrLost, err)
	}
	return plain, nil
}

// load returns the files of a slot.
func (s Versions) load(ctx context.Context, one slot, ring *key.Ring) ([]files.File, error) {
	if len(one.Pieces) == 0 {
		return nil, nil
	}
	var packed []byte
	for _, id := range one.Pieces {
		piece, err := s.piece(id).nearest(ctx)
		if err == nil && len(piece.Value) == 0 { // The copy may be behind.
			piece, err = s.piece(id).Newest(ctx)
		}
		if err != nil {
			return nil, err
		}
		plain, err := openPiece(piece.Value, ring)
		if err != nil {
			return nil, err
		}
		packed = append(packed, plain...)
	}
	all, err := files.Unpack(packed)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrLost, err)
	}
	return all, nil
}

// bytesUnderWay limits the pieces that travel at the same time, because they share the line with the votes. A usual folder has a
// hundred small ones, which all fit. A larger piece goes alone.
const bytesUnderWay = 64 << 10

// sideBySide calls transfer for pieces with these sizes, for as many at once as fit on the line. It stops at the first error.
func sideBySide(ctx context.Context, sizes map[string]int, transfer func(ctx context.Context, id string) error) error {
	group, ctx := errgroup.WithContext(ctx)
	room := semaphore.NewWeighted(bytesUnderWay)
	for id, size := range sizes {
		group.Go(func() error {
			share := int64(min(size, bytesUnderWay))
			if err := room.Acquire(ctx, share); err != nil {
				return err
			}
			defer room.Release(share)
			return transfer(ctx, id)
		})
	}
	return group.Wait()
}

func (s Versions) putPieces(ctx context.Context, pieces map[string][]byte) error {
	sizes := map[string]int{}
	for id, data := range pieces {
		sizes[id] = len(data)
	}
	return sideBySide(ctx, sizes, func(ctx context.Context, id string) error { return s.piece(id).overwrite(ctx, pieces[id]) })
}

// removePieces removes the pieces of a history that aren't needed any more. Each is fetched from the leader first. Tidy removes what is
// left after an error.
func (s Versions) removePieces(ctx context.Context, h History, isNeeded func(id string) bool) {
	sizes := map[string]int{}
	for _, v := range h.Versions {
		for _, one := range v.Slots {
			for _, id := range one.Pieces {
				if !isNeeded(id) {
					sizes[id] = one.Bytes / len(one.Pieces)
				}
			}
		}
	}
	_ = sideBySide(ctx, sizes, func(ctx context.Context, id string) error {
		_ = s.removePiece(ctx, id) // The others are removed all the same.
		return nil
	})
}

func (s Versions) removePiece(ctx context.Context, id string) error {
	data, seq, err := s.piece(id).Get(ctx)
	if err != nil || len(data) == 0 {
		return err
	}
	return s.piece(id).Put(ctx, nil, seq)
}

// Tidy removes the versions that are too old, and the pieces that no version needs. It reads all pieces.
func (s Versions) Tidy(ctx context.Context, now time.Time) error {
	var old []Stored[[]byte]
	_, err := pieceKind.each(ctx, s.bus, selection{}, func(piece Stored[[]byte]) {
		if len(piece.Value) > 0 && now.Sub(piece.Time) > orphanAge {
			piece.Value = nil // All pieces together are too large to hold.
			old = append(old, piece)
		}
	})
	if err != nil {
		return fmt.Errorf("read the stored files: %w", err)
	}
	all, err := s.All(ctx)
	for i := 0; err == nil && i < len(all); i++ {
		if next := all[i].pruned(now, pieceKind.share.bytes); len(next.Versions) < len(all[i].Versions) {
			all[i], err = s.Put(ctx, next)
		}
	}
	needed, _ := piecesOf(all...)
	for i := 0; err == nil && i < len(old); i++ {
		if !needed[old[i].Name] {
			err = s.piece(old[i].Name).Put(ctx, nil, old[i].Seq) // A writer that needs it again has stored it again.
		}
	}
	return err
}

// Reseal encrypts all versions with the first key of ring, as far as ring or an earlier one can read them.
func (s Versions) Reseal(ctx context.Context, ring, earlier *key.Ring) error {
	all, err := s.All(ctx)
	for i := 0; err == nil && i < len(all); i++ {
		err = s.reseal(ctx, all[i], ring, earlier)
	}
	return err
}

func (s Versions) reseal(ctx context.Context, h History, ring, earlier *key.Ring) (err error) {
	outdated := func(id string) bool {
		return id != KeyID(ring) && (id == "" || ring.Accepts(id) || earlier.Accepts(id))
	}
	if !slices.ContainsFunc(h.Keys, outdated) {
		return nil
	}
	if h, err = s.Put(ctx, h.withKey(KeyID(ring))); err != nil { // The list must be true if this process dies halfway.
		return err
	}
	pieces, _ := piecesOf(h)
	for id := range pieces {
		data, seq, err := s.piece(id).Get(ctx)
		if err != nil {
			return fmt.Errorf("read the files of %s: %w", h.Source, err)
		}
		plain, err := openPiece(data, ring, earlier)
		if err != nil || key.SealedBy(string(data)) == KeyID(ring) {
			continue
		}
		if data, err = sealPiece(plain, ring); err == nil {
			err = s.piece(id).Put(ctx, data, seq)
		}
		if err != nil {
			return fmt.Errorf("encrypt the files of %s again: %w", h.Source, err)
		}
	}
	h.Keys = slices.DeleteFunc(slices.Clone(h.Keys), outdated)
	_, err = s.Put(ctx, h)
	return err
}
