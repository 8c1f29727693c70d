package bus

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// configCopy is what this process has read of the bucket with the configuration. So it reads and decodes only what is new. Whoever has the
// turn may use it.
type configCopy struct {
	turn    chan struct{}
	created string                  // when the bucket was created; empty: unknown
	newest  uint64                  // the newest sequence
	edition uint64                  // another one after each change
	values  map[string]*configValue // by key
}

// configValue is a value in the bucket.
type configValue struct {
	stored  // data is nil, except for pieces
	c       events.Contribution
	err     error // it can't be read
	sum     string
	decoded bool                 // c, err and sum are known: of a piece only if a root refers to it
	whole   *events.Contribution // of a root: with its pieces, or those of the root before it
	joined  bool                 // whole has the pieces of this root
}

// configRead is the result of one reading.
type configRead struct {
	all     []events.Contribution // by node
	newest  uint64                // the sequence of the newest value, readable or not
	edition uint64                // of configCopy
	roots   []events.Contribution // all as they are stored: with lists of pieces
	pieces  map[string][]byte     // the stored pieces of the roots by key
}

// Errors of a reading that still returns all other contributions.
var (
	// errUnreadable says that a contribution can't be read. If it is of a newer version the error wraps events.ErrVersion, too.
	errUnreadable = errors.New("a source of the configuration can't be read")
	// errPieces says that a root refers to other pieces than those in the bucket: there is a newer root.
	errPieces = errors.New("its pieces are of another edit")
)

// pieceTries is how often the bucket is read again because of errPieces.
const pieceTries = 5

// isPiece reports whether a key in the bucket is that of a piece. Names of nodes have no dots.
func isPiece(key string) bool { return strings.Contains(key, ".") }

// readConfig reads what is new in the bucket, and returns all contributions. The version is what its leader says; with the zero version,
// readConfig reads everything, because something may have been purged. If a contribution can't be read, all others come with an error
// that wraps errUnreadable. Any copy of the bucket may answer. Only one that has the sequence want is compared with the version.
func (b *Bus) readConfig(ctx context.Context, version configVersion, want uint64) (configRead, error) {
	select {
	case b.config.turn <- struct{}{}:
		defer func() { <-b.config.turn }()
	case <-ctx.Done():
		return configRead{}, fmt.Errorf("read the configuration: %w", ctx.Err())
	}
	for try := 1; ; try++ {
		if err := b.updateConfig(ctx, version, want); err != nil {
			return configRead{}, fmt.Errorf("read the configuration: %w", err)
		}
		read, err := b.joinConfig()
		if !errors.Is(err, errPieces) || try == pieceTries || !sleep.For(ctx, catchUpTry) {
			return read, err
		}
	}
}

// updateConfig reads what is new in the bucket, or everything if something is missing there. The bucket has only the last value of each key.
func (b *Bus) updateConfig(ctx context.Context, version configVersion, want uint64) error {
	c := &b.config
	sameBucket := version != (configVersion{}) && version.Created == c.created
	setBack := version.Last < c.newest
	if sameBucket && !setBack {
		if err := b.readValues(ctx, c.newest+1, c.values); err != nil {
			return err
		}
		if c.newest < want || uint64(len(c.values)) == version.Stored {
			return nil
		}
	}
	before := c.values
	newest, edition, values := c.newest, c.edition, map[string]*configValue{}
	c.newest = 0
	if err := b.readValues(ctx, 1, values); err != nil {
		c.newest = newest
		return err
	}
	same := 0
	c.edition = edition + 1
	for key, v := range values {
		if old := before[key]; old != nil && old.seq == v.seq && old.time.Equal(v.time) {
			values[key] = old
			same++
		}
	}
	if same == len(values) && same == len(before) {
		c.edition = max(edition, 1)
	} else {
		for _, v := range values {
			v.joined = false // A piece may be missing.
		}
	}
	c.values = values
	switch {
	case version != (configVersion{}):
		c.created = version.Created
	case same == 0: // It may be another bucket.
		c.created = ""
	}
	return nil
}

// readValues reads the values from a sequence on.
func (b *Bus) readValues(ctx context.Context, from uint64, values map[string]*configValue) error {
	c := &b.config
	return b.readDirect(ctx, kvStream+events.BucketConfig, directReq{Next: kvKey(events.BucketConfig, ">"), Seq: from}, func(m stored) error {
		key := m.key(events.BucketConfig)
		v := &configValue{stored: m}
		if old := c.values[key]; old != nil {
			v.whole = old.whole
		}
		values[key] = v
		c.newest = max(c.newest, m.seq)
		c.edition++
		return nil
	})
}

// joinConfig returns what the copy has.
func (b *Bus) joinConfig() (configRead, error) {
	c := &b.config
	read := configRead{newest: c.newest, edition: c.edition, pieces: map[string][]byte{}}
	var unread error
	for _, key := range slices.Sorted(maps.Keys(c.values)) {
		v := c.values[key]
		if isPiece(key) || v.deleted() {
			continue
		}
		if !v.decoded {
			v.c, v.err = events.Decode[events.Contribution](key, v.data)
			events.ShareTexts(v.c.Checks)
			v.decoded, v.data = true, nil
		}
		err := v.err
		if err == nil && !v.joined {
			err = c.join(v)
		}
		if err != nil {
			if !errors.Is(unread, events.ErrVersion) {
				unread = fmt.Errorf("read the configuration: of %s: %w: %w", key, errUnreadable, err)
			}
			_ = b.passOver(v.stored, err)
		}
		if v.whole == nil || v.err != nil {
			continue
		}
		read.all = append(read.all, *v.whole)
		if err == nil {
			read.roots = append(read.roots, v.c)
			for _, p := range v.c.Pieces {
				read.pieces[p.Key] = c.values[p.Key].data
			}
		}
	}
	return read, unread
}

// join puts a root and its pieces together. If one is missing, or of another edit, the last complete contribution of that node stays.
func (c *configCopy) join(root *configValue) error {
	if len(root.c.Pieces) == 0 {
		root.whole, root.joined = &root.c, true
		return nil
	}
	var group errgroup.Group
	group.SetLimit(runtime.NumCPU())
	for _, p := range root.c.Pieces {
		if v := c.values[p.Key]; v != nil && !v.deleted() && !v.decoded {
			group.Go(func() error {
				v.c, v.sum, v.err = readPiece(v.stored, root.c.Node)
				v.decoded = true
				return nil
			})
		}
	}
	_ = group.Wait()
	pieces := make([]events.Contribution, len(root.c.Pieces))
	for i, p := range root.c.Pieces {
		v := c.values[p.Key]
		switch {
		case v == nil || v.deleted():
			return errPieces
		case v.err != nil:
			return v.err
		case v.sum != p.Sum:
			return errPieces
		}
		pieces[i] = v.c
	}
	whole := root.c.Join(pieces)
	for i, p := range root.c.Pieces {
		c.values[p.Key].c = pieces[i] // It shares the memory of whole now.
		if old := c.values[events.PieceKey(root.c.Node, i, p.Key)]; old != nil {
			old.c, old.decoded = events.Contribution{}, false // It shared the memory of the whole before.
		}
	}
	root.whole, root.joined = &whole, true
	return nil
}

// readPiece returns a piece and its checksum.
func readPiece(m stored, node string) (c events.Contribution, sum string, err error) {
	data, err := m.body()
	if err != nil {
		return c, "", err
	}
	c, err = events.Decode[events.Contribution](events.ConfigKey(node), data)
	events.ShareTexts(c.Checks)
	return c, events.PieceSum(data), err
}
