package bus

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// headerBehind marks a member's refusal of a read. The value is the last sequence of its copy; 0 if it has none.
const headerBehind = "Dmonitor-Copy-Behind"

// A pace limits what some readers together have on the line to other members.
type pace struct {
	pages chan struct{} // one for each page that is on its way
	size  atomic.Int64  // of the next page, in bytes
}

func newPace() *pace {
	p := &pace{pages: make(chan struct{}, replica.PagesAtOnce)}
	p.size.Store(replica.SmallestPage)
	return p
}

const apiDirectGet = events.JetStreamAPI + "DIRECT.GET."

// direct answers a direct read of this process.
func (m *member) direct(ctx context.Context, stream string, req directReq) directAnswers {
	if nc := m.reader(stream); nc != m.stores || m.alone() {
		return m.askDirect(ctx, nc, apiDirectGet+stream, req, pageWait)
	}
	return m.readBest(ctx, m.ownPace, stream, req, m.ownCopy(ctx, stream))
}

// readBest reads from this member's own copy if that is current, and otherwise elsewhere.
func (m *member) readBest(ctx context.Context, p *pace, stream string, req directReq, own embed.Readable) directAnswers {
	if own.Current {
		return m.askDirect(ctx, m.stores, replica.Address(m.o.Node, stream), req, pageWait)
	}
	return func(yield func(*nats.Msg, error) bool) {
		var err error
		page := m.readBeginning(ctx, stream, req, own.Last)
		if page == nil {
			page, err = m.readElsewhere(ctx, p, stream, req, own.Last)
		}
		for _, msg := range page {
			if !yield(msg, nil) {
				return
			}
		}
		if err != nil {
			yield(nil, err)
		}
	}
}

// readBeginning returns a page from this member's own copy of a log, although that copy ends early, at the sequence have. The page says
// that more follows, so only the rest crosses the line. It is nil if the copy has nothing to give.
func (m *member) readBeginning(ctx context.Context, stream string, req directReq, have uint64) []*nats.Msg {
	onlyGrows := slices.Contains(agingLogs, stream) // In other streams, an old message may have been replaced.
	goesOn := req.Batch == pageMsgs                 // as readDirect does
	if !onlyGrows || !goesOn || have < max(req.Seq, 1) || m.diskFault() != nil {
		return nil
	}
	page, err := collect(m.askDirect(ctx, m.stores, replica.Address(m.o.Node, stream), req, copyWait))
	if err != nil || len(page) < 2 {
		return nil
	}
	end := page[len(page)-1].Header
	end.Set(headerPending, "1")
	end.Del(headerUpTo)
	return page
}

// readElsewhere reads a page while this member's own copy, which ends at the sequence have, isn't current. The nearest member with a
// current copy answers. While the stream has no leader there is none, and the longest copy answers. With an error, readElsewhere
// returns the messages that came before it.
func (m *member) readElsewhere(ctx context.Context, p *pace, stream string, req directReq, have uint64) ([]*nats.Msg, error) {
	longest := m.o.Node
	var silence error
	for _, other := range nearestFirst(m.srv.RoundTrips()) {
		page, err := m.readPaced(ctx, p, m.nc, replica.IfCurrent(other, stream), req)
		switch {
		case errors.Is(err, nats.ErrNoResponders): // That member is still starting.
		case len(page) == 0:
			silence = err
		case page[0].Header.Get(headerBehind) == "":
			return page, err
		default:
			if last, _ := strconv.ParseUint(page[0].Header.Get(headerBehind), 10, 64); last > have {
				longest = other
				have = last
			}
		}
	}
	switch {
	case silence != nil: // That member may be the only one that has everything.
		return nil, silence
	case have == 0: // No member has said that it has a copy, so the server chooses one.
		return m.readPaced(ctx, p, m.stores, apiDirectGet+stream, req)
	case longest == m.o.Node:
		return collect(m.askDirect(ctx, m.stores, replica.Address(longest, stream), req, pageWait))
	}
	return m.readPaced(ctx, p, m.nc, replica.Address(longest, stream), req)
}

func nearestFirst(trips map[string]time.Duration) []string {
	trip := func(member string) time.Duration { return cmp.Or(trips[member], time.Hour) } // One that has just connected comes last.
	return slices.SortedFunc(maps.Keys(trips), func(a, b string) int { return cmp.Compare(trip(a), trip(b)) })
}

// readPaced reads a page that may come from another member. It may be shorter than req allows.
func (m *member) readPaced(ctx context.Context, p *pace, nc *nats.Conn, subject string, req directReq) ([]*nats.Msg, error) {
	select {
	case p.pages <- struct{}{}:
		defer func() { <-p.pages }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	size, began := int(p.size.Load()), time.Now()
	if req.MaxBytes == 0 || req.MaxBytes > size {
		req.MaxBytes = size
	}
	page, err := collect(m.askDirect(ctx, nc, subject, req, pageWait))
	got := 0
	for _, msg := range page {
		got += msg.Size()
	}
	p.size.Store(int64(replica.NextPage(size, got, time.Since(began))))
	return page, err
}

// collect returns the answers that come before the first error, and that error.
func collect(answers directAnswers) (page []*nats.Msg, err error) {
	for msg, err := range answers {
		if err != nil {
			return page, err
		}
		page = append(page, msg)
	}
	return page, nil
}
