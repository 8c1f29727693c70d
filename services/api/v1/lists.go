package v1

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// defaultSince is the period of the list of outages.
const defaultSince = 7 * 24 * time.Hour

// Turns of each rota in one reply.
const (
	defaultTurns = 4
	mostTurns    = 100
)

func (s *Server) listRoutes() []route {
	return []route{
		{method: http.MethodGet, path: "/status", role: access.Viewer, handle: s.getStatus, large: true},
		{method: http.MethodGet, path: "/checks", role: access.Viewer, handle: s.listChecks, large: true, query: paged("pattern", "state")},
		{method: http.MethodGet, path: "/outages", role: access.Viewer, handle: s.listOutages, large: true, query: paged("pattern", "state", "since")},
		{method: http.MethodGet, path: "/outages/{id}", role: access.Viewer, handle: s.getOutage, large: true},
		{method: http.MethodGet, path: "/oncall", role: access.Viewer, handle: s.listRotas, query: paged("at", "turns")},
	}
}

func (s *Server) getStatus(ctx context.Context, _ *call) (reply, error) {
	status, err := view.ReadStatus(ctx, s.o.Bus, s.o.Key(), mostLimit, s.o.Now)
	if err != nil {
		return reply{}, err
	}
	return replyJSON(http.StatusOK, status)
}

func (s *Server) listChecks(ctx context.Context, c *call) (reply, error) {
	pattern, err := c.pattern()
	if err != nil {
		return reply{}, err
	}
	state, err := choice(c, "state", append(slices.Clone(events.CheckStates), view.StatePaused)...)
	if err != nil {
		return reply{}, err
	}
	i, err := view.ReadInventory(ctx, s.o.Bus, pattern, state != "" && state != events.StateOK, s.o.Now())
	if err != nil {
		return reply{}, err
	}
	rows := slices.DeleteFunc(i.Checks(pattern, s.o.Now()), func(r view.CheckRow) bool { return state != "" && r.State != state })
	// By name, so that a check that changes its state stays on its page. A space sorts before each character of a host.
	return replyPage(c, view.WithWaits(ctx, s.o.Bus, rows), func(r view.WaitingRow) string { return r.Host + " " + r.Test })
}

func (s *Server) listOutages(ctx context.Context, c *call) (reply, error) {
	f := view.OutageFilter{Since: s.o.Now().Add(-defaultSince)}
	var patternErr, stateErr, sinceErr error
	f.Pattern, patternErr = c.pattern()
	f.State, stateErr = choice(c, "state", view.OutageOpen, view.OutageEnded)
	if c.query.Has("since") {
		f.Since, sinceErr = c.moment("since", view.ParseMoment, s.o.Now())
	}
	if err := cmp.Or(patternErr, stateErr, sinceErr); err != nil {
		return reply{}, err
	}
	all, err := view.Outages(ctx, s.o.Bus, f)
	if err != nil {
		return reply{}, err
	}
	p, err := pageOf(c, all, func(o view.Outage) string { return newestFirst(o.Opened, o.ID) })
	if err != nil {
		return reply{}, err
	}
	view.AddDiagnoses(ctx, s.o.Bus, p.Items)
	return replyJSON(http.StatusOK, p)
}

func (s *Server) getOutage(ctx context.Context, c *call) (reply, error) {
	o, err := view.FindOutage(ctx, s.o.Bus, c.PathValue("id"))
	if errors.Is(err, view.ErrNoOutage) {
		return reply{}, fail(http.StatusNotFound, "no such outage; GET /outages lists their ids")
	}
	if err != nil {
		return reply{}, err
	}
	o.Comments, err = view.Comments(ctx, s.o.Bus, o.Check, o.ID)
	if err != nil {
		return reply{}, err
	}
	return replyJSON(http.StatusOK, o)
}

func (s *Server) listRotas(ctx context.Context, c *call) (reply, error) {
	at := s.o.Now()
	turns, err := c.number("turns", defaultTurns, mostTurns)
	if err == nil && c.query.Has("at") {
		at, err = c.moment("at", view.ParseAhead, at)
	}
	if err != nil {
		return reply{}, err
	}
	k, err := view.Learn(ctx, s.o.Bus, events.StatesRequest{})
	if err != nil {
		return reply{}, err
	}
	return replyPage(c, view.Rotas(slices.Collect(maps.Values(k.Catalog.Rotas)), at, turns), func(r view.Rota) string { return r.Rota })
}
