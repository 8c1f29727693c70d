package dashboard

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// triedData has the results of a check that an operator ran on all nodes.
type triedData struct {
	events.Check
	Answers []events.Result
	Silent  []string // nodes that did not answer in time
}

// Title returns the title of the browser's tab.
func (t triedData) Title() string { return "tried " + t.Check.String() }

// do carries out an operator's order. The form has the fields of events.Order.
func (d *Dashboard) do(w http.ResponseWriter, r *http.Request, who access.Person) {
	ofHost := map[events.OrderKind]func(http.ResponseWriter, *http.Request, string, string){
		events.OrderAcknowledge: d.acknowledgeHost, events.OrderRemind: d.acknowledgeHost, events.OrderUnacknowledge: d.unacknowledgeHost,
	}[events.OrderKind(r.PathValue("order"))]
	if host := r.PostFormValue("host"); host != "" && ofHost != nil {
		if !d.refused(w, r, d.person(r).MaySilence(host, "")) {
			ofHost(w, r, who.Name, host)
		}
		return
	}
	o, err := d.order(r, who.Name)
	if err == nil {
		err = o.Validate()
	}
	if err != nil {
		d.fail(w, r, http.StatusBadRequest, "This order is not valid: "+err.Error())
		return
	}
	if !d.mayOrder(w, r, o) {
		return
	}
	customers, asked := d.foresee(w, r, o)
	if asked {
		return
	}
	var tried triedData
	if o.Kind == events.OrderTry { // it may take as long as the plugin's timeout
		d.watch.withBoard(r.Context(), func(b *board.Board) { o.Nodes = b.NodesFor(*o.Check, d.now()) })
		if len(o.Nodes) == 0 {
			d.fail(w, r, http.StatusBadRequest, "This order is not valid: no node that is up can run this check")
			return
		}
		tried = triedData{Check: *o.Check, Silent: slices.Clone(o.Nodes)}
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(events.MaxTimeout + time.Minute)) // if that isn't supported, the server's deadline applies
	}
	done, err := d.carryOut(r, o, func(a events.Result) {
		tried.Answers = append(tried.Answers, a)
		tried.Silent = slices.DeleteFunc(tried.Silent, func(n string) bool { return n == a.Node })
	})
	switch {
	case errors.Is(err, bus.ErrNotFound):
		d.fail(w, r, http.StatusNotFound, "The outage, its acknowledgement, the silence or the check does not exist any more.")
	case err != nil:
		d.failWith(w, r, err)
	case o.Kind == events.OrderTry:
		slices.SortFunc(tried.Answers, func(a, b events.Result) int { return strings.Compare(a.Node, b.Node) })
		d.show(w, http.StatusOK, d.frame(r, "tried", tried))
	default:
		d.goBack(w, r, who.Name, strings.Join(append([]string{d.describe(o, done)}, customers...), " "))
	}
}

// carryOut carries out an order, so that the next page shows its result.
func (d *Dashboard) carryOut(r *http.Request, o events.Order, answer func(events.Result)) (bus.Done, error) {
	done, err := d.bus.Do(detached(r), o, answer)
	if err == nil {
		d.watch.done(done)
	}
	return done, err
}

// mayOrder reports whether an order is within the person's hosts. Otherwise it answers the request.
func (d *Dashboard) mayOrder(w http.ResponseWriter, r *http.Request, o events.Order) bool {
	err := d.person(r).MayOrder(o, func(id string) (events.Silence, error) { return d.bus.SilenceByID(r.Context(), id) })
	switch _, isRefusal := refusal.As(err); {
	case err == nil, isRefusal:
		return !d.refused(w, r, err)
	case errors.Is(err, bus.ErrNotFound):
		d.fail(w, r, http.StatusNotFound, "The silence does not exist any more.")
	default:
		d.failWith(w, r, err)
	}
	return false
}

// goBack redirects the operator to the page with the form, which then shows what was done.
func (d *Dashboard) goBack(w http.ResponseWriter, r *http.Request, name, done string) {
	d.log.Info().Msgf("the operator %s, on the page: %s", name, done)
	if cookie, err := r.Cookie(cookieName); err == nil {
		d.sessions.setDone(cookie.Value, done)
	}
	redirect(w, r, local(r.PostFormValue("back")))
}

// acknowledgeHost acknowledges all outages of a host that nobody has acknowledged yet. If there are none, it replaces the
// acknowledgements that end by themselves.
func (d *Dashboard) acknowledgeHost(w http.ResponseWriter, r *http.Request, name, host string) {
	o, err := formOrder(r, name)
	if err != nil {
		d.fail(w, r, http.StatusBadRequest, "This order is not valid: "+err.Error())
		return
	}
	var checks []events.Check
	if !d.watch.withBoard(r.Context(), func(b *board.Board) {
		if checks = b.Unacknowledged(host); len(checks) == 0 {
			checks = b.Postponed(host)
		}
	}) {
		d.fail(w, r, http.StatusServiceUnavailable, "The page is still reading what is DOWN, so nothing was acknowledged. Try again in a moment.")
		return
	}
	by, err := desk.Each(checks, func(c events.Check) (*events.Remark, error) {
		one := o
		one.Check = &c
		done, err := d.carryOut(r, one, nil)
		return done.Remark, err
	})
	if err != nil {
		d.failWith(w, r, err)
		return
	}
	if len(by) == 0 {
		d.fail(w, r, http.StatusNotFound, "Nothing is DOWN there that nobody has acknowledged.")
		return
	}
	d.goBack(w, r, name, fmt.Sprintf("Acknowledged %s of %s. %s", events.Count(len(by), "outage"), host, d.aboutReminders(by[0], itThem(len(by)))))
}

// unacknowledgeHost undoes the acknowledgements of all open outages of a host.
func (d *Dashboard) unacknowledgeHost(w http.ResponseWriter, r *http.Request, name, host string) {
	var open []board.Span
	if !d.watch.withBoard(r.Context(), func(b *board.Board) { open = b.OpenOf(host, d.now()).Open }) {
		d.fail(w, r, http.StatusServiceUnavailable, "The page is still reading what is DOWN, so nothing was undone. Try again in a moment.")
		return
	}
	done, err := desk.Each(open, func(s board.Span) (bus.Done, error) {
		return d.carryOut(r, events.Order{By: name, Kind: events.OrderUnacknowledge, Check: &s.Check}, nil)
	})
	if err != nil {
		d.failWith(w, r, err)
		return
	}
	if len(done) == 0 {
		d.fail(w, r, http.StatusNotFound, "No outage of this host is acknowledged.")
		return
	}
	d.goBack(w, r, name, fmt.Sprintf("Undid the acknowledgement of %s of %s. Reminders start again.", events.Count(len(done), "outage"), host))
}

func itThem(n int) string {
	if n == 1 {
		return "it"
	}
	return "them"
}

// describe describes what was done.
func (d *Dashboard) describe(o events.Order, done bus.Done) string {
	switch {
	case o.Kind == events.OrderAcknowledge, o.Kind == events.OrderRemind:
		return "Acknowledged " + o.Check.String() + ". " + d.aboutReminders(done.Remark, "this outage")
	case o.Kind == events.OrderUnacknowledge:
		return o.Check.String() + " is no longer acknowledged. Reminders start again."
	case done.Silence != nil:
		return describeSilence(o.Kind, done.Silence, d.now())
	default:
		return "Done."
	}
}

// describeSilence names durations, because only the browser knows the zone of the page's other times.
func describeSilence(kind events.OrderKind, s *events.Silence, now time.Time) string {
	pattern := oncall.ShownPattern(s.Pattern)
	if kind == events.OrderLift {
		return "Removed the silence of " + pattern + "."
	}
	if kind == events.OrderPlan {
		return "Planned a silence of " + pattern + " for " + events.Span(s.Until.Sub(s.From)) + ". It begins in " + timeUntil(s.From, now) + "."
	}
	return "Silenced " + pattern + " for " + events.Span(s.Until.Sub(s.From)) + ". The checks go on."
}

// formOrder returns the order in a form, without what it is about.
func formOrder(r *http.Request, name string) (o events.Order, err error) {
	o.Kind = events.OrderKind(r.PathValue("order"))
	if o.Kind == events.OrderRemind {
		o, err = views.RemindOrder(r.PostFormValue("for"))
	}
	o.By, o.Because = name, events.CleanText(r.PostFormValue("because"), events.MaxBecause)
	return o, err
}

// order returns the order in a form.
func (d *Dashboard) order(r *http.Request, name string) (events.Order, error) {
	o, err := formOrder(r, name)
	if err != nil {
		return o, err
	}
	switch o.Kind {
	case events.OrderSilence:
		pattern, err := views.TypedSilencePattern(r.PostFormValue("pattern"), r.PostFormValue("labels"))
		if err != nil {
			return o, err
		}
		silence, err := views.SilenceOrder(d.person(r).Narrowed(pattern), r.PostFormValue("for"), r.PostFormValue("from"), o.Because, d.now())
		silence.By = name
		return silence, err
	case events.OrderLift:
		o.Silence = r.PostFormValue("silence")
	default:
		c, err := events.ParseCheck(r.PostFormValue("check"))
		if err != nil {
			return o, err
		}
		o.Check = &c
	}
	return o, nil
}
