package v1

import (
	"context"
	"errors"
	"net/http"

	"github.com/dmonitor/dmonitor/internal/view"
)

// commentRequest is the body of a request to comment on an outage.
type commentRequest struct {
	Text string `json:"text"`
}

func (s *Server) comment(ctx context.Context, c *call) (reply, error) {
	r, err := decode[commentRequest](c.body)
	if err != nil {
		return reply{}, err
	}
	order, err := view.CommentOrder(r.Text)
	if err != nil {
		return reply{}, c.invalid(err)
	}
	order.Outage = c.PathValue("id")
	event, err := view.SearchOutage(ctx, s.o.Bus, order.Outage)
	if errors.Is(err, view.ErrNoOutage) {
		return reply{}, fail(http.StatusNotFound, "no such outage; GET /outages lists their ids")
	}
	if err != nil {
		return reply{}, err
	}
	order.Check = &event.Check
	if err := c.who.MaySilence(order.Check.String(), ""); err != nil {
		return reply{}, err
	}
	done, err := s.do(ctx, c, order)
	if err != nil {
		return reply{}, err
	}
	return replyJSON(http.StatusCreated, view.CommentOf(done.Remark))
}
