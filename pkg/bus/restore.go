package bus

import (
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

	"github.com/dmonitor/dmonitor/pkg/bus/embed"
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
// node that ran alone, so a node starts from it, or carries it into a new cluster.
func RestoreBackup(ctx context.Context, file io.ReadSeeker, data string, log zerolog.Logger) (r Restored, err error) {
	if r.BackupInfo, err = CheckBackup(ctx, file); err != nil {
		return r, err
	}
	err = fill(ctx, data, log, func(b *Bus) error {
		if err := restoreFrames(ctx, b, file, nil); err != nil {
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

// ReadBackup calls read with a bus that has the configuration and the records of a backup. It reads them into a temporary folder.
func ReadBackup(ctx context.Context, file io.ReadSeeker, log zerolog.Logger, read func(Raw) error) error {
	if _, err := CheckBackup(ctx, file); err != nil {
		return err
	}
	data, err := os.MkdirTemp("", "dmonitor-backup-")
	if err != nil {
		return fmt.Errorf("unpack the backup: %w", err)
	}
	defer os.RemoveAll(data)
	return fill(ctx, data, log, func(b *Bus) error {
		if err := restoreFrames(ctx, b, file, []string{kvStream + events.BucketConfig, events.StreamRecords}); err != nil {
			return err
		}
		return read(RawOf(b))
	})
}

// fill creates a store in an empty data folder, and calls do with a bus that is connected to it alone.
func fill(ctx context.Context, data string, log zerolog.Logger, do func(*Bus) error) error {
	o := embed.Options{Name: "restore", Data: data, MaxPayload: events.MaxMessage + spareBytes, Log: log}
	return embed.Fill(ctx, o, func(store *embed.Old) error {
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
	})
}

// restoreFrames creates the streams of a backup, each with one copy: only some of them, or all if that is nil.
func restoreFrames(ctx context.Context, b *Bus, file io.Reader, only []string) error {
	var stream *restoring
	var hours [][]byte
	finish := func() error {
		if stream == nil {
			return nil
		}
		return stream.finish(ctx)
	}
	err := readFrames(file, func(kind byte, data []byte) (err error) {
		switch {
		case kind == frameHour && only == nil:
			hours = append(hours, data)
		case kind == frameStream:
			var p packed
			if err := errors.Join(finish(), json.Unmarshal(data, &p)); err != nil {
				return err
			}
			stream = nil
			p.Config.Replicas = 1
			p.Config.MaxAge = 0 // A backup of an older version has one.
			if only == nil || slices.Contains(only, p.Config.Name) {
				stream, err = restore(ctx, b.stores, p.Config, p.State)
			}
		case kind == framePiece && stream != nil:
			err = stream.send(ctx, data)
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
func RestoredHours(ctx context.Context, b *Bus) (map[time.Time][]events.Summary, error) {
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
