package dashboard

// editRoutes adds the pages that add and change checks.
func (d *Dashboard) editRoutes(mux router) {
	mux.view(addPath, view{"add", d.addForm})
	mux.HandleFunc("POST /do/add", d.writesFiles(d.addChecks))
}
