package dashboard

import (
	"net/http"
	"slices"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/desk/incident"
	"github.com/dmonitor/dmonitor/internal/rules/customer"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
)

const (
	incidentsPath = "/incidents"
	mostResolved  = 20 // incidents on the page
)

// incidentDesk is the page on which operators write to customers.
type incidentDesk struct {
	*Dashboard
	desk *incident.Desk
}

// incidentsData is the data of that page.
type incidentsData struct {
	Pages   []customer.Page  `json:"pages"`
	Public  bool             `json:"-"` // DMONITOR_HTTP_PUBLIC names checks
	Refused string           `json:"-"` // why Sent wasn't carried out
	Sent    customer.Request `json:"-"` // Its form shows it again, so that nobody loses a text.

	Audiences []subscriber.Audience `json:"subscribers,omitempty"` // of the pages that send mail
}

// Title returns the title of the browser's tab.
func (incidentsData) Title() string { return "status pages" }

// Still keeps the page as it is while somebody writes.
func (incidentsData) Still() {}

// Stages lists the stages that people can choose.
func (incidentsData) Stages() []customer.Stage { return customer.Stages }

// Class returns the colour of a state.
func (incidentsData) Class(s customer.State) string {
	return map[customer.State]string{customer.Operational: "ok", customer.InMaintenance: "plan", customer.Partial: "warn", customer.Major: "down"}[s]
}

// Shown returns the open incidents, and then the last resolved ones.
func (d incidentsData) Shown() []customer.Incident {
	shown := customer.Incidents(d.Pages, false)
	most := len(shown) + mostResolved
	for _, i := range customer.Incidents(d.Pages, true) {
		if !i.Open() && len(shown) < most {
			shown = append(shown, i)
		}
	}
	return shown
}

// TitleOf returns the title of an incident's page, if there are several. Each customer may have a "Problem with Websites".
func (d incidentsData) TitleOf(page string) string {
	if i := slices.IndexFunc(d.Pages, func(p customer.Page) bool { return p.Name == page }); i >= 0 && len(d.Pages) > 1 {
		return d.Pages[i].Title
	}
	return ""
}

// Audience returns who gets the updates of a page; nil if it sends no mail.
func (d incidentsData) Audience(page string) *subscriber.Audience {
	for _, a := range d.Audiences {
		if a.Page == page {
			return &a
		}
	}
	return nil
}

// Form returns what was sent with one of the forms; nothing for all others.
func (d incidentsData) Form(page, id, corrects string) customer.Request {
	if d.Sent.Page == page && d.Sent.Incident == id && d.Sent.Corrects == corrects {
		return d.Sent
	}
	return customer.Request{}
}

func (d incidentDesk) list(r *http.Request) (incidentsData, error) {
	pages, files, err := d.desk.PagesWithFiles(r.Context())
	return incidentsData{Pages: pages, Public: len(d.shown) > 0, Audiences: d.o.Lists.Audiences(r.Context(), files...)}, err
}

func (d incidentDesk) write(w http.ResponseWriter, r *http.Request, who access.Person) {
	if d.refused(w, r, who.May(access.Operator, access.Everything)) {
		return
	}
	sent := customer.Request{
		Page: r.PostFormValue("page"), Incident: r.PostFormValue("incident"), Corrects: r.PostFormValue("corrects"), Title: r.PostFormValue("title"),
		Stage: customer.Stage(r.PostFormValue("status")), Text: r.PostFormValue("text"), Components: r.PostForm["component"],
	}
	if sent.Page+sent.Incident == "" {
		d.fail(w, r, http.StatusBadRequest, "This form names no page and no incident.")
		return
	}
	if sent.Incident != "" || len(sent.Components) > 0 { // The form for a new incident always has an impact.
		sent.Impact = customer.State(r.PostFormValue("impact"))
	}
	i, err := d.desk.Write(detached(r), sent, who.Name)
	if err == nil {
		did := "Published"
		if sent.Stage == customer.Withdraw {
			did = "Withdrawn"
		}
		d.goBack(w, r, who.Name, did+" on the page "+i.Page+": "+i.Title)
		return
	}
	data, unread := d.list(r)
	if unread != nil {
		d.failWith(w, r, err)
		return
	}
	data.Sent, data.Refused = sent, err.Error()
	d.show(w, refusal.Status(err), d.frame(r, "incidents", data))
}
