package v1

import (
	"cmp"
	"context"
	"net/http"
	"strconv"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/duty"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (s *Server) dutyRoutes() []route {
	d := duties{duty.NewDesk(s.o.Bus, s.o.Editor.Publisher(), s.o.Node, s.o.Now), s.o.Now}
	change := func(method, path string, handle func(context.Context, *call) (reply, error)) route {
		return route{method: method, path: path, role: access.Operator, handle: handle, query: []string{"dry_run", "yes"}, wait: 2 * defaultWait}
	}
	undo := func(of roster.Kind) func(context.Context, *call) (reply, error) {
		return func(ctx context.Context, c *call) (reply, error) {
			return d.do(ctx, c, roster.Request{Kind: roster.Undo, Of: of, ID: c.PathValue("id")})
		}
	}
	return []route{
		{method: http.MethodGet, path: "/oncall/swaps", role: access.Viewer, handle: d.swaps, query: paged()},
		change(http.MethodPost, "/oncall/swaps", d.take),
		change(http.MethodDelete, "/oncall/swaps/{id}", undo(roster.Take)),
		{method: http.MethodGet, path: "/oncall/absences", role: access.Viewer, handle: d.absences, query: paged()},
		change(http.MethodPost, "/oncall/absences", d.away),
		change(http.MethodDelete, "/oncall/absences/{id}", undo(roster.Away)),
	}
}

// duties answers the requests about swaps and absences.
type duties struct {
	desk *duty.Desk
	now  func() time.Time
}

func earliestFirst(t time.Time) string { return t.UTC().Format(time.RFC3339) }

func (d duties) swaps(ctx context.Context, c *call) (reply, error) {
	l, err := d.desk.List(ctx)
	if err != nil {
		return reply{}, err
	}
	return replyPage(c, l.Swaps, func(s roster.ListedSwap) string { return earliestFirst(s.From) + s.ID })
}

func (d duties) absences(ctx context.Context, c *call) (reply, error) {
	l, err := d.desk.List(ctx)
	if err != nil {
		return reply{}, err
	}
	seen := map[string]int{} // A file may have the same days twice.
	return replyPage(c, l.Absences, func(a events.Absence) string {
		key := earliestFirst(a.From) + a.Person + " " + earliestFirst(a.Until) + a.ID
		seen[key]++
		return key + strconv.Itoa(seen[key])
	})
}

func (d duties) take(ctx context.Context, c *call) (reply, error) {
	body, err := decode[duty.SwapText](c.body)
	if err != nil {
		return reply{}, err
	}
	r, err := body.Request(d.now().UTC())
	if err != nil {
		return reply{}, c.invalid(err)
	}
	return d.do(ctx, c, r)
}

func (d duties) away(ctx context.Context, c *call) (reply, error) {
	body, err := decode[struct {
		Person string `json:"person"`
		From   string `json:"from"`
		Until  string `json:"until"`
	}](c.body)
	if err != nil {
		return reply{}, err
	}
	return d.do(ctx, c, roster.Request{Kind: roster.Away, Person: body.Person, FirstDay: body.From, LastDay: body.Until})
}

func (d duties) do(ctx context.Context, c *call, r roster.Request) (reply, error) {
	dryRun, badDryRun := c.flag("dry_run")
	yes, badYes := c.flag("yes")
	if err := cmp.Or(badDryRun, badYes); err != nil {
		return reply{}, err
	}
	r.Confirmed = yes
	do := d.desk.Do
	if dryRun {
		do = d.desk.Preview
	}
	out, err := do(ctx, c.who, r)
	switch {
	case err != nil:
		return reply{}, err
	case out.Changed && !dryRun && r.Kind != roster.Undo:
		return replyJSON(http.StatusCreated, out)
	}
	return replyJSON(http.StatusOK, out)
}
