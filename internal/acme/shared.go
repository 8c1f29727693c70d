package acme

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store"
)

const (
	busTimeout = 5 * time.Second
	// unusedLife is how long the cluster keeps the record of a name beyond its certificate. A name that comes back needs no new order.
	unusedLife = 30 * day
)

// shared is this node's copy of one record.
type shared struct {
	o     *Options
	id    string
	lasts bool // the cluster keeps it for ever
	now   atomic.Pointer[held]

	turn   chan struct{} // its one token guards what follows
	read   time.Time     // when the last successful read began
	onDisk string
}

// held is a record, and its certificate if it has one. It doesn't change.
type held struct {
	record
	cert *tls.Certificate
}

// newShared returns the copy of the record about something, as it is on disk.
func newShared(o *Options, about string) *shared {
	sum := sha256.Sum256([]byte(about))
	s := &shared{o: o, id: hex.EncodeToString(sum[:12]), turn: make(chan struct{}, 1)}
	data, _ := os.ReadFile(s.file()) // Without it, the cluster's record counts.
	s.onDisk = string(data)
	s.hold(s.open(s.onDisk))
	return s
}

func (s *shared) file() string { return filepath.Join(s.o.Folder, s.id) }

func (s *shared) context() string { return "certificate " + s.id }

// open returns an empty record for a text that this node can't read.
func (s *shared) open(sealed string) record {
	var r record
	if data, err := s.o.Key().Open(sealed, s.context()); err != nil || json.Unmarshal(data, &r) != nil {
		return record{}
	}
	return r
}

func (s *shared) seal(r record) (string, error) {
	data, err := json.Marshal(r)
	if err != nil {
		return "", fmt.Errorf("encode the record of a certificate: %w", err)
	}
	return s.o.Key().Seal(data, s.context())
}

// hold makes r this node's copy.
func (s *shared) hold(r record) {
	next := &held{record: r}
	if old := s.now.Load(); old != nil && old.PEM == r.PEM {
		next.cert = old.cert
	} else if cert, err := tls.X509KeyPair([]byte(r.PEM), []byte(r.PEM)); err == nil {
		next.cert = &cert
	}
	s.now.Store(next)
	sealed, err := s.seal(r)
	if r.PEM == "" || sealed == s.onDisk {
		return
	}
	if err = errors.Join(err, os.MkdirAll(s.o.Folder, 0o700)); err == nil {
		err = folder.Replace(s.file(), []byte(sealed))
	}
	if err != nil {
		s.o.Log.Warn().Err(err).Msg("can't keep a certificate on disk, which this node needs for its next start")
		return
	}
	s.onDisk = sealed
}

// locked runs f alone.
func (s *shared) locked(ctx context.Context, f func(context.Context) error) error {
	ctx, stop := context.WithTimeout(ctx, busTimeout)
	defer stop()
	select {
	case s.turn <- struct{}{}:
		defer func() { <-s.turn }()
		return f(ctx)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// fresh returns a record that is no older than the call, or else this node's copy. Callers that wait share one read, because strangers can
// cause them.
func (s *shared) fresh(ctx context.Context) *held {
	asked := time.Now()
	_ = s.locked(ctx, func(ctx context.Context) (err error) {
		began := time.Now()
		if s.read.Before(asked) {
			if err = s.fetch(ctx); err == nil {
				s.read = began
			}
		}
		return err
	})
	return s.now.Load()
}

// fetch reads the cluster's record, and takes it.
func (s *shared) fetch(ctx context.Context) error {
	stored, _, err := store.Certificate(s.o.Bus, s.id).Get(ctx)
	if err == nil {
		s.take(stored.Text)
	}
	return err
}

// take holds the cluster's record, unless this node's copy has a newer certificate.
func (s *shared) take(sealed string) {
	r, own := s.open(sealed), s.now.Load().record
	// The first account wins. Otherwise only a certificate that the cluster has lost is newer here.
	if r == (record{}) || own.Got.After(r.Got) && !s.lasts {
		r = own
	}
	s.hold(r)
}

// update changes the newest record. With a nil change, it only repairs the cluster's record from this node's copy. It needs a majority.
func (s *shared) update(ctx context.Context, change func(*record)) error {
	return s.locked(ctx, func(ctx context.Context) error {
		s.hold(s.now.Load().record) // The key may have changed, and the disk needs no majority.
		var r record
		var differs bool
		err := store.Certificate(s.o.Bus, s.id).Update(ctx, func(stored store.SealedCertificate) (store.SealedCertificate, bool, error) {
			s.take(stored.Text)
			r = s.now.Load().record
			if change != nil {
				change(&r)
			}
			sealed, err := s.seal(r)
			differs = r != (record{}) && !s.same(stored.Text, sealed)
			return store.SealedCertificate{Text: sealed, Life: s.life(r)}, differs, err
		})
		if err == nil && differs {
			s.hold(r)
		}
		return err
	})
}

// same reports whether the cluster's record says what sealed says, and is encrypted with the same key.
func (s *shared) same(stored, sealed string) bool {
	known, _ := s.seal(s.open(stored)) // without the fields that only a newer version knows
	return known == sealed && key.SealedBy(stored) == key.SealedBy(sealed)
}

// life returns how long the cluster is to keep a record; 0 is for ever.
func (s *shared) life(r record) time.Duration {
	if s.lasts {
		return 0
	}
	return max(time.Until(r.Until), 0) + unusedLife
}

// issued makes a new certificate this node's copy. It can't get lost then, even if the majority is gone.
func (s *shared) issued(r record) {
	s.turn <- struct{}{}
	defer func() { <-s.turn }()
	s.hold(r)
}
