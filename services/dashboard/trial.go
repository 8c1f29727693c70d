package dashboard

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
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
	out := d.trials.results()
	out.Forms = d.recipientForms(r)
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		out.Recipients = append(out.Recipients, b.Known().Everybody()...)
		for _, p := range b.Known().Logins.People {
			if len(p.Steps) > 0 {
				out.People = append(out.People, p.Name)
			}
		}
	})
	return out, nil
}

// results returns those of the latest request.
func (t *trials) results() apiTrial {
	out := apiTrial{Results: []events.TrialRow{}, Recipients: []string{}}
	t.mu.Lock()
	defer t.mu.Unlock()
	last := t.latest
	if last == nil {
		return out
	}
	out.By, out.Began, out.Running = last.by, last.began, !last.over()
	if out.Running {
		out.Results = last.table.Rows()
	} else {
		out.Results, out.Failure = append(out.Results, last.rows...), last.why
	}
	return out
}

// sendTrial has every node send a test notification, and leads the operator to the results. These come later if they take long.
func (d *Dashboard) sendTrial(w http.ResponseWriter, r *http.Request, who access.Person) {
	if d.refused(w, r, d.person(r).May(access.Operator, access.Everything)) { // Recipients belong to no host.
		return
	}
	to := r.PostFormValue("recipient")
	var recipients []string
	ready := d.watch.withBoard(r.Context(), func(b *board.Board) {
		if to == everybody { // A test names nodes, so customers get one only on request.
			recipients = oncall.Staff(b.Known())
		} else if _, isPerson := b.Known().PersonOf(to); isPerson {
			recipients = oncall.Addresses(b.Known(), to)
		} else {
			recipients = slices.DeleteFunc(b.Known().Everybody(), func(known string) bool { return !events.SameRecipient(known, to) })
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
	nodes, err := d.senders(r.Context())
	if err != nil {
		d.failWith(w, r, err)
		return
	}
	d.goBack(w, r, who.Name, d.beginTrial(r, &d.trials, events.Trial{By: who.Name, Recipients: recipients}, nodes))
}

// senders returns the nodes that are up and can notify people. Remote probers notify nobody.
func (d *Dashboard) senders(ctx context.Context) (nodes []string, err error) {
	members, err := d.bus.AskMembers(ctx)
	d.watch.withBoard(ctx, func(b *board.Board) {
		for _, p := range b.Present(d.now()) {
			if slices.ContainsFunc(members, func(m bus.Member) bool { return m.Name == p.Node }) {
				nodes = append(nodes, p.Node)
			}
		}
	})
	return nodes, err
}

// beginTrial asks nodes for test notifications, waits a little for the results, and says what it has done.
func (d *Dashboard) beginTrial(r *http.Request, all *trials, ask events.Trial, nodes []string) (done string) {
	t := &trial{by: ask.By, began: d.now(), table: events.NewTrialTable(ask.Recipients, nodes), done: make(chan struct{})}
	if !all.begin(t) {
		return "Nothing was sent: another test is under way. These are its results."
	}
	go d.runTrial(detached(r), t, ask)
	select {
	case <-t.done:
	case <-time.After(trialPatience):
	case <-r.Context().Done():
	}
	return "Asked for test notifications to " + events.Count(len(ask.Recipients), "recipient") + "."
}

// runTrial collects the results. The bus limits how long that takes.
func (d *Dashboard) runTrial(ctx context.Context, t *trial, ask events.Trial) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	go func() {
		select {
		case <-d.over:
			stop()
		case <-ctx.Done():
		}
	}()
	rows, err := d.bus.TabulateTrial(ctx, ask, t.table)
	if err != nil {
		t.why = err.Error()
	}
	t.rows = rows
	close(t.done)
	d.watch.update(func(*board.Board) bool { return true }) // Open pages show the results at once.
}
