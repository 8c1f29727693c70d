package dashboard

import (
	"errors"
	"net/http"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func (d *Dashboard) ring() *key.Ring {
	if d.o.Key == nil {
		return nil
	}
	return d.o.Key()
}

// person returns who sent a request; the zero person for anybody else.
func (d *Dashboard) person(r *http.Request) access.Person {
	p, _ := d.access.Person(r) // Whoever is refused is a stranger.
	return p
}

// who returns the name of that person.
func (d *Dashboard) who(r *http.Request) string { return d.person(r).Name }

// mayRead reports whether the sender of a request may see the web page. With a key she must have logged in, wherever she is: a proxy on this
// machine can't be told from a browser.
func (d *Dashboard) mayRead(r *http.Request, who access.Person) bool {
	if d.ring() != nil {
		return who.Can(access.Viewer)
	}
	hasProxy := len(d.o.Names) > 0 // An invalid name counts, too.
	isNear := proc.IsLocal(r) || !d.o.LocalOnly
	return !hasProxy && isNear && isDirect(r.Host)
}

// forReaders calls next only for those who may see the web page.
func (d *Dashboard) forReaders(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch who := d.person(r); {
		case d.mayRead(r, who):
			next(w, r)
		case who.IsCustomer():
			d.serveCustomer(w, r, who)
		default:
			toLogin(w, r)
		}
	}
}

// allowed calls next only for people who have a role, and don't change too much. next must check their hosts: see refused.
func (d *Dashboard) allowed(role access.Role, next personal) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		who, err := d.access.Person(r)
		if errors.Is(err, access.ErrNobody) && role == access.Viewer {
			d.fail(w, r, http.StatusForbidden, "Log in first.")
			return
		} else if errors.Is(err, access.ErrNobody) {
			d.fail(w, r, http.StatusForbidden, "Log in first: only "+string(role)+"s may do that.")
			return
		}
		if !d.refused(w, r, err) && !d.refused(w, r, who.May(role)) && !d.refused(w, r, d.access.Write(who)) {
			next(w, r, who)
		}
	}
}

// writesFiles guards the form that writes to hosts.d. Its checks have none of the limits of an editor's, so it is only for
// operators' tokens.
func (d *Dashboard) writesFiles(next func(w http.ResponseWriter, r *http.Request, name string)) personal {
	return func(w http.ResponseWriter, r *http.Request, who access.Person) {
		if !who.Classic {
			d.fail(w, r, http.StatusForbidden, "Only an operator's token may write to hosts.d. An editor adds checks on the page /add.")
		} else if !d.refused(w, r, who.May(access.Operator, strings.TrimSpace(r.PostFormValue("host")))) {
			next(w, r, who.Name)
		}
	}
}

// refused answers with a refusal of package access and returns true, unless err is nil.
func (d *Dashboard) refused(w http.ResponseWriter, r *http.Request, err error) bool {
	if err != nil {
		d.fail(w, r, pageStatus(w, err), err.Error())
	}
	return err != nil
}

// buttons returns a function that reports whether a request's reader gets a button: to "acknowledge", "silence", "try", "alert", "edit" or "add"
// checks of a host (empty: of any host), to "notify" as a test, to write an "incident", to edit "files", to make a status "page",
// or to read the "audit" trail.
func (d *Dashboard) buttons(r *http.Request) func(what, host string) bool {
	who := d.person(r)
	return func(what, host string) bool {
		var hosts []string
		if host != "" {
			hosts = []string{host}
		}
		if what == "silence" && events.HasLabels(host) {
			return who.MaySilence(host, "") == nil
		}
		switch what {
		case "acknowledge", "silence", "try", "alert":
			return who.Can(access.Operator, hosts...)
		case "edit":
			return who.Can(access.Editor, hosts...)
		case "add":
			return who.Can(access.Editor, hosts...) || who.Classic && who.Can(access.Operator, hosts...)
		case "notify", "incident":
			return who.Can(access.Operator, access.Everything)
		case "files":
			return d.mayUseFiles(who) == nil
		case "page":
			return who.Can(access.Admin, access.Everything)
		case "audit":
			return who.Can(access.Viewer)
		default:
			return false
		}
	}
}
