package dashboard

import (
	"net/http"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// customerData is the data of a customer's first page.
type customerData struct{ Pages []events.StatusPage }

// Title returns the title of the browser's tab.
func (customerData) Title() string { return "Your status pages" }

// Still keeps the page from following the cluster.
func (customerData) Still() {}

// serveCustomer answers a customer who asks for a part of the web page. Each part lists her status pages instead.
func (d *Dashboard) serveCustomer(w http.ResponseWriter, r *http.Request, who access.Person) {
	refusal := who.May(access.Viewer)
	switch {
	case r.URL.Path == "/":
		d.show(w, http.StatusOK, d.frame(r, "customer", customerData{who.Pages()}))
	case wantsJSON(r):
		writeJSON(w, http.StatusForbidden, errorBody(refusal.Error()))
	default: // The links in her notifications lead here.
		d.show(w, http.StatusForbidden, d.frame(r, "customer", customerData{who.Pages()}))
	}
}

// behindLogin serves a private status page to those who may see the web page, and to its customers. The pattern of the request has {page}.
func (d *Dashboard) behindLogin(page http.Handler) http.Handler {
	forTeam := d.forReaders(page.ServeHTTP)
	return d.guard(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch who := d.person(r); {
		case !who.IsCustomer():
			forTeam(w, r)
		case who.HasPage(r.PathValue("page")):
			page.ServeHTTP(w, r)
		default:
			http.NotFound(w, r)
		}
	}))
}
