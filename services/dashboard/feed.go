package dashboard

import (
	"net/http"
	"path"
	"strconv"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/turns"
)

// The address of a calendar feed is feedPath, the person, a slash, her secret and feedEnd.
const (
	feedPath = "/calendar/"
	feedEnd  = ".ics"
)

// isFeed reports whether a request is for such an address.
func isFeed(r *http.Request) bool { return strings.HasPrefix(path.Clean("/"+r.URL.Path), feedPath) }

// feed answers a calendar app. Refusals are plain text, so they don't repeat the address, and show nothing of the cluster.
func (d *Dashboard) feed(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("person")
	known, err := d.access.OpenFeed(r.Context(), name, strings.TrimSuffix(r.PathValue("secret"), feedEnd))
	if err != nil {
		http.Error(w, err.Error(), access.Status(w.Header(), err))
		return
	}
	w.Header().Set("Content-Type", "text/calendar; charset=utf-8")
	_, _ = w.Write(turns.Calendar(name, known.Rotas, d.configuredPage(), d.now())) //nolint:gosec // It is no HTML, and fails only if the app has gone away.
}

// configuredPage returns the address at which people open the page; empty if nobody has set one.
func (d *Dashboard) configuredPage() string {
	if d.o.Page == nil {
		return ""
	}
	return strings.TrimSuffix(d.o.Page(), "/")
}

// setFeed gives a person a new address for her calendar, or none.
func (d *Dashboard) setFeed(w http.ResponseWriter, r *http.Request, who access.Person) {
	seen, err := strconv.ParseUint(r.PostFormValue("seen"), 10, 64)
	file, own := who.File()
	on := r.PostFormValue("off") == ""
	switch {
	case err != nil:
		d.fail(w, r, http.StatusBadRequest, "This form is not complete. Open your page again.")
	case !own || on && len(file.Steps) == 0:
		d.fail(w, r, http.StatusForbidden, "Only somebody with steps in her own file in people.d has turns, and a calendar of them.")
	case d.refused(w, r, d.access.SetFeed(detached(r), who, seen, on)):
	case !on:
		d.goBack(w, r, who.Name, "Your calendar feed is turned off. Its address no longer works.")
	default:
		d.goBack(w, r, who.Name, "Your calendar has a new address. No earlier one works.")
	}
}
