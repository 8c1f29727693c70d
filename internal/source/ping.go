package source

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/pingsecret"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Jobs and senders keep what was derived from secrets.d/ping, so a cluster must never get a second one. Its lease isn't that of
// Exclusively, because an apply may need the secret.

const (
	// publishWait is how long a node may take to publish a new file.
	publishWait = 10 * time.Second
	publishPoll = 100 * time.Millisecond
)

// PingFile is relative to a configuration folder.
const PingFile = confdir.SecretsDir + "/" + events.BeatSecret

// ErrUnpublished means that a file was written, and no source has it yet.
var ErrUnpublished = errors.New("no node has published the file yet")

// SourcesForPing returns the sources. No source has PingFile unless one of these has it.
func (s Shelf) SourcesForPing(ctx context.Context) ([]events.Contribution, error) {
	all, err := s.bus.Contributions(ctx)
	if err != nil || pingsecret.IsIn(all) {
		return all, err
	}
	return s.bus.Sources(ctx) // This node's copy may be behind.
}

// LostPing is a stored version that has PingFile, although no source has that file in force.
type LostPing struct {
	Source  string
	Version store.Version
}

// FindLostPing returns the newest stored version that has PingFile; nil if there is none. Jobs and senders may still use what was derived
// from it. It needs a majority.
func (s Shelf) FindLostPing(ctx context.Context, ring *key.Ring) (newest *LostPing, _ error) {
	histories, err := s.versions.All(ctx)
	if err != nil {
		return nil, err
	}
	isPing := func(f files.File) bool { return f.Path == PingFile }
	for _, h := range histories {
		for _, v := range lastBeforeRemovals(h.Versions) {
			all, err := s.versions.Files(ctx, h, v.Number, ring)
			if err != nil {
				return nil, fmt.Errorf("read version %d of %s: %w", v.Number, h.Source, err)
			}
			isNewer := newest == nil || !v.Time.Before(newest.Version.Time)
			if isNewer && slices.ContainsFunc(all, isPing) {
				newest = &LostPing{h.Source, v}
			}
		}
	}
	return newest, nil
}

// lastBeforeRemovals returns the versions that may be the last one with some file: the newest, and each one whose successor removes files.
func lastBeforeRemovals(all []store.Version) (last []store.Version) {
	for i, v := range all {
		if i == len(all)-1 || all[i+1].Counts[files.Removed] > 0 {
			last = append(last, v)
		}
	}
	return last
}

// CreatePing calls write, unless a source has secrets.d/ping, and returns the sources once one of them has it. Write has to put that file
// into the folder of a running node. Of several callers on any nodes, only one writes. It needs a majority and the cluster key.
func (s Shelf) CreatePing(ctx context.Context, write func() error) (all []events.Contribution, _ error) {
	err := holding(ctx, s.bus, events.LeasePing, func(ctx context.Context) (err error) {
		if all, err = s.bus.Sources(ctx); err != nil {
			return fmt.Errorf("find out whether another node has the secret %s: %w", events.BeatSecret, err)
		}
		if pingsecret.IsIn(all) {
			return nil
		}
		if err := write(); err != nil {
			return err
		}
		all, err = s.awaitPing(ctx)
		return err
	})
	return all, err
}

func (s Shelf) awaitPing(ctx context.Context) ([]events.Contribution, error) {
	ctx, stop := context.WithTimeout(ctx, publishWait)
	defer stop()
	for {
		if !sleep.For(ctx, publishPoll) {
			return nil, ErrUnpublished
		}
		if all, err := s.bus.Sources(ctx); err == nil && pingsecret.IsIn(all) {
			return all, nil
		}
	}
}
