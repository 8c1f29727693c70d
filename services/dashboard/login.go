package dashboard

import (
	"crypto/rand"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/key"
	"github.com/dmonitor/dmonitor/pkg/proc"
)

const (
	cookieName   = "dmonitor-session"
	sessionLife  = 12 * time.Hour
	mostSessions = 200 // the oldest goes first
)

// sessions has the operators who have logged in, by the secret in their cookie. A restart ends all sessions.
type sessions struct {
	mu  sync.Mutex
	all map[string]session
}

type session struct {
	key.Credential
	until time.Time
	done  string // the result of the operator's last order, for the next page
}

// open begins a session, and returns the secret for its cookie.
func (s *sessions) open(c key.Credential, now time.Time) (secret string, until time.Time) {
	until = now.Add(sessionLife)
	if c.Expires.Before(until) {
		until = c.Expires
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.all == nil {
		s.all = map[string]session{}
	}
	first := ""
	for secret, one := range s.all {
		if !now.Before(one.until) {
			delete(s.all, secret)
		} else if first == "" || one.until.Before(s.all[first].until) {
			first = secret
		}
	}
	if len(s.all) >= mostSessions {
		delete(s.all, first)
	}
	secret = rand.Text()
	s.all[secret] = session{Credential: c, until: until}
	return secret, until
}

func (s *sessions) get(secret string, now time.Time) (key.Credential, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	one, ok := s.all[secret]
	return one.Credential, ok && now.Before(one.until)
}

// setDone stores a message for the next page of a session.
func (s *sessions) setDone(secret, done string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if one, ok := s.all[secret]; ok {
		one.done = done
		s.all[secret] = one
	}
}

// popDone returns and removes the message for the next page.
func (s *sessions) popDone(secret string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	one, ok := s.all[secret]
	if ok && one.done != "" {
		done := one.done
		one.done = ""
		s.all[secret] = one
		return done
	}
	return ""
}

func (s *sessions) end(secret string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.all, secret)
}

func (d *Dashboard) ring() *key.Ring {
	if d.o.Key == nil {
		return nil
	}
	return d.o.Key()
}

// who returns the operator who has logged in; empty: nobody. Removing a key and revoking a token have an effect at once.
func (d *Dashboard) who(r *http.Request) string {
	cookie, err := r.Cookie(cookieName)
	if err != nil {
		return ""
	}
	c, ok := d.sessions.get(cookie.Value, now())
	if !ok || !d.ring().Accepts(c.KeyID) || d.revoked(r, c) {
		return ""
	}
	return c.Name
}

// done returns the result of the operator's last order. A page that fetches itself again (page.js) doesn't get it, because another
// page may wait for it.
func (d *Dashboard) done(r *http.Request) string {
	cookie, err := r.Cookie(cookieName)
	if err != nil || r.Header.Get("Accept") == acceptAgain {
		return ""
	}
	return d.sessions.popDone(cookie.Value)
}

// acceptAgain is the Accept header with which page.js fetches an open page again.
const acceptAgain = "text/html"

// revoked reports whether the configuration revokes a credential. While the configuration isn't known, every credential counts as
// revoked. revoked doesn't wait for the logs, which take long to read without a majority.
func (d *Dashboard) revoked(r *http.Request, c key.Credential) bool {
	revoked := true
	d.watch.withBoard(r.Context(), func(b *board.Board) {
		if b.Known().Checks != nil {
			_, revoked = b.Known().Revoked(c.Kind, c.Name, c.Issued)
		}
	})
	return revoked
}

// isStranger reports whether a request is from somebody who may only see /status. A request through a proxy may be from anybody, even
// if Names is empty because the proxy uses a plain address, as many do by default. An invalid entry in Names counts, too.
func (d *Dashboard) isStranger(r *http.Request) bool {
	return (len(d.o.Names) > 0 || r.Header.Get("X-Forwarded-For") != "" || d.o.LoginFromAfar && !proc.IsLocal(r)) && d.who(r) == ""
}

// known calls next only for people who needn't log in first.
func (d *Dashboard) known(next http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch {
		case !d.isStranger(r):
			next(w, r)
		case strings.HasPrefix(r.URL.Path, "/api/") || r.URL.Path == livePath:
			writeJSON(w, http.StatusUnauthorized, refusal("Log in first: see /login."))
		default:
			redirect(w, r, "/login?to="+url.QueryEscape(r.URL.RequestURI()))
		}
	}
}

// operator calls next only for operators who have logged in, with their name.
func (d *Dashboard) operator(next func(w http.ResponseWriter, r *http.Request, name string)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if name := d.who(r); name != "" {
			next(w, r, name)
			return
		}
		d.fail(w, r, http.StatusForbidden, "Log in first: only operators may do that.")
	}
}

// loginData is the data of the login form.
type loginData struct {
	To      string `json:"-"`
	Problem string `json:"-"`
}

// Title returns the title of the browser's tab.
func (loginData) Title() string { return "log in" }

func (d *Dashboard) loginForm(r *http.Request) (any, error) {
	return loginData{To: local(r.URL.Query().Get("to"))}, nil
}

func (d *Dashboard) login(w http.ResponseWriter, r *http.Request) {
	form := loginData{To: local(r.PostFormValue("to"))}
	refuse := func(why string) {
		form.Problem = why
		d.show(w, http.StatusForbidden, d.frame(r, "login", form))
	}
	ring := d.ring()
	if ring == nil {
		refuse("Nobody can log in, because this cluster has no key.")
		return
	}
	c, err := ring.CheckToken(r.PostFormValue("token"), now())
	if err != nil {
		d.log.Warn().Err(err).Msgf("somebody at %s could not log in on the page", r.RemoteAddr)
		refuse("This token is refused: " + err.Error())
		return
	}
	if d.revoked(r, c) {
		d.log.Warn().Msgf("somebody at %s tried a token of %s that is revoked, or can't be checked now", r.RemoteAddr, c.Name)
		refuse("This token is revoked, or the list of revoked tokens can't be read right now.")
		return
	}
	secret, until := d.sessions.open(c, now())
	http.SetCookie(w, &http.Cookie{ // Without a path, it applies to the form's folder: this page, also below a path of a web server in front.
		Name: cookieName, Value: secret, Expires: until, HttpOnly: true,
		SameSite: http.SameSiteLaxMode, // so that links in mails and chats don't lead to the form; ownForms checks orders anyway
		Secure:   isSecure(r),
	})
	d.log.Info().Msgf("%s has logged in on the page", c.Name)
	redirect(w, r, form.To)
}

func (d *Dashboard) logout(w http.ResponseWriter, r *http.Request) {
	if cookie, err := r.Cookie(cookieName); err == nil {
		d.sessions.end(cookie.Value)
	}
	http.SetCookie(w, &http.Cookie{Name: cookieName, MaxAge: -1, HttpOnly: true, SameSite: http.SameSiteStrictMode, Secure: isSecure(r)})
	redirect(w, r, "/")
}

// isSecure reports whether the browser uses https, perhaps to a proxy in front. Somebody who forges that header only gets a cookie that
// the browser doesn't send back.
func isSecure(r *http.Request) bool {
	return r.TLS != nil || r.Header.Get("X-Forwarded-Proto") == "https"
}
