package dashboard

import "net/http"

// peopleRoutes adds the addresses at which people log in and out.
func (d *Dashboard) peopleRoutes(mux router) {
	mux.HandleFunc("GET /login", d.page(view{"login", d.loginForm}))
	mux.HandleFunc("POST /login", d.login)
	mux.HandleFunc("POST /logout", d.logout)
}

// buttons returns a function that reports whether a request's reader gets a button: to "acknowledge", "silence", "try" or "edit" checks
// of a host (empty: of any host), to "notify" as a test, to write an "incident", or to read the "audit" trail.
func (d *Dashboard) buttons(r *http.Request) func(what, host string) bool {
	who := d.who(r)
	return func(string, string) bool { return who != "" }
}
