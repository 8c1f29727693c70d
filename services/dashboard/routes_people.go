package dashboard

import (
	"net/http"

	"github.com/dmonitor/dmonitor/internal/access"
)

// peopleRoutes adds the addresses at which people log in and out.
func (d *Dashboard) peopleRoutes(mux router) {
	mux.HandleFunc("GET /login", d.loginForm)
	mux.HandleFunc("POST /login", d.login)
	mux.HandleFunc("POST /logout", d.logout)
	mux.HandleFunc("GET "+signOnPath, d.signOn)
}

// buttons returns a function that reports whether a request's reader gets a button: to "acknowledge", "silence", "try", "edit" or "add"
// checks of a host (empty: of any host), to "notify" as a test, to write an "incident", or to read the "audit" trail.
func (d *Dashboard) buttons(r *http.Request) func(what, host string) bool {
	who := d.person(r)
	return func(what, host string) bool {
		var hosts []string
		if host != "" {
			hosts = []string{host}
		}
		switch what {
		case "acknowledge", "silence", "try":
			return who.Can(access.Operator, hosts...)
		case "edit":
			return who.Can(access.Editor, hosts...)
		case "add":
			return who.Can(access.Editor, hosts...) || who.Classic && who.Can(access.Operator, hosts...)
		case "notify", "incident":
			return who.Can(access.Operator, access.Everything)
		case "audit":
			return who.Can(access.Viewer)
		default:
			return false
		}
	}
}
