package bus

import (
	"cmp"
	"context"
	"errors"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// configVersion identifies the contents of the bucket with the configuration. Asking for it is cheap, so thousands of checks needn't
// be read again for each event of a large outage. The zero value is an unknown version.
type configVersion struct {
	Created string // A bucket that was created again counts from 1.
	Last    uint64 // the sequence of the newest contribution
	Stored  uint64 // how many there are: somebody may have purged some
}

// errNoConfigLeader means that nobody surely knows the newest configuration.
var errNoConfigLeader = errors.New("its copies have no leader")

// configVersion asks the bucket's leader, which knows all that was acknowledged. Operators may not ask, and get the zero value.
func (b *Bus) configVersion(ctx context.Context) (configVersion, error) {
	if b.kind == events.CredentialOperator {
		return configVersion{}, nil
	}
	ctx, stop := context.WithTimeout(ctx, askWait)
	defer stop()
	var info struct {
		Created string `json:"created"`
		State   struct {
			Last   uint64 `json:"last_seq"`
			Stored uint64 `json:"messages"`
		} `json:"state"`
		Cluster *struct {
			Leader string `json:"leader"`
		} `json:"cluster"`
	}
	if err := callAPI(ctx, b.stores, b.api()+"STREAM.INFO."+kvStream+events.BucketConfig, nil, &info); err != nil {
		return configVersion{}, err
	}
	if info.Cluster != nil && info.Cluster.Leader == "" {
		return configVersion{}, errNoConfigLeader
	}
	return configVersion{info.Created, info.State.Last, info.State.Stored}, nil
}

// newestCatalog returns the merged configuration, with the contribution that has the sequence want. It reads the bucket only after a
// change. With errBehind, there are newer contributions than those in the catalog.
//
// Only a copy that has the leader's newest contribution replaces what this process knows; otherwise the catalog is nil. After a crash
// the server rebuilds its copy, and leaves out the last writes until there is a leader. The values that they replaced may be gone, too.
// So even a higher sequence doesn't prove that a copy is the better one.
func (b *Bus) newestCatalog(ctx context.Context, want uint64) (*events.Catalog, error) {
	version, unsure := b.configVersion(ctx)
	if cat := b.sharedCatalog(version, want); cat != nil {
		return cat, nil
	}
	var newest uint64
	if unsure == nil {
		newest, unsure = b.newestContribution(ctx, version)
	}
	if unsure != nil && b.knowsCatalog() {
		return nil, unsure
	}
	read, err := b.readConfigSince(ctx, version, max(want, newest))
	if unsure != nil || err != nil {
		version = configVersion{}
	}
	unreadable := errors.Is(err, errUnreadable)
	if unreadable {
		err = nil
	}
	if err != nil && !errors.Is(err, errBehind) {
		return nil, err
	}
	b.merging.Lock() // Otherwise several followers in this process would merge the same.
	defer b.merging.Unlock()
	confirmed := unsure == nil && read.newest >= newest
	betterThanNothing := len(read.all) > 0 && !b.knowsCatalog()
	if !confirmed && !betterThanNothing {
		return nil, cmp.Or(unsure, errBehind)
	}
	if cat := b.editionShared(read.edition, version); cat != nil {
		return cat, err
	}
	cat, changed := b.share(events.Merge(read.all), version, read.edition)
	if changed || b.memory.behind.Load() {
		b.memory.next.Store(&read)
	}
	return cat, err
}

// knowsCatalog reports whether this process has a configuration: in force, or from before its restart.
func (b *Bus) knowsCatalog() bool { return b.catalogInForce() != nil || b.memory.usable.Load() }

// catalogInForce returns the followers' catalog; nil if they have none yet.
func (b *Bus) catalogInForce() *events.Catalog {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.catalog
}

// share makes a catalog the one that all followers in this process have, unless theirs is the same: one copy of thousands of checks
// is enough. The version is what the catalog surely contains, and the edition that of the contributions it was merged from. While
// nothing changes, share returns the same pointer.
func (b *Bus) share(cat events.Catalog, version configVersion, edition uint64) (shared *events.Catalog, changed bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	edits := editsOf(cat)
	if changed = b.catalog == nil || edits != b.edits || !b.catalog.Equal(cat); changed {
		b.catalog, b.edits = &cat, edits
	}
	b.version, b.edition = version, edition
	return b.catalog, changed
}

// editsOf returns a number that changes with almost any edit of a check. So after an edit, thousands of checks needn't be compared.
func editsOf(cat events.Catalog) (sum int64) {
	for _, d := range cat.Checks {
		sum += d.Edited.UnixNano()
	}
	return sum
}

// sharedCatalog returns the followers' catalog if it is of this version, and the version has the contribution with the sequence want;
// otherwise nil.
func (b *Bus) sharedCatalog(version configVersion, want uint64) *events.Catalog {
	b.mu.Lock()
	defer b.mu.Unlock()
	if version == (configVersion{}) || version != b.version || want > version.Last {
		return nil
	}
	return b.catalog
}

// editionShared returns the followers' catalog if it was merged from this edition of the contributions; otherwise nil. It notes the version
// that the catalog surely contains.
func (b *Bus) editionShared(edition uint64, version configVersion) *events.Catalog {
	b.mu.Lock()
	defer b.mu.Unlock()
	if edition == 0 || edition != b.edition {
		return nil
	}
	b.version = version
	return b.catalog
}
