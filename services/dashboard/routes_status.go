package dashboard

import (
	"net/http"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/incident"
)

// statusRoutes adds the pages about what customers see.
func (d *Dashboard) statusRoutes(mux router) {
	status := view{"status", d.status}
	mux.HandleFunc("GET /status", d.page(status)) // for everybody
	mux.HandleFunc("GET /api/status", d.api(status))
	mux.HandleFunc("GET /status/{page}", func(w http.ResponseWriter, r *http.Request) { // Only a process without status pages gets here.
		d.fail(w, r, http.StatusNotFound, "This process serves only the operators' page. Open this address on a node that was started with dmonitor run.")
	})
	desk := incidentDesk{d, incident.NewDesk(d.bus, now).WithLog(d.log)}
	mux.view(incidentsPath, view{"incidents", func(r *http.Request) (any, error) { return desk.list(r) }})
	mux.HandleFunc("POST /do/incident", d.allowed(access.Operator, desk.write))
}

// statusTabs returns their entries in the navigation.
func statusTabs(view string) []tab {
	return []tab{{"Status pages", incidentsPath, view == "incidents"}}
}

// behindLogin serves a private status page to those who may see the operators' page.
func (d *Dashboard) behindLogin(page http.Handler) http.Handler {
	return d.guard(d.known(page.ServeHTTP))
}
