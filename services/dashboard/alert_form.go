package dashboard

import (
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/alertdesk"
	"github.com/dmonitor/dmonitor/internal/desk/editor"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/view/board"
)

// mostOffered is how many hosts the form suggests.
const mostOffered = 500

// raiseData is the data of the form by which a person raises an alert.
type raiseData struct {
	alertdesk.Raising
	Hosts, Recipients []string
	Problem           string // with what was sent
}

// Title returns the title of the browser's tab.
func (raiseData) Title() string { return "raise an alert" }

// Still keeps the form from being drawn again while somebody writes.
func (raiseData) Still() {}

// Chosen reports whether a recipient was chosen.
func (f raiseData) Chosen(recipient string) bool { return slices.Contains(f.To, recipient) }

func (d *Dashboard) raiseForm(r *http.Request) (raiseData, error) {
	return d.raiseData(r, alertdesk.Raising{Host: r.FormValue("host")}), nil
}

func (d *Dashboard) raiseData(r *http.Request, filled alertdesk.Raising) raiseData {
	f := raiseData{Raising: filled}
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		hosts := map[string]bool{}
		for c := range b.Known().Checks {
			hosts[c.Host] = true
		}
		f.Recipients = editor.Recipients(b.Known())
		if len(hosts) <= mostOffered {
			f.Hosts = slices.Sorted(maps.Keys(hosts))
		}
	})
	return f
}

// raise raises an alert, and leads to its page. After a failure the form keeps what the person has written.
func (d *Dashboard) raise(w http.ResponseWriter, r *http.Request, who access.Person) {
	raising := alertdesk.Raising{Host: strings.TrimSpace(r.PostFormValue("host")), Title: r.PostFormValue("title"), Description: r.PostFormValue("description")}
	if to := r.PostFormValue("to"); to != "" {
		raising.To = []string{to}
	}
	raised, err := d.alerts.Raise(detached(r), who, raising)
	if err != nil {
		f := d.raiseData(r, raising)
		code, text := alertFailure(err)
		f.Problem = text
		d.show(w, code, d.frame(r, "raise", f))
		return
	}
	if !raised.Waits { // Otherwise it has no page yet.
		d.watch.readAlerts(r.Context())
		r.PostForm.Set("back", "/check/"+raised.Check.String())
	}
	d.goBack(w, r, who.Name, raised.Text())
}

// closeAlert closes one alert, or those of a host.
func (d *Dashboard) closeAlert(w http.ResponseWriter, r *http.Request, who access.Person) {
	closed, err := d.alerts.Close(detached(r), who, alertdesk.Closing{Pattern: r.PostFormValue("check"), Because: r.PostFormValue("because")})
	if err != nil {
		code, text := alertFailure(err)
		d.fail(w, r, code, text)
		return
	}
	d.watch.readAlerts(r.Context())
	d.goBack(w, r, who.Name, alertdesk.Summary(closed))
}

func alertFailure(err error) (code int, text string) {
	if r, refused := refusal.As(err); refused {
		if r.Reason == refusal.Invalid {
			return http.StatusBadRequest, r.Text // as for all forms
		}
		return r.Reason.Status(), r.Text
	}
	return http.StatusServiceUnavailable, "Too few nodes are up or reachable, so this may not have worked. Trying again does no harm. (" + err.Error() + ")"
}

// closeForm is the data of the button "Close".
type closeForm struct {
	Pattern string // an alert, or a host
	OfHost  bool
	Back    string
}

// Closing returns the button for the alerts of a card.
func (c hostCard) Closing() closeForm {
	alerts := slices.DeleteFunc(slices.Clone(c.Down), func(s board.Span) bool { return s.Alert == nil })
	if len(alerts) == 1 {
		return closeForm{Pattern: alerts[0].Check.String(), Back: c.Page.Here}
	}
	return closeForm{Pattern: c.Host, OfHost: true, Back: c.Page.Here}
}
