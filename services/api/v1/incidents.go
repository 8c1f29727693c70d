package v1

import (
	"context"
	"net/http"
	"slices"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
)

func (s *Server) incidentRoutes() []route {
	d := incidents{incident.NewDesk(s.o.Bus, s.o.Now).WithLog(s.o.Log)}
	return []route{
		{method: http.MethodGet, path: "/incidents", role: access.Viewer, handle: d.list, query: paged("all")},
		{method: http.MethodPost, path: "/incidents", role: access.Operator, handle: d.open},
		{method: http.MethodGet, path: "/incidents/{id}", role: access.Viewer, handle: d.show},
		{method: http.MethodPost, path: "/incidents/{id}/updates", role: access.Operator, handle: d.update},
		{method: http.MethodPut, path: "/incidents/{id}/updates/{update}", role: access.Operator, handle: d.correct},
	}
}

// incidents answers the requests about the incidents of status pages.
type incidents struct{ desk *incident.Desk }

func (d incidents) list(ctx context.Context, c *call) (reply, error) {
	all, err := c.flag("all")
	if err != nil {
		return reply{}, err
	}
	list, err := d.desk.List(ctx, all)
	if err != nil {
		return reply{}, err
	}
	return replyPage(c, list.Incidents, func(i customer.Incident) string { return newestFirst(i.Began, i.ID) })
}

func (d incidents) show(ctx context.Context, c *call) (reply, error) {
	pages, err := d.desk.Pages(ctx)
	if err != nil {
		return reply{}, err
	}
	i, err := customer.FindIncident(pages, c.PathValue("id"))
	return replyIncident(http.StatusOK, i, err)
}

// incidentUpdate is the body of a request that adds an update.
type incidentUpdate struct {
	Title      string         `json:"title"`
	Status     customer.Stage `json:"status"`
	Text       string         `json:"text"`
	Components []string       `json:"components"`
	Impact     customer.State `json:"impact"`
}

func (u incidentUpdate) request(page, id string) customer.Request {
	return customer.Request{Page: page, Incident: id, Title: u.Title, Stage: u.Status, Text: u.Text, Components: u.Components, Impact: u.Impact}
}

func (d incidents) open(ctx context.Context, c *call) (reply, error) {
	body, err := decode[struct {
		Page string `json:"page"`
		incidentUpdate
	}](c.body)
	return d.write(ctx, c, http.StatusCreated, body.request(body.Page, ""), err)
}

func (d incidents) update(ctx context.Context, c *call) (reply, error) {
	body, err := decode[incidentUpdate](c.body)
	return d.write(ctx, c, http.StatusCreated, body.request("", c.PathValue("id")), err)
}

// correct takes an update as GET returns it. Only its text can change, and another status must not look as if it had been stored.
func (d incidents) correct(ctx context.Context, c *call) (reply, error) {
	body, err := decode[customer.Entry](c.body)
	if err == nil && body.Stage != "" {
		var pages []customer.Page
		pages, err = d.desk.Pages(ctx)
		i, _ := customer.FindIncident(pages, c.PathValue("id")) // Write reports one that doesn't exist.
		if slices.ContainsFunc(i.Entries, func(e customer.Entry) bool { return e.ID == c.PathValue("update") && e.Stage != body.Stage }) {
			err = fail(http.StatusUnprocessableEntity, "status: only the text of an update can be corrected; add another update")
		}
	}
	return d.write(ctx, c, http.StatusOK, customer.Request{Incident: c.PathValue("id"), Corrects: c.PathValue("update"), Text: body.Text}, err)
}

// write carries out a request, unless its body couldn't be decoded. All customers read it, so a person who is limited to some hosts may not.
func (d incidents) write(ctx context.Context, c *call, code int, r customer.Request, undecoded error) (reply, error) {
	if err := c.who.May(access.Operator, access.Everything); err != nil {
		return reply{}, err
	}
	if undecoded != nil {
		return reply{}, undecoded
	}
	i, err := d.desk.Write(ctx, r, c.who.Name)
	return replyIncident(code, i, err)
}

func replyIncident(code int, i customer.Incident, err error) (reply, error) {
	if err != nil {
		return reply{}, err
	}
	return replyJSON(code, i)
}
