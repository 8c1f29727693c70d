package v1

import (
	"context"
	"net/http"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/alertdesk"
)

func (s *Server) alertRoutes() []route {
	d := alerts{alertdesk.New(s.o.Bus, s.o.Node, s.o.Now, s.o.Log)}
	return []route{
		{method: http.MethodPost, path: "/alerts", role: access.Operator, wait: alertdesk.Wait, handle: d.raise},
		{method: http.MethodPost, path: "/resolve", role: access.Operator, wait: alertdesk.Wait, handle: d.resolve},
	}
}

// alerts answers people's requests to raise and close alerts.
type alerts struct{ desk *alertdesk.Desk }

func (d alerts) raise(ctx context.Context, c *call) (reply, error) {
	r, err := decode[alertdesk.Raising](c.body)
	if err != nil {
		return reply{}, err
	}
	raised, err := d.desk.Raise(ctx, c.who, r)
	switch {
	case err != nil:
		return reply{}, err
	case raised.Again:
		return replyJSON(http.StatusOK, raised)
	default:
		return replyJSON(http.StatusCreated, raised)
	}
}

// resolveReply lists the alerts that were open and match.
type resolveReply struct {
	Closed []alertdesk.Closed `json:"closed"`
}

func (d alerts) resolve(ctx context.Context, c *call) (reply, error) {
	r, err := decode[alertdesk.Closing](c.body)
	if err != nil {
		return reply{}, err
	}
	closed, err := d.desk.Close(ctx, c.who, r)
	if err != nil {
		return reply{}, err
	}
	return replyJSON(http.StatusOK, resolveReply{closed})
}
