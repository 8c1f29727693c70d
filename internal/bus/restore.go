package bus

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Errors of RestoreBackup about the data folder.
var (
	ErrNotEmpty = embed.ErrNotEmpty
	ErrInUse    = embed.ErrInUse
)

// Restored describes a backup that was restored.
type Restored struct {
	BackupInfo
	Dropped int // notifications that weren't sent yet, and never will be
}

// CheckBackup describes a backup, if it is whole. Afterwards the file is at its beginning again.
func CheckBackup(ctx context.Context, file io.ReadSeeker) (info BackupInfo, err error) {
	var about []byte
	replicas := 0
	err = readFrames(file, func(kind byte, data []byte) error {
		var p packed
		switch {
		case kind == frameAbout:
			about = data
		case kind == frameStream && json.Unmarshal(data, &p) == nil:
			replicas = max(replicas, p.Config.Replicas)
		}
		return ctx.Err()
	})
	if err != nil {
		return info, err
	}
	if err := json.Unmarshal(about, &info); err != nil {
		return info, fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if info.Single == "" && replicas == 1 && len(info.Nodes) == 1 { // Backups before format 8 don't say it.
		info.Single = info.Nodes[0]
	}
	_, err = file.Seek(0, io.SeekStart)
	return info, err
}

// RestoreBackup fills an empty data folder from a backup. It writes nothing unless the backup is whole. The result is the store of a
// node that ran alone, so a node starts from it, or carries it into a new cluster. If the ring is nil or lacks the backup's Key, the store
// gets the messages as the Censor has left them.
func RestoreBackup(ctx context.Context, file io.ReadSeeker, data string, ring *key.Ring, log zerolog.Logger) (r Restored, err error) {
	if r.BackupInfo, err = CheckBackup(ctx, file); err != nil {
		return r, err
	}
	err = fill(ctx, data, log, func(b *Bus) error {
		if err := restoreFrames(ctx, b, file, unpacking{ring: ring}); err != nil {
			return err
		}
		if r.Dropped, err = dropOwed(ctx, b); err != nil {
			return err
		}
		return errors.Join(excuseOpen(ctx, b), forgetRotas(ctx, b), dropStaleMailings(ctx, b, r.BackupInfo))
	})
	if err != nil || events.ValidateNode(r.Single) != nil {
		return r, err
	}
	return r, storeRestoredName(data, r.Single)
}

// ReadBackup calls read with a bus that has the configuration and the records of a backup, as they are without its Key. It reads them
// into a temporary folder.
func ReadBackup(ctx context.Context, file io.ReadSeeker, log zerolog.Logger, read func(*Bus) error) (BackupInfo, error) {
	info, err := CheckBackup(ctx, file)
	if err != nil {
		return info, err
	}
	data, err := os.MkdirTemp("", "dmonitor-backup-")
	if err != nil {
		return info, fmt.Errorf("unpack the backup: %w", err)
	}
	defer os.RemoveAll(data)
	return info, fill(ctx, data, log, func(b *Bus) error {
		if err := restoreFrames(ctx, b, file, unpacking{only: []string{kvStream + events.BucketConfig, events.StreamRecords}}); err != nil {
			return err
		}
		return read(b)
	})
}

// TryBackup restores a backup on trial, and returns an error if that fails. The server takes each message, but keeps only the last one of each
// stream, in memory. So a backup of any size needs only some empty folders in dir. It leaves out what a restore changes afterwards, such as dropping
// the queued notifications, because that needs all messages.
func TryBackup(ctx context.Context, file io.ReadSeeker, dir string, ring *key.Ring, log zerolog.Logger) error {
	if _, err := CheckBackup(ctx, file); err != nil {
		return err
	}
	return embed.Scratch(ctx, restoreOptions(dir, log), withBus(ctx, log, func(b *Bus) error {
		return restoreFrames(ctx, b, file, unpacking{ring: ring, trial: true})
	}))
}

// fill creates a store in an empty data folder, and calls do with a bus that is connected to it alone.
func fill(ctx context.Context, data string, log zerolog.Logger, do func(*Bus) error) error {
	return embed.Fill(ctx, restoreOptions(data, log), withBus(ctx, log, do))
}

func restoreOptions(data string, log zerolog.Logger) embed.Options {
	return embed.Options{Name: "restore", Data: data, MaxPayload: events.MaxMessage + spareBytes, Log: log}
}

// withBus returns a function that calls do with a bus that is connected to one store alone.
func withBus(ctx context.Context, log zerolog.Logger, do func(*Bus) error) func(*embed.Old) error {
	return func(store *embed.Old) error {
		nc, err := nats.Connect("", nats.InProcessServer(store), nats.MaxReconnects(0))
		if err != nil {
			return err
		}
		defer nc.Close()
		b := &Bus{log: log, nc: nc, closing: ctx, config: configCopy{turn: make(chan struct{}, 1)}}
		b.membership = client{b}
		b.formed.Store(true) // Nothing is being carried over into this store.
		if err := b.storeThrough(nc); err != nil {
			return err
		}
		return do(b)
	}
}

// unpacking says how restoreFrames reads a backup.
type unpacking struct {
	only  []string  // the streams to create; nil: all
	ring  *key.Ring // may be nil
	trial bool      // see TryBackup
}

// settle returns the settings that a stream of the backup gets.
func (r unpacking) settle(c jetstream.StreamConfig) jetstream.StreamConfig {
	c.Replicas = 1
	c.MaxAge = 0 // A backup of an older version has one.
	if r.trial {
		c.Storage, c.Discard = jetstream.MemoryStorage, jetstream.DiscardOld
		c.MaxMsgs, c.MaxBytes = 1, -1
	}
	return c
}

// restoreFrames creates the streams of a backup.
func restoreFrames(ctx context.Context, b *Bus, file io.Reader, how unpacking) error {
	var stream *restoring
	var pieces *repacking                  // on their way to that stream; nil: it is left out
	defer func() { _ = pieces.finish() }() // after another error
	var hours [][]byte
	finish := func() error {
		if err := pieces.finish(); err != nil || pieces == nil {
			return err
		}
		pieces = nil
		return stream.finish(ctx)
	}
	err := readFrames(file, func(kind byte, data []byte) (err error) {
		switch {
		case kind == frameHour && how.only == nil:
			hours = append(hours, data)
		case kind == frameStream:
			var p packed
			if err := cmp.Or(finish(), json.Unmarshal(data, &p)); err != nil {
				return err
			}
			if how.only != nil && !slices.Contains(how.only, p.Config.Name) {
				return nil
			}
			if stream, err = restore(ctx, b.stores, how.settle(p.Config), p.State); err == nil {
				pieces = repack(p.Config.Name, unseal(how.ring), func(piece []byte) error { return stream.send(ctx, piece) })
			}
		case kind == framePiece && pieces != nil:
			err = pieces.add(data)
		}
		return err
	})
	if err == nil {
		err = finish()
	}
	for i := 0; err == nil && i < len(hours); i++ {
		err = putRestoredHour(ctx, b, hours[i])
	}
	return err
}

// The log gets an hour only once, so the part of an hour before a backup can't go there: the restored cluster may count the rest of it.
// It becomes a record instead, which each arbiter adds to its own statistics when it starts.
const (
	recordRestored events.RecordKind = "restored"
	restoredLife                     = 8 * 24 * time.Hour
)

func restoredSubject(s *events.Summaries) string {
	return events.RecordSubject(recordRestored, fmt.Sprintf("%s-part%d", s.From.UTC().Format("2006-01-02T15"), s.Part))
}

func putRestoredHour(ctx context.Context, b *Bus, data []byte) error {
	s, err := decodeReply[events.Summaries](data)
	if err == nil {
		data, err = squeeze(data)
	}
	if err == nil {
		msg := &nats.Msg{Subject: restoredSubject(s), Data: data, Header: nats.Header{headerEncoding: {encodingGzip}}}
		_, err = b.store(ctx, msg, jetstream.WithMsgTTL(restoredLife))
	}
	if err != nil {
		return fmt.Errorf("store the statistics of the last hour: %w", err)
	}
	return nil
}

// RestoredHours returns the statistics that the arbiters had in memory when the backup was made from which this cluster was restored.
// There are none from some days after the restore on.
func (b *Bus) RestoredHours(ctx context.Context) (map[time.Time][]events.Summary, error) {
	if _, err := b.findStream(ctx, markerBucket); err != nil { // Until it exists, the records may be half carried over.
		return nil, err
	}
	hours := map[time.Time][]events.Summary{}
	err := b.readSince(ctx, events.StreamRecords, events.RecordSubject(recordRestored, "*"), time.Time{}, func(m stored) error {
		data, err := m.body()
		if err != nil {
			return b.passOver(m, err)
		}
		s, err := decodeReply[events.Summaries](data)
		if err != nil {
			return b.passOver(m, err)
		}
		hours[s.From.UTC()] = append(hours[s.From.UTC()], s.Checks...)
		return nil
	})
	return hours, err
}
