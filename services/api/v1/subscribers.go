package v1

import (
	"context"
	"net/http"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/listdesk"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// mostAddressBytes has room for a full list of the longest addresses.
const mostAddressBytes = 6 << 20

// subscriberRoutes have no mail address in a path or a query, because proxies log those.
func (s *Server) subscriberRoutes() []route {
	return []route{
		{method: http.MethodGet, path: "/subscribers", role: access.Viewer, handle: s.countSubscribers, query: paged()},
		{method: http.MethodGet, path: "/subscribers/{page}", role: access.Admin, handle: s.listSubscribers, query: paged()},
		{
			method: http.MethodPost, path: "/subscribers/{page}", role: access.Admin, handle: s.addSubscribers,
			maxBody: mostAddressBytes, wait: listdesk.ChangeWait,
		},
		{method: http.MethodPost, path: "/subscribers/{page}/remove", role: access.Admin, handle: s.removeSubscriber},
	}
}

func (s *Server) countSubscribers(ctx context.Context, c *call) (reply, error) {
	all, err := s.o.Bus.Contributions(ctx)
	if err != nil {
		return reply{}, err
	}
	return replyPage(c, s.o.Lists.Audiences(ctx, events.Merge(all).Pages...), func(a subscriber.Audience) string { return a.Page })
}

func (s *Server) listSubscribers(ctx context.Context, c *call) (reply, error) {
	o, err := s.o.Lists.List(ctx, c.who, c.PathValue("page"))
	if err != nil {
		return reply{}, err
	}
	return replyPage(c, o.Subscribers, func(one subscriber.Listed) string { return string(one.ID) })
}

func (s *Server) addSubscribers(ctx context.Context, c *call) (reply, error) {
	body, err := decode[struct {
		Emails []string `json:"emails"`
	}](c.body)
	if err != nil {
		return reply{}, err
	}
	if len(body.Emails) == 0 || len(body.Emails) > subscriber.Most {
		return reply{}, fail(http.StatusUnprocessableEntity, "emails: want 1 to %d addresses", subscriber.Most)
	}
	all := make([]subscriber.Address, len(body.Emails))
	for i, text := range body.Emails {
		all[i], err = listdesk.ParseAddress(text)
		if err != nil {
			return reply{}, fail(http.StatusUnprocessableEntity, "emails[%d]: %v; nothing was added", i, err)
		}
	}
	added, err := s.o.Lists.Add(ctx, c.who, c.PathValue("page"), all)
	if err != nil {
		return reply{}, err
	}
	return replyJSON(http.StatusOK, struct {
		Added int `json:"added"`
	}{added})
}

func (s *Server) removeSubscriber(ctx context.Context, c *call) (reply, error) {
	body, err := decode[struct {
		Email string `json:"email"`
	}](c.body)
	if err != nil {
		return reply{}, err
	}
	address, err := listdesk.ParseAddress(body.Email)
	if err != nil {
		return reply{}, fail(http.StatusUnprocessableEntity, "email: %v", err)
	}
	return reply{code: http.StatusNoContent}, s.o.Lists.Remove(ctx, c.who, c.PathValue("page"), address)
}
