package bus

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	rereadEvery = 30 * time.Second // FollowCatalog reads the bucket again after this time, even without news of a change
	catchUp     = 2 * time.Second  // how long a copy may lag behind its leader
	catchUpTry  = 20 * time.Millisecond
)

// ReplaceInContribution replaces texts in the stored configuration of a node, and changes nothing else, not even fields of a newer
// version. It returns ErrConflict if that node stores another configuration meanwhile, and ErrNotFound if it has none.
func (b *Bus) ReplaceInContribution(ctx context.Context, node string, texts map[string]string) error {
	fail := func(err error) error { return fmt.Errorf("change the configuration of %s: %w", node, err) }
	msg := &nats.Msg{Subject: kvKey(events.BucketConfig, events.ConfigKey(node))}
	last, err := b.lastFromLeader(ctx, kvStream+events.BucketConfig, msg.Subject)
	if err != nil {
		return fail(err)
	}
	if last.deleted() {
		return fail(ErrNotFound)
	}
	msg.Data = last.data
	for before, after := range texts {
		msg.Data = bytes.ReplaceAll(msg.Data, []byte(before), []byte(after))
	}
	if _, err := b.store(ctx, msg, jetstream.WithExpectLastSequencePerSubject(last.seq)); err != nil {
		return fail(err)
	}
	return nil
}

// Contributions returns the configuration of each node. It logs those that it can't read, and leaves them out. Others may have the same
// lists, so nobody may change them.
func (b *Bus) Contributions(ctx context.Context) ([]events.Contribution, error) {
	read, err := b.readConfig(ctx, configVersion{}, 0)
	if errors.Is(err, errUnreadable) {
		err = nil
	}
	return read.all, err
}

// FollowCatalog calls handle with the merged configuration: once at the start, and after each change. It blocks until the context
// ends. While the bus fails or has no majority, the last configuration stays in force. A change arrives at once, or, if this process
// was disconnected, when it has a connection again, and in any case within 30 s. All callers share the catalog, so nobody may change
// it.
//
// If the bus can't be read for RememberAfter at the start, because there is no majority, a member uses the copy that it stored
// before it was restarted. A process that embeds no member has no copy.
func (b *Bus) FollowCatalog(ctx context.Context, handle func(events.Catalog)) error {
	changes := make(chan uint64, 16) // sequences of stored contributions; 0: read again
	notify := func(seq uint64) {
		select {
		case changes <- seq:
		default: // The bucket will be read again anyway.
		}
	}
	sub, err := b.subscribe(events.AllConfig, func(msg *nats.Msg) error {
		if isPiece(strings.TrimPrefix(msg.Subject, events.SubjectConfig)) {
			return nil // Its root will follow.
		}
		seq, err := strconv.ParseUint(msg.Header.Get(jetstream.SequenceHeader), 10, 64)
		notify(seq)
		return err
	})
	if err != nil {
		return err
	}
	defer sub.Stop()
	defer b.onReconnect(func(missed) { notify(0) })()

	f := follower{b: b, handle: handle, began: time.Now()}
	for want, current := uint64(0), false; ; {
		done := current || f.read(ctx, want)
		pause := time.Second // There is something newer.
		if done {
			want, pause = 0, ticker.Until(rereadEvery)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case seq := <-changes:
			want, current = max(want, seq), false
		case <-time.After(pause):
			current = done && f.isCurrent(ctx)
		}
	}
}

// follower is one call of FollowCatalog.
type follower struct {
	b          *Bus
	handle     func(events.Catalog)
	began      time.Time
	last       *events.Catalog // what handle got last, see share
	remembered bool            // the stored copy has been read
	trouble    episode
}

// read makes one attempt to read the bucket, and calls handle if something is new. It returns false if the caller should try
// again soon.
func (f *follower) read(ctx context.Context, want uint64) (done bool) {
	try, stop := ctx, func() {}
	if f.last == nil && !f.remembered {
		try, stop = context.WithDeadline(ctx, f.began.Add(RememberAfter))
	}
	cat, err := f.b.newestCatalog(try, want)
	stop()
	switch {
	case cat != nil:
		f.trouble = episode{}
		f.deliver(cat)
		f.b.remember()
	case ctx.Err() == nil:
		f.recall()
		if now := time.Now(); f.trouble.due(now) && f.b.slow.due(now) { // several may follow in one process
			f.b.log.Warn().Err(err).Msg("can't read the configuration; what was read before stays in force")
		}
	}
	return err == nil
}

// isCurrent reports whether the leader still has what handle got last. A node has a dozen followers. All ask at the same moment, and share
// one request.
func (f *follower) isCurrent(ctx context.Context) bool {
	answer := f.b.polls.DoChan("", func() (any, error) { return f.b.configVersion(f.b.closing) })
	select {
	case <-ctx.Done():
		return false
	case a := <-answer:
		version, _ := a.Val.(configVersion) // It is unknown after an error.
		return f.last != nil && f.last == f.b.sharedCatalog(version, 0)
	}
}

// deliver calls handle with a shared catalog, unless it is the same as before.
func (f *follower) deliver(cat *events.Catalog) {
	if f.last == cat {
		return
	}
	f.last = cat
	f.handle(*cat)
}

// recall uses the catalog of the other followers. If they have none, it uses the stored copy, once, if the bus couldn't be read for
// RememberAfter.
func (f *follower) recall() {
	if cat := f.b.catalogInForce(); cat != nil {
		f.deliver(cat)
		return
	}
	if f.last != nil || f.remembered || time.Since(f.began) < RememberAfter {
		return
	}
	f.remembered = true
	all, err := f.b.memory.get()
	f.b.memory.usable.Store(len(all) > 0)
	switch {
	case err != nil:
		f.b.log.Warn().Err(err).Msg("can't use the stored copy of the configuration")
	case len(all) > 0:
		level := zerolog.InfoLevel
		if f.b.memory.used.Swap(true) { // several may follow in one process
			level = zerolog.DebugLevel
		}
		f.b.log.WithLevel(level).Int("nodes", len(all)).Msg("can't read the configuration yet; using the copy from before the restart")
		f.deliver(f.b.shareRemembered(all))
	}
}

// shareRemembered puts the stored copy in force, unless another follower has read the bus meanwhile. It returns what is in force.
func (b *Bus) shareRemembered(all []events.Contribution) *events.Catalog {
	b.merging.Lock()
	defer b.merging.Unlock()
	cat := b.catalogInForce()
	if cat == nil {
		cat, _ = b.share(events.Merge(b.withUnheard(all)), configVersion{}, 0)
	}
	return cat
}

// remember stores a copy of the configuration for the next start, if it has changed. A start without it is worse, but possible.
func (b *Bus) remember() {
	read := b.memory.next.Swap(nil)
	if read == nil {
		return // Another follower in this process has stored it.
	}
	incomplete := len(read.roots) < len(read.all)
	b.memory.behind.Store(incomplete)
	if incomplete {
		return // The bus lacks pieces of a contribution. The copy from before has all of it.
	}
	if err := b.memory.put(read.roots, read.pieces); err != nil {
		b.log.Warn().Err(err).Msg("can't store a copy of the configuration on disk, for the next start")
	}
}

// Catalog returns the merged configuration with all contributions that were stored before the call. Unlike FollowCatalog it is
// never behind. It returns an error while the bucket has no leader, while the copy that answers lags behind the leader, and if a
// contribution is of a newer version (the error wraps events.ErrVersion). Use it for final conclusions, such as that there is
// nobody to notify. Followers may have the same catalog, so nobody may change it.
func (b *Bus) Catalog(ctx context.Context) (events.Catalog, error) {
	cat, err := b.WholeCatalog(ctx)
	if errors.Is(err, errUnreadable) && !errors.Is(err, events.ErrVersion) {
		err = nil
	}
	return cat, err
}

// WholeCatalog is Catalog, but any contribution that can't be read is an error. Use it to conclude that something is missing from
// the configuration. It returns the other contributions with the error.
func (b *Bus) WholeCatalog(ctx context.Context) (events.Catalog, error) {
	version, err := b.configVersion(ctx)
	if err != nil {
		return events.Catalog{}, fmt.Errorf("read the configuration: %w", err)
	}
	if cat := b.sharedCatalog(version, 0); cat != nil {
		return *cat, nil
	}
	newest, err := b.newestContribution(ctx, version)
	if err != nil {
		return events.Catalog{}, fmt.Errorf("read the configuration: %w", err)
	}
	read, err := b.readConfigSince(ctx, version, newest)
	if err != nil && !errors.Is(err, errUnreadable) && !errors.Is(err, errBehind) {
		return events.Catalog{}, err
	}
	return events.Merge(read.all), err
}

// newestContribution returns the sequence of the newest contribution that the bucket's leader has; 0 if there is none. That is the last
// sequence of the version, unless somebody has purged it. Only then is the leader asked, because it answers with the whole contribution.
func (b *Bus) newestContribution(ctx context.Context, version configVersion) (uint64, error) {
	if version == (configVersion{}) {
		return b.askNewestContribution(ctx)
	}
	b.membership.noteWrite(kvStream+events.BucketConfig, version.Last)
	if read, _ := b.readConfig(ctx, version, version.Last); read.newest >= version.Last { // The caller reads again, and gets any error.
		return version.Last, nil
	}
	select { // A dozen followers ask at the same moment.
	case <-ctx.Done():
		return 0, ctx.Err()
	case a := <-b.polls.DoChan(fmt.Sprint(version), func() (any, error) { return b.askNewestContribution(b.closing) }):
		newest, _ := a.Val.(uint64)
		return newest, a.Err
	}
}

func (b *Bus) askNewestContribution(ctx context.Context) (uint64, error) {
	m, err := b.lastFromLeader(ctx, kvStream+events.BucketConfig, kvKey(events.BucketConfig, ">"))
	if err != nil && !errors.Is(err, ErrNotFound) {
		return 0, err
	}
	return m.seq, nil
}

// errBehind means that the copy that answered lags behind its leader.
var errBehind = errors.New("the copy of the configuration at hand is behind")

// readConfigSince reads the bucket until the copy that answers has the contribution with the sequence want. If that takes longer than
// catchUp, it returns errBehind with the contributions in the copy. If one can't be read, it returns errUnreadable with all others.
func (b *Bus) readConfigSince(ctx context.Context, version configVersion, want uint64) (configRead, error) {
	until := time.Now().Add(catchUp)
	for {
		read, err := b.readConfig(ctx, version, want)
		switch {
		case err != nil && !errors.Is(err, errUnreadable):
			return configRead{}, err
		case read.newest >= want:
			return read, err
		case time.Now().After(until):
			return read, errBehind
		}
		if !sleep.For(ctx, catchUpTry) {
			return configRead{}, ctx.Err()
		}
	}
}
