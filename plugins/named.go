package plugins

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"time"
)

// namedWait is how long a run that has failed waits for the rest of its name's addresses.
const namedWait = 50 * time.Millisecond

// lookup collects all addresses of a name, in the families that the run may use. It goes on after one of them has answered.
type lookup struct {
	v4, v6 bool          // only that family counts
	done   chan struct{} // closed after the last answer; until then only the search uses what follows
	addrs  []netip.Addr
	unsure bool // a query failed
}

func (c *call) newLookup() *lookup { return &lookup{v4: c.v4, v6: c.v6, done: make(chan struct{})} }

// add adds one answer.
func (l *lookup) add(f found) {
	l.addrs = append(l.addrs, f.addrs...)
	l.unsure = l.unsure || f.failed()
}

// failed reports whether the lookup got no answer. "Not found" is one.
func (f found) failed() bool {
	dns, ok := errors.AsType[*net.DNSError](f.err)
	return f.err != nil && !(ok && dns.IsNotFound)
}

// addresses returns the addresses, sorted. It returns nil if it can't return all: a part of them would mislead.
func (l *lookup) addresses() (all []netip.Addr) {
	if !l.awaitEnd() || l.unsure {
		return nil
	}
	for _, a := range l.addrs {
		a = a.Unmap()
		switch {
		case l.v4 && a.Is6(), l.v6 && a.Is4():
		case a.Zone() != "": // It means nothing on another node.
			return nil
		default:
			all = append(all, a)
		}
	}
	slices.SortFunc(all, netip.Addr.Compare)
	all = slices.Compact(all)
	if len(all) > maxEach {
		return nil
	}
	return all
}

// awaitEnd reports whether the last answer has come, or comes within namedWait.
func (l *lookup) awaitEnd() bool {
	select {
	case <-l.done:
		return true
	case <-time.After(namedWait):
		return false
	}
}

// outlasting returns the context for the queries of a search. It ends with ctx, or after half of the run's time. Once the search has
// called release, ctx can't cancel it any more, and it ends with the run at the latest.
func (c *call) outlasting(ctx context.Context) (queries context.Context, release func()) {
	end := time.Now().Add(c.budget / 2)
	if deadline, ok := ctx.Deadline(); ok && deadline.Before(end) {
		end = deadline
	}
	queries, cancel := context.WithDeadline(context.WithoutCancel(ctx), end)
	c.atEnd(cancel)
	unlink := context.AfterFunc(ctx, func() {
		if !timedOut(ctx.Err()) { // The queries have that deadline, too, and must say that they timed out.
			cancel()
		}
	})
	return queries, func() { unlink() }
}
