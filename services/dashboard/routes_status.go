package dashboard

// statusRoutes adds the pages about what customers see.
func (d *Dashboard) statusRoutes(mux router) {
	status := view{"status", d.status}
	mux.HandleFunc("GET /status", d.page(status)) // for everybody
	mux.HandleFunc("GET /api/status", d.api(status))
}

// statusTabs returns their entries in the navigation.
func statusTabs(view string) []tab { return []tab{{"Status pages", "/status", view == "status"}} }
