package dashboard

import (
	"context"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/drilldesk"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/drill"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// drillPatience is how long a person's page waits for her record.
	drillPatience = 2 * time.Second
	// drillShown is for how long her page shows the steps of a drill that has ended.
	drillShown = 24 * time.Hour
)

// myDrill is what a person's page says about drills.
type myDrill struct {
	drill.Proof
	AnsweredOn string
	Unknown    bool        // her record can't be read now
	Last       drill.Drill // zero: there is no recent one
	Began      string
}

func (d *Dashboard) drillDesk() *drilldesk.Desk { return drilldesk.New(d.bus, d.now) }

func (d *Dashboard) myDrill(ctx context.Context, c events.Catalog, person string, loc *time.Location) myDrill {
	r, err := d.drillRecord(ctx, person)
	if err != nil {
		return myDrill{Unknown: true}
	}
	now := d.now()
	m := myDrill{Proof: drill.ProofOf(c, person, r, now), AnsweredOn: dayAndTime(r.Answered.Time, loc, now)}
	if now.Sub(r.Drill.Began) < drillShown {
		m.Last = r.Expired(now).Drill
		m.Began = dayAndTime(r.Drill.Began, loc, now)
	}
	return m
}

// drillRecord asks the leader first, because this node's copy may lack what she has just done. Without a majority, that copy has to do.
func (d *Dashboard) drillRecord(ctx context.Context, person string) (drill.Record, error) {
	ctx, cancel := context.WithTimeout(ctx, drillPatience)
	defer cancel()
	soon, stop := context.WithTimeout(ctx, drillPatience/2)
	defer stop()
	if r, err := store.NewDrills(d.bus).Newest(soon, person); err == nil {
		return r, nil
	}
	return store.NewDrills(d.bus).Nearest(ctx, person)
}

// Sign returns the name of the sign for a step.
func (myDrill) Sign(s drill.Step) string {
	return map[drill.State]string{drill.Waiting: "pending", drill.Sending: "pending", drill.Sent: "ok", drill.Missed: "warning", drill.Failed: "down"}[s.State]
}

// ownDrill starts or acknowledges the person's own drill. Whoever can be woken may do so, whatever her role.
func (d *Dashboard) ownDrill(w http.ResponseWriter, r *http.Request, who access.Person) {
	file, own := who.File()
	request := drilldesk.Request{Person: file.Name, Acknowledge: r.PostFormValue("acknowledge") != ""}
	switch {
	case !own:
		d.fail(w, r, http.StatusBadRequest, "You have no file in people.d, so you have no steps for a drill.")
		return
	case !request.Acknowledge && !d.own.of(who.Name).limit.Allow():
		d.fail(w, r, http.StatusTooManyRequests, "No drill was started: you have asked for many tests. Wait five minutes.")
		return
	}
	result, err := d.drillDesk().Do(detached(r), who, request)
	_, refused := refusal.As(err)
	switch {
	case refused:
		d.fail(w, r, refusal.Status(err), "Nothing was done: "+err.Error()+".")
	case err != nil:
		d.failWith(w, r, err)
	case request.Acknowledge:
		d.goBack(w, r, who.Name, "The drill has ended.")
	case result.Joined:
		d.goBack(w, r, who.Name, "Your drill is running already.")
	default:
		d.goBack(w, r, who.Name, "Started a drill.")
	}
}

// answeredDrill is answered for the valid token of a drill. A drill can't be postponed, so only the plain address acknowledges it.
func (d *Dashboard) answeredDrill(r *http.Request, c events.Catalog, proved key.Answer) (code int, data answerData) {
	var is drill.Drill
	var err error
	acknowledges := r.Method == http.MethodPost && r.URL.Path == answerPath+r.PathValue("token")
	if acknowledges {
		is, err = d.drillDesk().Answer(detached(r), c, proved, drill.ByLink)
	} else {
		is, err = d.drillDesk().Find(r.Context(), c, proved)
	}
	switch {
	case err != nil:
		d.log.Warn().Err(err).Msgf("%s can't acknowledge a drill now", proved.Recipient)
		return http.StatusServiceUnavailable, answerData{Problem: cantStore}
	case is.ID == "":
		return http.StatusGone, answerData{Problem: "This drill has ended."}
	case acknowledges && is.Outcome != drill.Answered:
		return http.StatusGone, answerData{Drill: &is}
	default:
		return http.StatusOK, answerData{Drill: &is}
	}
}

func drillTitle(is *drill.Drill) string {
	switch {
	case is.Runs():
		return "This is a drill"
	case is.Outcome == drill.Answered:
		return "The drill is acknowledged"
	default:
		return "This drill has ended"
	}
}

// pressedInDrill acknowledges the drill of a call, and returns what to say.
func (d *Dashboard) pressedInDrill(ctx context.Context, c events.Catalog, proved key.Answer) string {
	is, err := d.drillDesk().Answer(ctx, c, proved, drill.ByKey)
	switch {
	case err != nil:
		d.log.Warn().Err(err).Msgf("%s can't acknowledge a drill now", proved.Recipient)
		return keyFailed
	case is.Outcome == drill.Answered:
		return "Acknowledged the drill. Goodbye."
	default:
		return "The drill has ended. Goodbye."
	}
}

// noteAnswer stores that an outage was acknowledged through an address.
func (d *Dashboard) noteAnswer(ctx context.Context, c events.Catalog, address string, way drill.Way) {
	if err := d.drillDesk().NoteAnswer(ctx, c, address, way, d.now()); err != nil {
		d.log.Warn().Err(err).Msgf("the outage is acknowledged, but it can't be stored that %s has answered", address)
	}
}
