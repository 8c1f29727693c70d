package v1

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk/apply"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/desk/listdesk"
	"github.com/dmonitor/dmonitor/internal/key"
)

// Prefix is the start of all addresses.
const Prefix = "/api/v1"

// Limits of one request.
const (
	defaultBody = 16 << 10 // bytes
	mostQuery   = 2 << 10  // bytes
	defaultWait = 10 * time.Second
	mostAtOnce  = 32 // requests that are worked on
	mostLarge   = 2  // of them about all checks, which takes much memory and some of an arbiter's time
)

// Options of a Server. All but Key, Editor, Lists, Apply, Log and Metrics are needed.
type Options struct {
	Bus     *bus.Bus
	Node    string
	Guard   *access.Guard
	Key     key.Source     // nil: there is none
	Editor  *editor.Editor // nil: one that allows editors nothing more, and has the usual defaults
	Lists   *listdesk.Desk // nil: one of its own
	Apply   apply.Applier  // its Bus, Key and Now are those above
	Now     func() time.Time
	Log     zerolog.Logger
	Metrics prometheus.Registerer
}

// Server answers the requests below Prefix.
type Server struct {
	o       Options
	mux     *http.ServeMux
	busy    chan struct{} // one token for each request that is worked on
	large   chan struct{} // the same for those about all checks
	uploads chan struct{} // the same for those with a large body
	metrics metrics
}

// route is one operation of the API.
type route struct {
	method string
	path   string      // below Prefix, as in the description: /silences/{id}
	role   access.Role // the lowest that may use it
	handle func(context.Context, *call) (reply, error)

	query   []string      // the parameters that it knows; others are refused
	maxBody int64         // bytes; 0: defaultBody
	wait    time.Duration // the time limit; 0: defaultWait
	large   bool          // the answer is about all checks
	upload  bool          // the body is large, and may take minutes to arrive
}

// routes returns the table of all operations.
func (s *Server) routes() []route {
	return slices.Concat(
		s.descriptionRoutes(), s.listRoutes(), s.silenceRoutes(), s.ackRoutes(), s.checkRoutes(), s.incidentRoutes(), s.auditRoutes(),
		s.configRoutes(), s.alertRoutes(), s.dutyRoutes(), s.subscriberRoutes(),
	)
}

// New returns a Server.
func New(o Options) *Server {
	if o.Key == nil {
		o.Key = func() *key.Ring { return nil }
	}
	if o.Editor == nil {
		o.Editor = editor.New(editor.Options{Bus: o.Bus, Node: o.Node, Now: o.Now})
	}
	if o.Lists == nil {
		o.Lists = listdesk.New(o.Bus, o.Key, o.Now)
	}
	s := &Server{o: o, mux: http.NewServeMux(), busy: make(chan struct{}, mostAtOnce), large: make(chan struct{}, mostLarge), metrics: newMetrics(o.Metrics)}
	s.uploads = make(chan struct{}, mostUploads)
	byPath := map[string][]route{}
	for _, r := range s.routes() {
		byPath[r.path] = append(byPath[r.path], r)
	}
	for path, routes := range byPath {
		s.mux.HandleFunc(Prefix+path, func(w http.ResponseWriter, r *http.Request) { s.serve(w, r, routes) })
	}
	s.mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { s.serve(w, r, nil) })
	return s
}

func (s *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) { s.mux.ServeHTTP(w, r) }

// serve answers a request for an address that has these routes.
func (s *Server) serve(w http.ResponseWriter, r *http.Request, routes []route) {
	h := w.Header()
	h.Set("Cache-Control", "no-store")
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'")
	answer, err := s.answer(w, r, routes)
	if err != nil {
		answer = asFailure(err).reply()
	}
	if answer.code >= http.StatusInternalServerError && r.Context().Err() == nil {
		s.o.Log.Warn().Err(err).Msgf("the API can't answer %s %s", r.Method, r.Pattern)
	}
	s.metrics.requests.WithLabelValues(strconv.Itoa(answer.code)).Inc()
	answer.write(w)
}

func (s *Server) answer(w http.ResponseWriter, r *http.Request, routes []route) (reply, error) {
	rt, err := choose(r, routes)
	if err != nil {
		return reply{}, err
	}
	who, err := s.admit(r, rt)
	who.Warn(w.Header())
	if err != nil {
		return reply{}, err
	}
	c := &call{Request: r, who: who}
	if rt.upload {
		leave, err := s.awaitUpload(w, r)
		if err != nil {
			return reply{}, err
		}
		defer leave()
	}
	if err := c.receive(w, rt); err != nil {
		return reply{}, err
	}
	return s.work(w, c, rt) // Only now: waiting for a slow sender is no work.
}

// work runs a handler within the limits.
func (s *Server) work(w http.ResponseWriter, c *call, rt route) (reply, error) {
	ctx, wait := c.Context(), cmp.Or(rt.wait, defaultWait)
	if rt.method != http.MethodGet { // A change is finished even if the client goes away.
		ctx = context.WithoutCancel(ctx)
	}
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(wait + defaultWait)) // If that fails, the server's deadline applies.
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	busy := fail(http.StatusServiceUnavailable, "too many requests at once; try again in a moment")
	if rt.large { // They wait outside, so that they never keep a script from silencing a host.
		select {
		case s.large <- struct{}{}:
			defer func() { <-s.large }()
		case <-time.After(wait / 2):
			return reply{}, busy
		}
	}
	select {
	case s.busy <- struct{}{}:
		defer func() { <-s.busy }()
	default:
		return reply{}, busy
	}
	return rt.handle(ctx, c)
}

// choose returns the route for a request's method.
func choose(r *http.Request, routes []route) (route, error) {
	if len(routes) == 0 {
		return route{}, fail(http.StatusNotFound, "there is no such address; %s/openapi.yaml lists them", Prefix)
	}
	var methods []string
	for _, rt := range routes {
		if rt.method == r.Method || rt.method == http.MethodGet && r.Method == http.MethodHead {
			return rt, nil
		}
		methods = append(methods, rt.method)
	}
	allowed := strings.Join(methods, ", ")
	return route{}, fail(http.StatusMethodNotAllowed, "this address accepts only %s", allowed).with("Allow", allowed)
}

// admit returns the person who sent a request, if that person may use the route now.
func (s *Server) admit(r *http.Request, rt route) (access.Person, error) {
	who, err := s.o.Guard.Bearer(r)
	if err == nil {
		err = who.May(rt.role)
	}
	if err == nil && rt.method != http.MethodGet {
		err = s.o.Guard.Write(who)
	}
	return who, err
}

// receive checks the query and reads the body.
func (c *call) receive(w http.ResponseWriter, rt route) error {
	if err := c.readQuery(rt.query); err != nil {
		return err
	}
	most := cmp.Or(rt.maxBody, defaultBody)
	var err error
	if c.ContentLength <= most {
		c.body, err = io.ReadAll(http.MaxBytesReader(w, c.Body, most))
	}
	if _, large := errors.AsType[*http.MaxBytesError](err); large || c.ContentLength > most {
		return fail(http.StatusRequestEntityTooLarge, "the body is too large: at most %d bytes", most)
	}
	if err != nil {
		return fail(http.StatusBadRequest, "only a part of the body has arrived; send it again")
	}
	return nil
}
