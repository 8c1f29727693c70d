package dashboard

// checkRoutes adds the page of a check.
func (d *Dashboard) checkRoutes(mux router) {
	mux.view("/check/{host}/{test}", view{"check", d.check})
}
