package v1

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (s *Server) silenceRoutes() []route {
	return []route{
		{method: http.MethodGet, path: "/silences", role: access.Viewer, handle: s.listSilences, query: paged("pattern", "state")},
		{method: http.MethodPost, path: "/silences", role: access.Operator, handle: s.addSilence},
		{method: http.MethodDelete, path: "/silences/{id}", role: access.Operator, handle: s.removeSilence},
	}
}

func (s *Server) listSilences(ctx context.Context, c *call) (reply, error) {
	pattern, patternErr := c.pattern()
	state, stateErr := choice(c, "state", "active", "planned", "ended", "all")
	if err := cmp.Or(patternErr, stateErr); err != nil {
		return reply{}, err
	}
	all, err := view.Silences(ctx, s.o.Bus, s.o.Now(), state == "ended" || state == "all")
	if err != nil {
		return reply{}, err
	}
	all = slices.DeleteFunc(all, func(one view.Silence) bool {
		return pattern != "" && !strings.EqualFold(pattern, one.Pattern) ||
			state == "active" && !one.Active || state == "planned" && !one.Planned || state == "ended" && (one.Active || one.Planned)
	})
	return replyPage(c, all, func(one view.Silence) string { return newestFirst(one.From, one.ID) })
}

// silenceRequest is the body of a request for a silence.
type silenceRequest struct {
	Pattern string `json:"pattern"`
	For     string `json:"for"`
	From    string `json:"from"`
	Because string `json:"because"`

	Labels map[string]string `json:"labels"`
}

// pattern returns the pattern of the silence. With labels, it is within the person's hosts unless it names some.
func (r silenceRequest) pattern(who access.Person) (string, error) {
	if r.Labels != nil && len(r.Labels) == 0 { // A script that has found no labels must not silence whole hosts.
		return "", errors.New("labels: want at least one, or leave the field out")
	}
	var labels []events.AlertLabel
	for _, name := range slices.Sorted(maps.Keys(r.Labels)) {
		labels = append(labels, events.AlertLabel{Name: name, Value: r.Labels[name]})
	}
	pattern, err := view.SilencePattern(r.Pattern, labels)
	return who.Narrowed(pattern), err
}

// newSilence is the reply to it.
type newSilence struct {
	view.Silence
	Checks *int `json:"checks,omitempty"` // that it covers now; nil: they can't be counted

	Customers []customer.Outlook `json:"customers,omitempty"` // none: there is no status page, or that can't be read
}

func (s *Server) addSilence(ctx context.Context, c *call) (reply, error) {
	r, err := decode[silenceRequest](c.body)
	if err != nil {
		return reply{}, err
	}
	pattern, err := r.pattern(c.who)
	if err != nil {
		return reply{}, c.invalid(err)
	}
	o, err := view.SilenceOrder(pattern, r.For, r.From, r.Because, s.o.Now().UTC())
	if err != nil {
		return reply{}, c.invalid(err)
	}
	if err := c.who.MaySilence(o.Pattern, o.Because); err != nil {
		return reply{}, err
	}
	done, err := s.do(ctx, c, o)
	if err != nil {
		return reply{}, err
	}
	added := newSilence{Silence: asStored(*done.Silence, s.o.Now())}
	if checks, alerts, err := view.Matching(ctx, s.o.Bus, o.Pattern); err == nil {
		added.Checks = new(len(checks) + len(alerts))
	}
	// The silence is stored, so an error must not make a script repeat it.
	added.Customers, _ = incident.Foresee(ctx, s.o.Bus, s.o.Lists.Count, *done.Silence, s.o.Now(), c.who.Can(access.Operator, access.Everything))
	return replyJSON(http.StatusCreated, added)
}

func (s *Server) removeSilence(ctx context.Context, c *call) (reply, error) {
	id := c.PathValue("id")
	one, err := s.o.Bus.SilenceByID(ctx, id)
	if errors.Is(err, bus.ErrNotFound) {
		return reply{}, fail(http.StatusNotFound, "there is no silence with the id %q", events.Excerpt(id))
	}
	if err != nil {
		return reply{}, err
	}
	if err := c.who.MaySilence(one.Pattern, one.Because); err != nil {
		return reply{}, err
	}
	// One that has ended is no mistake: a script may repeat the request, or take longer than it said.
	if _, err := s.do(ctx, c, events.Order{Kind: events.OrderLift, Silence: id}); err != nil && !errors.Is(err, bus.ErrNotFound) {
		return reply{}, err
	}
	return reply{code: http.StatusNoContent}, nil
}

// asStored returns a new silence as the log has it.
func asStored(one events.Silence, now time.Time) view.Silence {
	one.V, one.From, one.Until = events.Version, one.From.UTC(), one.Until.UTC()
	return view.SilenceAt(one, now)
}

// do carries out an order in the name of the person.
func (s *Server) do(ctx context.Context, c *call, o events.Order) (bus.Done, error) {
	o.By = c.who.Name
	return s.o.Bus.Do(ctx, o, nil)
}
