package dashboard

import (
	"context"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/store"
)

// welcomeWait is how long the overview waits for the record of the first steps. It does without that record rather than be late.
const welcomeWait = time.Second

// Empty reports whether nothing is monitored.
func (o overviewData) Empty() bool { return o.List.All.Checks+o.Senders == 0 }

// FirstSteps reports whether the overview lists the first steps.
func (o overviewData) FirstSteps() bool { return o.Empty() || o.stage == store.WelcomeBegun }

// Tested reports whether the step of the test notification is done.
func (o overviewData) Tested() bool { return o.Recipients > 0 && o.stage == store.WelcomeOver }

// welcome adds the first steps to an overview. They begin when somebody looks at an empty cluster, so an established one never gets them.
func (d *Dashboard) welcome(r *http.Request, o *overviewData) {
	ctx, stop := context.WithTimeout(r.Context(), welcomeWait)
	defer stop()
	record := store.NewWelcome(d.bus)
	o.stage, _ = record.Stage(ctx)
	if o.Empty() && o.stage == store.WelcomeUnseen {
		_ = record.Begin(ctx) // The page looks again in some seconds.
	}
	if o.FirstSteps() {
		o.Forms = d.recipientForms(r)
	}
}

// hideFirstSteps is for people who want no test notification.
func (d *Dashboard) hideFirstSteps(w http.ResponseWriter, r *http.Request, who access.Person) {
	if d.refused(w, r, who.May(access.Operator, access.Everything)) {
		return
	}
	ctx, stop := context.WithTimeout(detached(r), storeWait)
	defer stop()
	if err := store.NewWelcome(d.bus).End(ctx); err != nil {
		d.failWith(w, r, err)
		return
	}
	d.goBack(w, r, who.Name, "The first steps are hidden. Recipients and tests are under Notifications.")
}
