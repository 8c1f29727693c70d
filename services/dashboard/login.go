package dashboard

import (
	"net/http"
	"net/url"
	"strings"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
)

// signOnPath begins a single sign-on, and is where the identity provider sends the browser back. Like /login it is in the first page's
// folder, because a cookie applies to the folder in which it was set.
const signOnPath = "/sso"

// loginData is the data of the login form.
type loginData struct {
	To       string
	Problem  string
	Provider string // for single sign-on; empty: there is none
	Link     string // the secret of a link that can be used
	Owner    access.Person
	Barred   bool   // nobody can log in over this connection, so the form asks for no secret
	InLog    bool   // the node prints a link for the first login
	Command  string // see Options.LinkCommand
}

// Title returns the title of the browser's tab.
func (loginData) Title() string { return "log in" }

// loginForm shows the ways to log in. For a link it shows a button: programs that look at links in mails and chats don't press it.
func (d *Dashboard) loginForm(w http.ResponseWriter, r *http.Request) {
	form := loginData{To: local(r.URL.Query().Get("to")), Link: r.URL.Query().Get("link"), Command: d.o.LinkCommand}
	err := d.access.Admits(r)
	if err != nil {
		d.refuseLogin(w, r, form.To, err)
		return
	}
	form.InLog = d.o.ForLAN && !d.access.HadLogin()
	if form.Link == "" {
		form.Provider = d.access.Provider(r)
	} else if form.Owner, err = d.access.LinkOwner(r, form.Link); err != nil {
		d.refuseLogin(w, r, form.To, err)
		return
	}
	d.show(w, http.StatusOK, d.frame(r, "login", form))
}

func (d *Dashboard) login(w http.ResponseWriter, r *http.Request) {
	to := local(r.PostFormValue("to"))
	var err error
	if link := r.PostFormValue("link"); link != "" {
		err = d.access.LogInByLink(w, r, link)
	} else {
		err = d.access.LogIn(w, r, r.PostFormValue("token"))
	}
	if err != nil {
		d.refuseLogin(w, r, to, err)
		return
	}
	redirect(w, r, to)
}

func (d *Dashboard) refuseLogin(w http.ResponseWriter, r *http.Request, to string, err error) {
	form := loginData{To: local(to), Problem: err.Error(), Provider: d.access.Provider(r), Barred: d.access.Admits(r) != nil, Command: d.o.LinkCommand}
	d.show(w, pageStatus(w, err), d.frame(r, "login", form))
}

// pageStatus returns the status of a page with a refusal. 401 would ask the browser for a login of its own.
func pageStatus(w http.ResponseWriter, err error) int {
	if refusal.Is(err, refusal.Unidentified) {
		return http.StatusForbidden
	}
	return access.Status(w.Header(), err)
}

func (d *Dashboard) logout(w http.ResponseWriter, r *http.Request) {
	d.access.LogOut(w, r)
	redirect(w, r, "/")
}

// signOn sends the browser to the identity provider, or receives it from there.
func (d *Dashboard) signOn(w http.ResponseWriter, r *http.Request) {
	if q := r.URL.Query(); q.Has("state") || q.Has("code") || q.Has("error") {
		to, err := d.access.EndSignOn(w, r)
		if err != nil {
			d.refuseLogin(w, r, to, err)
			return
		}
		redirect(w, r, local(to))
		return
	}
	to := local(r.URL.Query().Get("to"))
	provider, err := d.access.BeginSignOn(w, r, d.access.Page(r, root(r))+signOnPath, to)
	if err != nil {
		d.refuseLogin(w, r, to, err)
		return
	}
	w.Header().Set("Location", provider)
	w.WriteHeader(http.StatusSeeOther)
}

// wantsJSON reports whether a request is from a program.
func wantsJSON(r *http.Request) bool {
	return strings.HasPrefix(r.URL.Path, "/api/") || r.URL.Path == livePath
}

// toLogin sends a stranger to the login form, and then back.
func toLogin(w http.ResponseWriter, r *http.Request) {
	if wantsJSON(r) {
		writeJSON(w, access.Status(w.Header(), access.ErrNobody), errorBody("Log in first: see /login. A program sends a token as Authorization: Bearer TOKEN."))
		return
	}
	redirect(w, r, "/login?to="+url.QueryEscape(r.URL.RequestURI()))
}
