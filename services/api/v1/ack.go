package v1

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ackWait is the time limit for acknowledging: a pattern may match thousands of outages.
const ackWait = time.Minute

func (s *Server) ackRoutes() []route {
	post := func(path string, kind events.OrderKind) route {
		return route{method: http.MethodPost, path: path, role: access.Operator, wait: ackWait, handle: func(ctx context.Context, c *call) (reply, error) {
			return s.acknowledge(ctx, c, kind)
		}}
	}
	return []route{
		post("/ack", events.OrderAcknowledge),
		post("/unack", events.OrderUnacknowledge),
		{method: http.MethodPost, path: "/outages/{id}/comments", role: access.Operator, handle: s.comment},
	}
}

// ackRequest is the body of a request to acknowledge outages, or to undo that.
type ackRequest struct {
	Pattern string `json:"pattern"`
	Because string `json:"because"`
	For     string `json:"for"` // the acknowledgement ends after this time
}

// order returns the order of a request to the route of a kind, without its check.
func (r ackRequest) order(kind events.OrderKind) (o events.Order, err error) {
	if err := events.ValidatePattern(r.Pattern); err != nil {
		return o, err
	}
	o.Kind = kind
	switch {
	case r.For != "" && kind == events.OrderUnacknowledge:
		return o, errors.New("for: only an acknowledgement can have it")
	case r.For != "":
		if o, err = view.RemindOrder(r.For); err != nil {
			return o, err
		}
	}
	o.Because = events.CleanText(r.Because, 2*events.MaxBecause)
	if len(o.Because) > events.MaxBecause {
		return o, fmt.Errorf("because: write at most %d bytes", events.MaxBecause)
	}
	return o, nil
}

// ackReply lists the checks that are down and match.
type ackReply struct {
	Changed   []events.Check `json:"changed"`
	Unchanged []events.Check `json:"unchanged"` // they were as the request wants them
}

func (s *Server) acknowledge(ctx context.Context, c *call, kind events.OrderKind) (reply, error) {
	r, err := decode[ackRequest](c.body)
	if err != nil {
		return reply{}, err
	}
	order, err := r.order(kind)
	if err != nil {
		return reply{}, c.invalid(err)
	}
	if err := c.who.MaySilence(r.Pattern, ""); err != nil {
		return reply{}, err
	}
	if err := problem.UnlessSlow(s.o.Bus.Majority(ctx)); err != nil { // Otherwise "nothing is down" might be old news.
		return reply{}, err
	}
	down, err := view.ToAcknowledge(ctx, s.o.Bus, r.Pattern, order, time.Now())
	if err != nil {
		return reply{}, err
	}
	slices.SortFunc(down, func(a, b view.Outage) int { return a.Compare(b.Check) })
	done := ackReply{Unchanged: []events.Check{}}
	var checks []events.Check
	for _, o := range down {
		if undo := kind == events.OrderUnacknowledge; undo && o.Acknowledged == nil || !undo && view.ForGood(o.Acknowledged) {
			done.Unchanged = append(done.Unchanged, o.Check)
			continue
		}
		checks = append(checks, o.Check)
	}
	done.Changed, err = desk.Each(checks, func(check events.Check) (events.Check, error) {
		one := order
		one.Check = &check
		_, err := s.do(ctx, c, one)
		return check, err
	})
	if err != nil {
		return reply{}, err
	}
	if len(done.Changed)+len(done.Unchanged) == 0 {
		return reply{}, fail(http.StatusNotFound, "nothing is DOWN there: %s", r.Pattern)
	}
	return replyJSON(http.StatusOK, done)
}
