package dashboard

import (
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Calls and text messages cost money, so one person gets so many tests at once, and then one per period.
const ownTestsAtOnce, ownTestEvery = events.MaxPersonSteps, 5 * time.Minute

// ownTrials has each person's tests of her own steps. They are apart from the operators' tests, so that nobody can hold those up.
type ownTrials struct {
	mu  sync.Mutex
	all map[string]*ownTrial
}

type ownTrial struct {
	trials
	limit *rate.Limiter
}

func (o *ownTrials) of(person string) *ownTrial {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.all == nil {
		o.all = map[string]*ownTrial{}
	}
	if o.all[person] == nil {
		o.all[person] = &ownTrial{limit: rate.NewLimiter(rate.Every(ownTestEvery), ownTestsAtOnce)}
	}
	return o.all[person]
}

// myStep is one of a person's steps, with the result of her latest test if that was for this step.
type myStep struct {
	events.PersonStep
	Result *events.TrialRow
}

func stepsOf(file events.Person, test apiTrial) (all []myStep) {
	for _, s := range file.Steps {
		one := myStep{PersonStep: s}
		if i := slices.IndexFunc(test.Results, func(r events.TrialRow) bool { return events.SameRecipient(r.Recipient, s.To) }); i >= 0 {
			one.Result = &test.Results[i]
		}
		all = append(all, one)
	}
	return all
}

// testSteps sends a test to one of the person's own steps. Whoever can be woken may do so, whatever her role. One node sends it, so that her
// phone rings once.
func (d *Dashboard) testSteps(w http.ResponseWriter, r *http.Request, who access.Person) {
	file, _ := who.File()
	i := slices.IndexFunc(file.Steps, func(s events.PersonStep) bool { return events.SameRecipient(s.To, r.PostFormValue("step")) })
	if i < 0 {
		d.fail(w, r, http.StatusBadRequest, "Nothing was sent: choose one of the steps in your own file.")
		return
	}
	own := d.own.of(who.Name)
	nodes, err := d.senders(r.Context())
	switch {
	case err != nil:
		d.failWith(w, r, err)
	case len(nodes) == 0:
		d.fail(w, r, http.StatusServiceUnavailable, "Nothing was sent: no node that can notify people has answered. Try again in a moment.")
	case !own.results().Running && !own.limit.Allow():
		d.fail(w, r, http.StatusTooManyRequests, "Nothing was sent: you have asked for many tests. Wait five minutes.")
	default:
		ask := events.Trial{By: who.Name, Recipients: []string{file.Steps[i].To}, Nodes: []string{nodes[max(0, slices.Index(nodes, d.o.Node))]}}
		d.goBack(w, r, who.Name, d.beginTrial(r, &own.trials, ask, ask.Nodes))
	}
}
