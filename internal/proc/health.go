package proc

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// healthTimeout bounds one test. The bus needs up to 3 s to find that there is no majority.
	healthTimeout = 5 * time.Second
	// healthLifetime is how long a result is used again, so that frequent requests cost nothing.
	healthLifetime = 2 * time.Second
)

// health reports whether this process is ready. It tests that on request: for /readyz, or the heartbeat.
type health struct {
	mu    sync.Mutex                  // guards what follows, and is held during a test: concurrent callers share its result
	test  func(context.Context) error // nil: the parts don't run yet
	at    time.Time                   // of the latest test
	found error

	notes func() []events.Problem // of the process; nil: none
	noted func() string           // further lines; nil: none

	names []string // DMONITOR_HTTP_NAMES

	env func() *Env // see FollowEnv; nil: the process has no page
}

// begin sets the test, once the parts run.
func (h *health) begin(test func(context.Context) error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.test, h.at = test, time.Time{}
}

// check returns nil if this process is ready, otherwise the reason in words for people.
func (h *health) check(ctx context.Context) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.test == nil {
		return errors.New("it is starting")
	}
	if h.at.IsZero() || time.Since(h.at) > healthLifetime {
		ctx, cancel := context.WithTimeout(ctx, healthTimeout)
		defer cancel()
		h.found, h.at = h.test(ctx), time.Now()
	}
	return h.found
}

// ServeHTTP serves /readyz without the reasons. Process.hiding adds them for those who may read them.
func (h *health) ServeHTTP(w http.ResponseWriter, r *http.Request) { h.answer(w, r, false) }

// probesFirst answers /healthz and /servingz at every address and under every name, because load balancers ask by address, and take a
// redirect for a success. A node serves once it has had a majority, so a rolling restart waits for it. It goes on when it loses that majority
// or can't notify: it still takes beats and shows its pages, and all other nodes may be in the same state.
func (e *entrance) probesFirst(pages http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !slices.Contains([]string{"GET /healthz", "HEAD /healthz", "GET /servingz", "HEAD /servingz"}, r.Method+" "+r.URL.Path) {
			pages.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Cache-Control", "no-store")
		if r.URL.Path == "/servingz" && !e.formed.Load() {
			http.Error(w, "starting", http.StatusServiceUnavailable)
			return
		}
		w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		_, _ = io.WriteString(w, "ok\n") // the client may have disconnected
	})
}

// answer reports whether this process is ready, with or without the reasons.
func (h *health) answer(w http.ResponseWriter, r *http.Request, reasons bool) {
	text, code := "ok\n", http.StatusOK
	// Concurrent requests share the result, so a client that disconnects must not cancel the test.
	if err := h.check(context.WithoutCancel(r.Context())); err != nil {
		text, code = "not ready\n", http.StatusServiceUnavailable
		if reasons {
			text = "not ready: " + oneLine(err.Error()) + "\n"
		}
	}
	if reasons && h.notes != nil {
		for _, p := range h.notes() {
			if isListed(p) {
				text += "problem: " + oneLine(p.Text) + "\n"
			}
		}
	}
	if reasons && h.noted != nil {
		text += h.noted()
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.WriteHeader(code)
	_, _ = io.WriteString(w, text) // the client may have disconnected
}

// failsReady reports whether a problem makes the process unready. An outage that nobody has heard of doesn't: it is no fault of one node,
// and new nodes have to start during it.
func failsReady(p events.Problem) bool {
	return p.Urgent && p.Kind != events.ProblemUnheard && !stopsOnlyHeartbeat(p)
}

// stopsOnlyHeartbeat reports whether a problem stops the outgoing heartbeat of this process, which stays ready.
func stopsOnlyHeartbeat(p events.Problem) bool {
	return p.Urgent && problem.Code(p.Code).Row().SparesReady
}

// isListed reports whether /readyz names a problem that doesn't make it fail. These concern whoever opens this address or stops the next
// node, or they leave checks unwatched, outages unheard, their times in doubt, or subscribers without mail.
func isListed(p events.Problem) bool {
	listed := []string{
		problem.KindPage, problem.KindCertificate, problem.KindCopies, problem.KindClock, problem.KindKey, problem.KindJoin,
		problem.KindOverload, problem.KindUnheard, problem.KindSubscribers, problem.KindCrashes, problem.KindBacklog,
	}
	return slices.Contains(listed, p.Kind) && !failsReady(p)
}

// trustworthy returns nil if people may take dmonitor's silence to mean that all is well: this process is ready, and no process knows of
// an outage that has reached nobody. It asks the others, because this one may have no arbiter, or one that has only just started.
func (p *Process) trustworthy(ctx context.Context) error {
	unready := p.health.check(ctx)
	if _, spared := errors.AsType[sparingError](unready); unready != nil && !spared {
		return unready
	}
	own := p.Problems.List()
	if i := slices.IndexFunc(own, stopsOnlyHeartbeat); i >= 0 {
		return stoppingError(own[i].Text)
	}
	if err := unheardAmong(own); err != nil {
		return err
	}
	if p.plain && p.Env.BusURL != "" {
		return nil // Its credential may not allow the question.
	}
	all, err := p.Bus.AskHealth(ctx)
	if err != nil {
		return err
	}
	for _, other := range all {
		if err := unheardAmong(other.Problems); err != nil {
			return err
		}
	}
	return nil
}

// stoppingError is the text of a problem that stops only the heartbeat.
type stoppingError string

func (e stoppingError) Error() string { return string(e) }

// unheardError is the text of a problem of the kind events.ProblemUnheard.
type unheardError string

func (e unheardError) Error() string { return string(e) }

func unheardAmong(problems []events.Problem) error {
	for _, p := range problems {
		if p.Kind == events.ProblemUnheard {
			return unheardError(p.Text)
		}
	}
	return nil
}

// well returns nil if the log of outages can be written and every part works. A process that uses no log (Plain) only has to
// be connected.
func (p *Process) well(ctx context.Context, parts []Part, ready <-chan struct{}) error {
	if p.Env.BusURL != "" && !p.Bus.Conn().IsConnected() {
		return fmt.Errorf("it is not connected to the bus (%sBUS_URL)", Prefix)
	}
	select {
	case <-ready:
	default:
		return fmt.Errorf("it waits for the log of outages: %s", p.Bus.WaitsFor(ctx))
	}
	begun := map[string]bool{} // all of them: a part that is still starting isn't ready
	for _, part := range parts {
		begun[part.Name] = true
	}
	if err := p.moves(ctx, parts, begun); err != nil {
		return err
	}
	if p.plain && p.Env.BusURL != "" {
		return p.urgent()
	}
	if err := problem.UnlessSlow(p.Bus.Majority(ctx)); err != nil {
		return fmt.Errorf("the log of outages can't be written: %w", err)
	}
	return p.urgent()
}

// urgent returns the reported problems that make the process unready, nil if there are none.
func (p *Process) urgent() error {
	var errs []error
	allSpare := true
	for _, found := range p.Problems.List() {
		if failsReady(found) {
			errs = append(errs, errors.New(found.Text))
			allSpare = allSpare && problem.Code(found.Code).Row().SparesHeartbeat
		}
	}
	if len(errs) > 0 && allSpare {
		return sparingError{errors.Join(errs...)}
	}
	return errors.Join(errs...)
}

// sparingError says that a process is unready only because of problems that spare the outgoing heartbeat.
type sparingError struct{ error }

// answerHealth answers requests on the bus for this process's problems, until ctx ends.
func (p *Process) answerHealth(ctx context.Context, lacks []string) error {
	if p.plain && p.Env.BusURL != "" {
		return nil // Its credential may not allow it.
	}
	sub, err := p.Bus.AnswerHealth(func() events.Health {
		return events.Health{Node: p.Env.Node, Problems: p.Problems.List(), Page: p.health.page(), Lacks: lacks}
	})
	if err != nil {
		return fmt.Errorf("answer questions about the health of this process: %w", err)
	}
	defer sub.Stop()
	<-ctx.Done()
	return nil
}

// moves returns an error if the server in this process or a part is stuck. It records in begun which parts have responded. A
// part that is not in there is still starting, and may stay silent.
func (p *Process) moves(ctx context.Context, parts []Part, begun map[string]bool) error {
	if p.Env.BusURL == "" { // A remote bus may be down, which is no fault of this process.
		if err := p.Bus.Conn().FlushWithContext(ctx); err != nil {
			return fmt.Errorf("the bus in this process does not answer: %w", err)
		}
	}
	for _, part := range parts {
		if part.Alive == nil {
			continue
		}
		switch err := part.Alive(ctx); {
		case err == nil:
			begun[part.Name] = true
		case begun[part.Name]:
			if errors.Is(err, context.DeadlineExceeded) {
				err = errors.New("it is stuck, or has just started")
			}
			return fmt.Errorf("%s does not answer: %w", part.Name, err)
		}
	}
	return nil
}
