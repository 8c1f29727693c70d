package dashboard

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/oncall"
)

const (
	trialsPath = "/notices/test"
	// trialPatience is how long the form waits for all results before it shows those that are there. A phone that sleeps would lose a
	// longer request.
	trialPatience = 3 * time.Second
	everybody     = "*" // the form's value for all recipients
)

// trials runs the test notifications that operators ask for on the page. Only one request is carried out at a time.
type trials struct {
	mu     sync.Mutex
	latest *trial
}

// trial is one request for test notifications.
type trial struct {
	by    string
	began time.Time
	table *events.TrialTable
	done  chan struct{} // closed when rows or failure are final
	rows  []events.TrialRow
	why   string // nobody could be asked
}

func (t *trial) over() bool {
	select {
	case <-t.done:
		return true
	default:
		return false
	}
}

// begin makes this the latest request, unless another one is under way.
func (t *trials) begin(next *trial) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.latest != nil && !t.latest.over() {
		return false
	}
	t.latest = next
	return true
}

// Title returns the title of the browser's tab.
func (apiTrial) Title() string { return "test notifications" }

// Undelivered counts the results that are failures.
func (t apiTrial) Undelivered() (n int) {
	for _, r := range t.Results {
		if !r.Delivered && !r.Pending {
			n++
		}
	}
	return n
}

func (d *Dashboard) trial(r *http.Request) (apiTrial, error) {
	out := apiTrial{Results: []events.TrialRow{}, Recipients: []string{}}
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		out.Recipients = append(out.Recipients, b.Known().Everybody()...)
	})
	d.trials.mu.Lock()
	t := d.trials.latest
	d.trials.mu.Unlock()
	if t == nil {
		return out, nil
	}
	out.By, out.Began, out.Running = t.by, t.began, !t.over()
	if out.Running {
		out.Results = t.table.Rows()
	} else {
		out.Results, out.Failure = append(out.Results, t.rows...), t.why
	}
	return out, nil
}

// sendTrial has every node send a test notification, and leads the operator to the results. These come later if they take long.
func (d *Dashboard) sendTrial(w http.ResponseWriter, r *http.Request, who access.Person) {
	if d.refused(w, r, d.person(r).May(access.Operator, access.Everything)) { // Recipients belong to no host.
		return
	}
	to := r.PostFormValue("recipient")
	var recipients, present []string
	ready := d.watch.withBoard(r.Context(), func(b *board.Board) {
		if to == everybody { // A test names nodes, so customers get one only on request.
			recipients = oncall.Staff(b.Known())
		} else {
			recipients = slices.DeleteFunc(b.Known().Everybody(), func(known string) bool { return !events.SameRecipient(known, to) })
		}
		for _, p := range b.Present(now()) {
			present = append(present, p.Node)
		}
	})
	switch {
	case len(recipients) == 0 && !ready:
		d.fail(w, r, http.StatusServiceUnavailable, "The page is still reading who is to be notified, so nothing was sent. Try again in a moment.")
		return
	case len(recipients) == 0:
		d.fail(w, r, http.StatusBadRequest, "Nothing was sent: choose one of the configured recipients.")
		return
	case len(recipients) > events.MaxTrialRecipients:
		d.fail(w, r, http.StatusBadRequest, fmt.Sprintf("Nothing was sent: there are more than %d recipients. Choose one.", events.MaxTrialRecipients))
		return
	}
	members, err := d.bus.AskMembers(r.Context())
	if err != nil {
		d.failWith(w, r, err)
		return
	}
	nodes := slices.DeleteFunc(present, func(n string) bool { // Remote probers notify nobody.
		return !slices.ContainsFunc(members, func(m bus.Member) bool { return m.Name == n })
	})
	t := &trial{by: who.Name, began: now(), table: events.NewTrialTable(recipients, nodes), done: make(chan struct{})}
	if !d.trials.begin(t) {
		d.goBack(w, r, who.Name, "Nothing was sent: another test is under way. These are its results.")
		return
	}
	go d.runTrial(detached(r), t, recipients)
	select {
	case <-t.done:
	case <-time.After(trialPatience):
	case <-r.Context().Done():
	}
	d.goBack(w, r, who.Name, "Asked for test notifications to "+events.Count(len(recipients), "recipient")+".")
}

// runTrial collects the results. The bus limits how long that takes.
func (d *Dashboard) runTrial(ctx context.Context, t *trial, recipients []string) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		select {
		case <-d.over:
			stop()
		case <-ctx.Done():
		}
	}()
	rows, err := d.bus.TabulateTrial(ctx, events.Trial{By: t.by, Recipients: recipients}, t.table)
	if err != nil {
		t.why = err.Error()
	}
	t.rows = rows
	close(t.done)
	d.watch.update(func(*board.Board) bool { return true }) // Open pages show the results at once.
}
