package bus

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus/internal/replica"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Limits for other people's tools, which read the outages below events.SubjectRead. They have a queue of their own, so that a tool in a
// loop holds up no command.
const (
	toolsAtOnce      = 8
	toolsWaiting     = 1 << 10
	toolRequestBytes = 4 << 10
)

// serveTools answers the tools that are connected to this member.
func (m *member) serveTools() error {
	busy := make(chan struct{}, toolsAtOnce)
	sub, err := m.nc.Subscribe(replica.Tools(m.o.Node)+">", func(request *nats.Msg) {
		if request.Reply == "" {
			return
		}
		select {
		case <-m.closing.Done():
		case busy <- struct{}{}:
			m.background(func() {
				defer func() { <-busy }()
				m.relay(request, m.answerTool(request))
			})
		}
	})
	if err != nil {
		return err
	}
	return sub.SetPendingLimits(toolsWaiting, toolsWaiting*toolRequestBytes)
}

func (m *member) answerTool(request *nats.Msg) []*nats.Msg {
	ctx, stop := context.WithTimeout(m.closing, 2*pageWait)
	defer stop()
	_, call, _ := strings.Cut(strings.TrimPrefix(request.Subject, replica.Tools(m.o.Node)), ".")
	var req directReq
	switch {
	case call == "STREAM.INFO."+events.StreamOutages:
		info, err := m.stores.RequestWithContext(ctx, events.JetStreamAPI+call, nil) // A body could ask for a list of all subjects.
		if err != nil {
			return statusOnly("503", "No Responders")
		}
		return []*nats.Msg{info}
	case call != "DIRECT.GET."+events.StreamOutages:
		return statusOnly("503", "No Responders")
	case len(request.Data) > toolRequestBytes:
		return statusOnly("408", "Request Too Large")
	case json.Unmarshal(request.Data, &req) != nil:
		return statusOnly("408", "Malformed Request")
	}
	return m.readForTool(ctx, req)
}

// readForTool reads a short page. A member that is cut off gives what it has. But it doesn't say that nothing follows, because the tool
// would stay with it while the others commit events.
func (m *member) readForTool(ctx context.Context, req directReq) []*nats.Msg {
	req.Batch = min(req.Batch, pageMsgs)
	if req.MaxBytes <= 0 || req.MaxBytes > farPageBytes {
		req.MaxBytes = farPageBytes
	}
	own := m.ownCopy(ctx, events.StreamOutages)
	page := m.readForClient(ctx, events.StreamOutages, req, own)
	if own.Current || page[0].Header.Get("Status") != "404" {
		return page
	}
	ctx, stop := context.WithTimeout(ctx, pageWait)
	defer stop()
	if _, err := m.lastFromLeader(ctx, events.StreamOutages, events.AllPropose); err != nil && !errors.Is(err, ErrNotFound) {
		return statusOnly("504", "this node reaches no majority, so it may lack events; ask another node")
	}
	return page
}
