package dashboard

import (
	"errors"
	"net/http"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus"
	views "github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// comment stores a comment on an outage.
func (d *Dashboard) comment(w http.ResponseWriter, r *http.Request, who access.Person) {
	o, err := commentOrder(r, who.Name)
	if err != nil {
		d.fail(w, r, http.StatusBadRequest, sentence(err.Error()))
		return
	}
	if !d.mayOrder(w, r, o) {
		return
	}
	switch _, err := d.carryOut(r, o, nil); {
	case errors.Is(err, bus.ErrNotFound):
		d.fail(w, r, http.StatusNotFound, "The history has no such outage of this check.")
	case err != nil:
		d.failWith(w, r, err)
	default:
		d.goBack(w, r, who.Name, "Commented on the outage of "+o.Check.String()+". Nobody is notified.")
	}
}

// commentOrder returns the order in the form for a comment.
func commentOrder(r *http.Request, name string) (events.Order, error) {
	o, err := views.CommentOrder(r.PostFormValue("because"))
	if err != nil {
		return o, err
	}
	c, err := events.ParseCheck(r.PostFormValue("check"))
	if err != nil {
		return o, err
	}
	o.By = name
	o.Check = &c
	o.Outage = r.PostFormValue("outage")
	return o, o.Validate()
}
