package scheduler

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Timing of contributing.
const (
	firstRetry  = 250 * time.Millisecond // after a failed write; doubled each time
	lastRetry   = 30 * time.Second
	callTimeout = 10 * time.Second       // for one attempt
	moreTimeout = 200 * time.Millisecond // and for each thousand checks in it
	keyInterval = 2 * time.Second        // how often to see whether the cluster key has changed
	// A failure is logged as a warning when the retries are this far apart, which takes longer than an election, and then this
	// often.
	warnAfter    = 8 * time.Second
	warnInterval = 10 * time.Minute
	// rewriteAfter is how long the bus may have another contribution under this node's name before it is written again. The
	// time is doubled each time, up to maxRewriteAfter, because two nodes with one name would go on forever. A contribution
	// that is missing entirely is written at once: two such nodes don't remove each other's, and meanwhile no node would run
	// its checks, and revoked credentials would be valid.
	rewriteAfter    = 5 * time.Second
	maxRewriteAfter = 10 * time.Minute
)

// contributor publishes the directory's content on the bus.
type contributor struct {
	store     contributionStore
	node, dir string
	log       zerolog.Logger
	secrets   source.Secrets
	problems  changeTracker                          // used by read
	report    reporter                               // used by run
	names     func(context.Context) ([]string, bool) // see Scheduler.knownNodes; nil: unknown
	identity  source.Identity
	files     *fileSignals
	found     chan reading        // the newest one that run has not handled
	catalogs  chan events.Catalog // the newest one that run has not handled

	// Only run uses what follows.
	want         *reading
	stored       *events.Contribution // what the bus has, as far as known; nil: nothing
	known        bool                 // stored was read from the bus
	others       []events.Contribution
	force        bool // write even if the bus seems to have it
	retry        time.Duration
	lastWarning  time.Time // when the log last said that publishing fails
	rewriteDelay time.Duration

	flaws   flaws           // what reportFlaws has found
	lists   lists           // lists of hosts that wait
	catalog *events.Catalog // the latest merged configuration
	settled settled         // what publish has found to be on the bus
	merged  merged          // what catalogHasStored has compared

	adopted bool  // stored is known to be from the directory
	handled int64 // the losses of the directory that the bus knows of

	former    map[string]time.Time // names that this node had before
	inherited *events.Contribution // the contribution under one of them
	vanished  confdir.Problems     // folders that have become empty, and whose files stay in force
	published chan struct{}        // closed when the bus has the directory's content
	once      sync.Once            // closes it
}

// settled is the input of a call of publish that had nothing to write. Another call with the same has nothing to write either.
type settled struct {
	want   *reading
	stored *events.Contribution
	keyID  string
	names  source.Spelling
}

func (s settled) equal(o settled) bool {
	return s.want == o.want && s.stored == o.stored && s.keyID == o.keyID && maps.Equal(s.names, o.names)
}

// forgetSettled makes the next call of publish compile the directory again. It is for a change that settled doesn't show.
func (c *contributor) forgetSettled() { c.settled = settled{} }

// merged is the result of one comparison.
type merged struct {
	catalog *events.Catalog
	stored  *events.Contribution
	has     bool
}

// catalogHasStored reports whether the merged configuration may include what the bus has from this node.
func (c *contributor) catalogHasStored() bool {
	if m := c.merged; m.catalog != c.catalog || m.stored != c.stored {
		c.merged = merged{c.catalog, c.stored, reflects(*c.catalog, *c.stored)}
	}
	return c.merged.has
}

// reading is the directory's content at one moment.
type reading struct {
	confdir.Snapshot
	confdir.Problems
	losses int64 // how often the directory had been lost by then
}

func newContributor(store contributionStore, node, dir string, log zerolog.Logger, problems problem.Reporter) *contributor {
	return &contributor{
		store: store, node: node, dir: dir, log: log, report: reporter{to: problems, dir: dir},
		files: newFileSignals(), lists: newLists(), found: make(chan reading, 1), catalogs: make(chan events.Catalog, 1),
		retry: firstRetry, rewriteDelay: rewriteAfter, published: make(chan struct{}),
	}
}

// read handles new content of the directory, and its problems. One goroutine calls it.
func (c *contributor) read(s confdir.Snapshot, problems confdir.Problems) {
	lines := make([]string, len(problems))
	for i, p := range problems {
		lines[i] = p.String()
	}
	fresh, gone := c.problems.update(lines)
	for _, line := range fresh {
		c.log.Error().Msg(c.dir + "/" + line)
	}
	for _, line := range gone {
		c.log.Info().Msgf("resolved: %s/%s", c.dir, line)
	}
	replaceLatest(c.found, reading{s, problems, c.files.losses.Load()})
}

// handleCatalog handles a change of the merged configuration.
func (c *contributor) handleCatalog(cat events.Catalog) { replaceLatest(c.catalogs, cat) }

// replaceLatest puts v into a channel with room for one, in place of what waits there. One goroutine calls it for each
// channel.
func replaceLatest[T any](ch chan T, v T) {
	select {
	case <-ch:
	default:
	}
	ch <- v
}

// run works until ctx ends. After each event that may have changed what the bus should have, it publishes.
func (c *contributor) run(ctx context.Context) error {
	retry := time.NewTimer(0)
	retry.Stop()
	flaws := time.NewTimer(flawsInterval)
	defer flaws.Stop()
	keys := time.NewTicker(keyInterval)
	defer keys.Stop()
	keyID := c.secrets.KeyID()
	var rewrite <-chan time.Time // see awaitMerge
	for {
		mustPublish := false
		select {
		case <-ctx.Done():
			return ctx.Err()
		case r := <-c.found:
			c.takeReading(&r)
			mustPublish = true
		case <-retry.C:
			mustPublish = true
		case <-flaws.C:
			c.reportFlaws(ctx)
			flaws.Reset(flawsInterval)
			if c.lists.due(time.Now()) {
				c.forgetSettled()
				mustPublish = true
			}
		case r := <-c.lists.requests:
			c.accept(ctx, r) // It publishes by itself, because its answer says whether that has worked.
		case <-keys.C:
			before := keyID
			keyID = c.secrets.KeyID()
			mustPublish = keyID != before
		case <-rewrite:
			rewrite = nil // The wait is over, so awaitMerge may begin another.
			c.reclaimName(ctx)
			mustPublish = true
		case cat := <-c.catalogs:
			flaws.Reset(flawsAfter)
			c.takeCatalog(ctx, &cat)
			mustPublish = true // The merged configuration may spell a host differently, or have another host that a pattern matches.
		}
		if mustPublish && c.want != nil {
			c.publishOrRetry(ctx, retry)
		}
		rewrite = c.awaitMerge(rewrite)
	}
}

// takeReading makes new content of the directory what the bus should have. The pauses between attempts begin anew.
func (c *contributor) takeReading(r *reading) {
	c.want = r
	c.retry = firstRetry
	c.rewriteDelay = rewriteAfter
	c.reportFiles()
}

// takeCatalog notes a new merged configuration.
func (c *contributor) takeCatalog(ctx context.Context, cat *events.Catalog) {
	c.catalog = cat
	// If folders have become empty here, another source may have got their files.
	if len(c.vanished) > 0 || c.stored != nil && !slices.Equal(c.stored.PageChannels, cat.PageChannels) {
		c.forgetSettled()
	}
	c.reportFiles()
	c.republishIfRemoved(ctx)
}

// publishOrRetry publishes and reports the result. After a failure it sets the timer for the next attempt.
func (c *contributor) publishOrRetry(ctx context.Context, retry *time.Timer) {
	retry.Stop()
	err := c.publish(ctx)
	if err == nil {
		c.retry = firstRetry
		c.lastWarning = time.Time{}
		c.report.resolveUnpublished()
		c.files.resume(c.want.losses, c.stored != nil, c.vanishedFolders())
		c.once.Do(func() { close(c.published) })
		return
	}
	if ctx.Err() != nil {
		return
	}
	c.logFailure(err, time.Now())
	hasLasted := c.retry >= warnAfter
	wontPass := errors.Is(err, source.ErrNotPublishable) || errors.Is(err, events.ErrSize)
	c.report.reportUnpublished(err, len(c.want.Checks), hasLasted || wontPass)
	retry.Reset(c.retry)
	c.retry = min(2*c.retry, lastRetry)
}

// awaitMerge returns a channel that fires when the merged configuration has lacked this node's contribution for too long. If it doesn't lack it, the
// channel is nil, which never fires. running is the wait so far; nil: there is none.
func (c *contributor) awaitMerge(running <-chan time.Time) <-chan time.Time {
	lacksIt := c.catalog != nil && c.stored != nil && !c.catalogHasStored()
	switch {
	case !lacksIt:
		return nil
	case running != nil:
		return running
	default:
		return time.After(c.rewriteDelay + time.Duration(len(c.stored.Checks)/1000)*moreTimeout)
	}
}

// reclaimName has this node's contribution written again, after the merged configuration has lacked it for too long.
func (c *contributor) reclaimName(ctx context.Context) {
	if c.republishIfRemoved(ctx) {
		return
	}
	c.log.Warn().Msg("the bus has another configuration under this node's name; publishing this node's again")
	// Suppose this machine was set back to a snapshot, with its memory. Then the bus has newer files, which this node must not remove. So it reads
	// what the bus has, and doesn't take that for its own.
	c.known = false
	c.adopted = false
	c.force = true
	c.rewriteDelay = min(2*c.rewriteDelay, maxRewriteAfter)
}

// republishIfRemoved reports whether the bus no longer has a contribution under this node's name, and in that case has it
// written again.
func (c *contributor) republishIfRemoved(ctx context.Context) bool {
	if c.stored == nil || c.catalogHasStored() {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	if has, err := c.loadStored(ctx); err != nil || has != nil { // if it can't be read, another one may be there
		return false
	}
	c.log.Warn().Msg("this node's configuration was removed from the bus; publishing it again")
	c.force, c.retry = true, firstRetry
	return true
}

// logFailure logs that the contribution can't be published.
func (c *contributor) logFailure(err error, now time.Time) {
	level := zerolog.DebugLevel
	if c.retry >= warnAfter && now.Sub(c.lastWarning) >= warnInterval {
		level, c.lastWarning = zerolog.WarnLevel, now
	}
	c.log.WithLevel(level).Err(err).Msgf("can't publish this node's configuration; retrying in %v", c.retry)
}
