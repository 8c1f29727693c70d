package bus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// pieceWrites is how many pieces are stored at a time.
const pieceWrites = 4

// PutContribution stores the configuration of a node, in place of the one before. One that is too large for a message is stored in pieces,
// of which only the changed ones are written. Until the last step the configuration before stays in force. PutContribution returns
// ErrConflict if another process stores one for the same node meanwhile.
func (b *Bus) PutContribution(ctx context.Context, c events.Contribution) error {
	fail := func(err error) error { return fmt.Errorf("store the configuration of %s: %w", c.Node, err) }
	if c.Size() <= events.MaxMessage {
		data, err := events.Encode(&c)
		if err == nil {
			if err := b.putWhole(ctx, c.Node, data); err != nil {
				return fail(err)
			}
			return nil
		}
		if !errors.Is(err, events.ErrSize) {
			return err
		}
	}
	if err := b.putInPieces(ctx, c); err != nil {
		return fail(err)
	}
	return nil
}

// putWhole stores a contribution that fits a message, and then removes the pieces of an earlier one.
func (b *Bus) putWhole(ctx context.Context, node string, data []byte) error {
	var hasPieces bool
	var asking sync.WaitGroup
	asking.Go(func() { hasPieces = b.mayHavePieces(ctx, node) })
	_, err := b.store(ctx, rootMessage(node, data))
	asking.Wait()
	if err == nil && hasPieces {
		b.purgeConfig(ctx, node+allPieces)
	}
	return err
}

func rootMessage(node string, data []byte) *nats.Msg {
	return &nats.Msg{Subject: kvKey(events.BucketConfig, events.ConfigKey(node)), Data: data}
}

// pieceMessage returns the message in which a piece is stored.
func pieceMessage(key string, compressed []byte) stored {
	return stored{subject: kvKey(events.BucketConfig, key), header: nats.Header{headerEncoding: {encodingGzip}}, data: compressed}
}

// putInPieces stores a contribution of any size.
func (b *Bus) putInPieces(ctx context.Context, c events.Contribution) error {
	last, err := b.lastFromLeader(ctx, kvStream+events.BucketConfig, rootMessage(c.Node, nil).Subject)
	if err != nil && !errors.Is(err, ErrNotFound) {
		return err
	}
	var before []events.Piece
	if old, err := events.Decode[events.Contribution](c.Node, last.data); err == nil {
		before = old.Pieces // Otherwise there is none, or one of a newer version: all pieces are written.
	}
	root, changed, err := b.cut(ctx, c, before)
	if err != nil {
		return err
	}
	data, err := events.Encode(&root)
	if err != nil { // Nothing was stored for it.
		return err
	}
	group, storing := errgroup.WithContext(ctx)
	group.SetLimit(pieceWrites)
	for _, m := range changed {
		group.Go(func() error {
			_, err := b.store(storing, &nats.Msg{Subject: m.subject, Header: m.header, Data: m.data})
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	if _, err := b.store(ctx, rootMessage(c.Node, data), jetstream.WithExpectLastSequencePerSubject(last.seq)); err != nil {
		return err
	}
	for i := len(root.Pieces); i < len(before); i++ {
		b.purgeConfig(ctx, c.Node+"."+strconv.Itoa(i)+".*")
	}
	return nil
}

// cut returns the root of a contribution, and the messages of the pieces that the bucket doesn't have.
func (b *Bus) cut(ctx context.Context, c events.Contribution, before []events.Piece) (root events.Contribution, changed []stored, err error) {
	known := b.knownPieces(ctx, before)
	for n := events.PieceCount(c.Size(), len(before)); ; n *= 2 {
		var pieces []events.Contribution
		err = nil
		root, pieces = c.Cut(n)
		root.Pieces, changed = make([]events.Piece, n), nil
		for i := range pieces {
			inUse := events.Piece{}
			if i < len(before) { // Also if their number changes: until the root is stored, the one before it needs its pieces.
				inUse = before[i]
			}
			stored := known[inUse.Key]
			if stored != nil && stored.SameEntries(pieces[i]) {
				root.Pieces[i] = inUse
				continue
			}
			var data []byte
			if data, err = events.Encode(&pieces[i]); err != nil {
				if host := onlyHost(&pieces[i]); host != "" {
					return root, nil, fmt.Errorf("the checks of %s: %w", host, err)
				}
				break
			}
			if sum := events.PieceSum(data); stored != nil && sum == inUse.Sum {
				root.Pieces[i] = inUse
			} else {
				key := events.PieceKey(c.Node, i, inUse.Key)
				if data, err = squeeze(data); err != nil {
					return root, nil, err
				}
				root.Pieces[i], changed = events.Piece{Key: key, Sum: sum}, append(changed, pieceMessage(key, data))
			}
		}
		if !errors.Is(err, events.ErrSize) || n >= events.MaxPieces {
			return root, changed, err
		}
	}
}

// onlyHost returns the host that a piece is about; empty if there are several.
func onlyHost(piece *events.Contribution) (host string) {
	all := make([]string, 0, len(piece.Checks)+len(piece.Hosts)+len(piece.Off)) // A host may have settings and no checks.
	for i := range piece.Checks {
		all = append(all, piece.Checks[i].Host)
	}
	for i := range piece.Hosts {
		all = append(all, piece.Hosts[i].Host)
	}
	for i := range piece.Off {
		all = append(all, piece.Off[i].Host)
	}
	if all = slices.CompactFunc(all, events.SameHost); len(all) == 1 {
		return all[0]
	}
	return ""
}

// knownPieces returns the pieces that this process has read, by key. The others may be missing in the bucket.
func (b *Bus) knownPieces(ctx context.Context, pieces []events.Piece) map[string]*events.Contribution {
	select {
	case b.config.turn <- struct{}{}:
		defer func() { <-b.config.turn }()
	case <-ctx.Done():
		return nil
	}
	known := map[string]*events.Contribution{}
	for _, p := range pieces {
		if v := b.config.values[p.Key]; v != nil && v.decoded && v.err == nil && v.sum == p.Sum {
			c := v.c
			known[p.Key] = &c
		}
	}
	return known
}

// purgePieces removes the pieces that a node's configuration no longer needs. What stays because of an error costs only memory.
func (b *Bus) purgePieces(ctx context.Context, node string) {
	if b.mayHavePieces(ctx, node) {
		b.purgeConfig(ctx, node+allPieces)
	}
}

// allPieces, after the name of a node, matches the keys of its pieces.
const allPieces = ".*.*"

func (b *Bus) mayHavePieces(ctx context.Context, node string) bool {
	_, err := b.lastFromLeader(ctx, kvStream+events.BucketConfig, kvKey(events.BucketConfig, node+allPieces))
	return !errors.Is(err, ErrNotFound)
}

func (b *Bus) purgeConfig(ctx context.Context, keys string) {
	request := map[string]string{"filter": kvKey(events.BucketConfig, keys)}
	if err := callAPI(ctx, b.stores, b.api()+"STREAM.PURGE."+kvStream+events.BucketConfig, request, nil); err != nil {
		b.log.Debug().Err(err).Msgf("can't remove old pieces of the configuration: %s", keys)
	}
}
