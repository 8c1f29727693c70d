package dashboard

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	manyWait     = 5 * time.Minute // for thousands of acknowledgements over a slow line
	mostPatterns = 50              // silences of one press
)

// doOneOrMany carries out an operator's order, also one for the outages that were shown, or for several patterns.
func (d *Dashboard) doOneOrMany(w http.ResponseWriter, r *http.Request, who access.Person) {
	kind := events.OrderKind(r.PathValue("order"))
	aboutOutages := slices.Contains([]events.OrderKind{events.OrderAcknowledge, events.OrderRemind, events.OrderUnacknowledge}, kind)
	switch shown := r.PostFormValue("shown"); {
	case aboutOutages && shown != "":
		d.acknowledgeShown(w, r, who)
	case kind == events.OrderSilence && len(r.PostForm["pattern"]) > 1:
		d.silenceMany(w, r, who)
	default:
		d.do(w, r, who)
	}
}

// acknowledgeShown acknowledges the outages that a page has shown, or undoes that. It leaves out those of other people's hosts.
func (d *Dashboard) acknowledgeShown(w http.ResponseWriter, r *http.Request, who access.Person) {
	o, err := formOrder(r, who.Name)
	if err != nil {
		d.fail(w, r, http.StatusBadRequest, "This order is not valid: "+err.Error())
		return
	}
	ids := d.shownOutages(r.Context(), r.PostFormValue("shown"))
	if ids == nil {
		d.fail(w, r, http.StatusConflict, "That page is out of date, so nothing was changed. Open the overview, and press the button again.")
		return
	}
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(manyWait)) // if that isn't supported, the server's deadline applies
	may := who.MayAcknowledge()
	results, err := desk.Each(ids, func(id string) (oneOfMany, error) { return d.acknowledgeOne(r, o, id, may) })
	var done []*events.Remark
	var refusals []error
	for _, one := range results {
		if one.refusal != nil {
			refusals = append(refusals, one.refusal)
		} else {
			done = append(done, one.remark)
		}
	}
	switch {
	case err != nil:
		d.failPartly(w, r, err, len(done), len(ids))
	case len(refusals) == 0:
		d.goBack(w, r, who.Name, d.describeMany(done))
	case len(done) == 0:
		d.refused(w, r, refusals[0])
	default:
		d.goBack(w, r, who.Name, fmt.Sprintf("%s Left out %s: %s", d.describeMany(done), events.Count(len(refusals), "outage"), refusals[0]))
	}
}

// shownOutages returns the ids that a digest stands for; nil: they are unknown. The page may be from another node, or from before a restart.
// Then they are known only if this node would show the same now.
func (d *Dashboard) shownOutages(ctx context.Context, digest string) []string {
	ready := d.watch.withBoard(ctx, func(b *board.Board) {
		if d.offered.find(digest) == nil {
			d.offered.remember(b.Cards(b.Overview(d.now()), mostCards))
		}
	})
	if !ready {
		return nil
	}
	return d.offered.find(digest)
}

// oneOfMany has either what was stored about an outage, or why the person may not change it.
type oneOfMany struct {
	remark  *events.Remark
	refusal error
}

// acknowledgeOne looks at the outage only when its turn has come, because its check may have a newer one by then.
func (d *Dashboard) acknowledgeOne(r *http.Request, o events.Order, id string, may func(events.Check) error) (oneOfMany, error) {
	var check events.Check
	var applies bool
	d.watch.withBoard(detached(r), func(b *board.Board) { check, applies = b.Changes(o.Kind, id, d.now()) })
	if !applies {
		return oneOfMany{}, bus.ErrNotFound
	}
	if refusal := may(check); refusal != nil {
		return oneOfMany{refusal: refusal}, nil //nolint:nilerr // an error would stop the outages that she may change
	}
	o.Check = &check
	done, err := d.carryOut(r, o, nil)
	return oneOfMany{remark: done.Remark}, err
}

func (d *Dashboard) describeMany(done []*events.Remark) string {
	if len(done) == 0 {
		return "Nothing was left to do: those outages have ended, or somebody was quicker."
	}
	what := events.Count(len(done), "outage")
	if !slices.ContainsFunc(done, func(r *events.Remark) bool { return r.Host != done[0].Host }) {
		what += " of " + done[0].Host
	}
	if done[0].Kind == events.Unacknowledged {
		return "Undid the acknowledgement of " + what + ". Reminders start again."
	}
	return "Acknowledged " + what + ". " + d.aboutReminders(done[0], itThem(len(done)))
}

// failPartly shows an error, and how many changes were made before it.
func (d *Dashboard) failPartly(w http.ResponseWriter, r *http.Request, err error, done, all int) {
	p := asPageError(err)
	d.fail(w, r, p.code, fmt.Sprintf("%d of %d were stored. %s", done, all, p.text))
}

// silenceMany stores a silence for each pattern in a form. It stores none unless all are valid and allowed.
func (d *Dashboard) silenceMany(w http.ResponseWriter, r *http.Request, who access.Person) {
	patterns := r.PostForm["pattern"]
	if len(patterns) > mostPatterns {
		d.fail(w, r, http.StatusBadRequest, fmt.Sprintf("This order is not valid: name at most %d patterns", mostPatterns))
		return
	}
	var orders []events.Order
	for _, pattern := range patterns {
		o, err := views.SilenceOrder(pattern, r.PostFormValue("for"), r.PostFormValue("from"), r.PostFormValue("because"), d.now())
		if err != nil {
			d.fail(w, r, http.StatusBadRequest, "This order is not valid: "+err.Error())
			return
		}
		o.By = who.Name
		if !d.mayOrder(w, r, o) {
			return
		}
		orders = append(orders, o)
	}
	customers, asked := d.foresee(w, r, orders...)
	if asked {
		return
	}
	done, err := desk.Each(orders, func(o events.Order) (bus.Done, error) { return d.carryOut(r, o, nil) })
	if err != nil {
		d.failPartly(w, r, err, len(done), len(orders))
		return
	}
	said := fmt.Sprintf("Stored %s, each for %s. The checks go on.", events.Count(len(done), "silence"), events.Span(orders[0].For.Duration()))
	d.goBack(w, r, who.Name, strings.Join(append([]string{said}, customers...), " "))
}

// MaySilenceAll reports whether the reader gets one button for these patterns.
func (f frame) MaySilenceAll(patterns []string) bool {
	return len(patterns) <= mostPatterns && !slices.ContainsFunc(patterns, func(p string) bool { return !f.May("silence", p) })
}
