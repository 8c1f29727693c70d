package embed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/dmonitor/dmonitor/internal/base/natstext"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

// After a store's first write error, the server refuses all further writes to that store, whatever the disk does, and answers
// no publisher. If the logs have copies elsewhere, it may also stop storing altogether ("out of resources, will be DISABLED").
// Both end when the stores are opened again.
//
// The server logs each such error before it remembers it, so its log is enough. Its health check names the same errors, but has a
// data race with the restore of a stream.

// writeError matches what the server logs when a store has failed for good, or couldn't be opened.
var writeError = regexp.MustCompile(natstext.Any(natstext.StoreWriteError, natstext.StreamWriteError, natstext.NoResources, natstext.NoResourcesOf,
	natstext.WriteDenied, natstext.NotStored) +
	"|" + natstext.NotRecreated.Pattern() + `.*\(10077\)$` +
	"|" + natstext.NotCreated.Pattern() + ".*" + natstext.CorruptSnapshot.Pattern() +
	"|" + natstext.NoConsumerStore.Pattern() + "(open|read|" + natstext.Any(natstext.NoConsumerFolder, natstext.CorruptState, natstext.UnknownVersion) + ")")

// damagedPosition matches the server's line about a consumer whose position it can't parse. It leaves that file as it is. The groups are the
// account, the stream and the consumer.
var damagedPosition = regexp.MustCompile(natstext.OfConsumer.Pattern() + natstext.NoConsumerStore.Pattern() +
	natstext.Any(natstext.CorruptState, natstext.UnknownVersion))

// nameDamage returns a line of the server. If the line is about damage, it returns the file or folder and the remedy instead.
func (o Options) nameDamage(store, line string) string {
	if natstext.CorruptSnapshot.In(line) { // The server doesn't say which file of its Raft logs.
		return o.damaged(store).Error()
	}
	m := damagedPosition.FindStringSubmatch(line)
	if m == nil {
		return line
	}
	return o.damaged(filepath.Join(streamsIn(store), m[2], "obs", m[3], "o.dat")).Error()
}

// noteWriteError records the first write error since the stores were opened.
func (s *Server) noteWriteError(line string) {
	if _, cause, ok := strings.Cut(line, "rror: "); ok {
		line = cause
	}
	s.writeError.CompareAndSwap(nil, &line)
}

// WriteError returns why this member stores nothing, or not everything; nil if it stores everything. The error lasts until
// Reopen.
func (s *Server) WriteError() error {
	if !s.ns.Running() || s.removed.Load() {
		return nil
	}
	if line := s.writeError.Load(); line != nil {
		return errors.New(*line)
	}
	if !s.ns.JetStreamEnabled() {
		return errors.New("the embedded bus has stopped storing")
	}
	return nil
}

// writable returns why the server can't open its stores now, if that is the disk's fault. Then the server starts without them,
// because checks and notifications need no disk. Anything else, such as a wrong owner, is a mistake in the settings, and ends
// the start.
func (s *Server) writable(dir string) error {
	if _, err := os.Stat(dir); err != nil {
		dir = s.o.Data // It is created there.
	}
	f, err := os.CreateTemp(dir, "start-")
	if err == nil {
		_, err = f.Write(make([]byte, 4096))
		err = errors.Join(err, f.Close(), os.Remove(f.Name()))
	}
	if isDiskFault(err) {
		return err
	}
	return nil
}

func isDiskFault(err error) bool {
	faults := []error{syscall.ENOSPC, syscall.EDQUOT, syscall.EROFS, syscall.EIO}
	return slices.ContainsFunc(faults, func(fault error) bool { return errors.Is(err, fault) })
}

// closeWait limits how long closing the stores may take. The server itself waits up to 10 s for its part of the cluster.
const closeWait = 20 * time.Second

// Reopen closes the stores and opens them again, which makes the server forget write errors. That doesn't affect connections,
// or messages that aren't stored. Other members continue meanwhile.
func (s *Server) Reopen(ctx context.Context) error {
	if s.removed.Load() || !s.ns.Running() {
		return nil
	}
	if err := s.closeStores(ctx); err != nil {
		return fmt.Errorf("close the stores: %w", err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.o.openable(s.conf.StoreDir); err != nil {
		s.writeError.Store(new(err.Error()))
		return fmt.Errorf("open the stores again: %w", err)
	}
	s.writeError.Store(nil)
	var err error
	withAllProcessors(func() { err = s.reload(s.conf.Clone()) }) // A reload starts again what should run and doesn't.
	if err != nil {
		return fmt.Errorf("open the stores again: %w", err)
	}
	if !s.ns.JetStreamEnabled() {
		return errors.New("open the stores again: the embedded bus refused; its reason is in the log")
	}
	return nil
}

// closeStores returns when the stores are closed, even if the server had begun to close them by itself.
func (s *Server) closeStores(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, closeWait)
	defer stop()
	closed := make(chan error, 1)
	go func() {
		s.awaitRecovery()
		closed <- s.ns.ShutdownJetStream()
	}()
	select {
	case err := <-closed:
		if err != nil {
			return err
		}
	case <-ctx.Done():
		return ctx.Err()
	}
	for s.ns.JetStreamConfig() != nil || len(s.raftGroups()) > 0 {
		if !sleep.For(ctx, startTry) {
			return ctx.Err()
		}
	}
	return nil
}

// raftGroups returns the parts of the cluster's log that this member still runs.
func (s *Server) raftGroups() map[string]server.RaftzGroup {
	z := s.ns.Raftz(&server.RaftzOptions{})
	if z == nil {
		return nil
	}
	for _, groups := range *z {
		return groups
	}
	return nil
}

// HandOver makes other members lead the logs and their readers. The server itself hands over a log that it can't write. But it
// goes on leading the readers of that log, which then deliver nothing more. On a disk that hangs, HandOver may not return.
func (s *Server) HandOver() {
	if !s.Clustered() {
		return
	}
	account := server.DEFAULT_GLOBAL_ACCOUNT
	z, err := s.ns.Jsz(&server.JSzOptions{Account: account, Streams: true, Consumer: true})
	if err != nil {
		return // It leads nothing, or is stopping.
	}
	for _, a := range z.AccountDetails {
		for _, d := range a.Streams {
			for _, c := range d.Consumer {
				if c.Cluster != nil && c.Cluster.Leader == s.o.Name {
					_ = s.ns.JetStreamStepdownConsumer(account, d.Name, c.Name)
				}
			}
			if d.Cluster != nil && d.Cluster.Leader == s.o.Name {
				_ = s.ns.JetStreamStepdownStream(account, d.Name)
			}
		}
	}
}
