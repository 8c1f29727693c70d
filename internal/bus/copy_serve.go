package bus

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// farPageBytes limits a page for an operator or a tool. Their machine may be far from the node, and its pings wait behind a page, too.
const farPageBytes = 2 * replica.Window

// direct answers a direct read of a command, or of a service that runs on its own. The member that it is connected to chooses the copy.
func (c client) direct(ctx context.Context, stream string, req directReq) directAnswers {
	const wait = 2 * pageWait // The member may have to ask others.
	if c.kind == events.CredentialOperator {
		req.MaxBytes = min(req.MaxBytes, farPageBytes)
	}
	usual := c.askDirect(ctx, c.stores, c.api()+"DIRECT.GET."+stream, req, wait)
	node := c.stores.ConnectedServerName()
	if c.api() != events.JetStreamAPI || node == "" { // The subjects of operators and readers lead to their member anyway.
		return usual
	}
	return func(yield func(*nats.Msg, error) bool) {
		for msg, err := range c.askDirect(ctx, c.stores, replica.Best(node, stream), req, wait) {
			if errors.Is(err, nats.ErrNoResponders) { // The member is still starting.
				usual(yield)
				return
			}
			if !yield(msg, err) {
				return
			}
		}
	}
}

// announceWrite lets all members know of a write. So whoever has made a change sees it in her next command, although a lost packet
// holds up the copy on her node.
func (b *Bus) announceWrite(ack *jetstream.PubAck) {
	onlyLeaderIsRead := ack.Stream == events.StreamNotices || ack.Stream == kvStream+events.BucketLeases
	if onlyLeaderIsRead || b.membership.alone() {
		return
	}
	b.membership.noteWrite(ack.Stream, ack.Sequence)
	_ = b.nc.Publish(replica.Stored(ack.Stream), strconv.AppendUint(nil, ack.Sequence, 10)) // The write has succeeded all the same.
}

func (client) noteWrite(string, uint64)               {}
func (m *member) noteWrite(stream string, seq uint64) { m.copies.noteWrite(stream, seq) }

// mostCopyRequests is how many reads and announcements may wait to be looked at.
const mostCopyRequests = 8 << 10

// serveCopies answers the direct reads of clients and of other members.
func (m *member) serveCopies() error {
	requests := make(chan *nats.Msg, mostCopyRequests) // One for all subjects, so that no read overtakes the announcement of a write.
	for _, subject := range []string{replica.Stored("*"), replica.Best(m.o.Node, "*"), replica.IfCurrent(m.o.Node, "*")} {
		if _, err := m.nc.ChanSubscribe(subject, requests); err != nil {
			return err
		}
	}
	m.background(func() {
		for {
			select {
			case <-m.closing.Done():
				return
			case msg := <-requests:
				m.takeCopyRequest(msg)
			}
		}
	})
	return nil
}

func (m *member) takeCopyRequest(msg *nats.Msg) {
	stream := msg.Subject[strings.LastIndexByte(msg.Subject, '.')+1:]
	if msg.Subject != replica.Stored(stream) {
		m.background(func() { m.serveRead(stream, msg) })
	} else if seq, err := strconv.ParseUint(string(msg.Data), 10, 64); err == nil {
		m.noteWrite(stream, seq)
	}
}

// otherAccount begins the reply subject of an operator's request. The server lets no client pass such a subject on.
const otherAccount = "_R_."

// serveRead answers one read. If an answer is lost, the reader asks again.
func (m *member) serveRead(stream string, request *nats.Msg) {
	ctx, stop := context.WithTimeout(m.closing, 2*pageWait)
	defer stop()
	var req directReq
	switch own := m.ownCopy(ctx, stream); {
	case own.Current && !strings.HasPrefix(request.Reply, otherAccount):
		_ = m.stores.PublishRequest(replica.Address(m.o.Node, stream), request.Reply, request.Data)
	case request.Subject == replica.IfCurrent(m.o.Node, stream):
		_ = request.RespondMsg(&nats.Msg{Header: nats.Header{"Status": {"409"}, headerBehind: {strconv.FormatUint(own.Last, 10)}}})
	case json.Unmarshal(request.Data, &req) != nil:
		m.relay(request, statusOnly("408", "Malformed Request"))
	default:
		req.Batch = min(req.Batch, maxAnswers-1) // They must fit an inbox, with the status at their end.
		m.relay(request, m.readForClient(ctx, stream, req, own))
	}
}

// readForClient returns the answers to a read: one at least. An error becomes a status at their end.
func (m *member) readForClient(ctx context.Context, stream string, req directReq, own embed.Readable) []*nats.Msg {
	page, err := collect(m.readBest(ctx, m.clientsPace, stream, req, own))
	switch {
	case errors.Is(err, nats.ErrNoResponders):
		return append(page, statusOnly("503", "No Responders")...)
	case err != nil, len(page) == 0:
		return append(page, statusOnly("504", "no node with a complete copy has answered")...)
	}
	return page
}

// relay sends answers to whoever has made a request.
func (m *member) relay(request *nats.Msg, answers []*nats.Msg) {
	if request.Reply == "" {
		return
	}
	if err := replica.Reply(m.srv, request.Reply, answers); err != nil {
		m.log.Debug().Err(err).Msgf("can't answer a request on %s", request.Subject)
	}
}

func statusOnly(status, description string) []*nats.Msg {
	return []*nats.Msg{{Header: nats.Header{"Status": {status}, "Description": {description}}}}
}
