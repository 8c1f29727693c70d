package access

import (
	"net/http"
	"slices"
	"strings"
	"time"
)

const (
	attemptCookie = "dmonitor-sso"
	attemptLife   = 15 * time.Minute
	mostAttempts  = 5000 // bytes of cookies, which is some ten attempts; proxies refuse a header of 8 KiB
	mostTarget    = 1000 // bytes of attempt.To
)

// attempt is a single sign-on that has begun. The browser keeps it, encrypted, so any node can finish it.
type attempt struct {
	State    string    `json:"s"`
	Nonce    string    `json:"n"`
	Verifier string    `json:"v"`
	Issuer   string    `json:"p"`
	Return   string    `json:"r"` // where the provider sends the browser
	To       string    `json:"t"` // the page that the person wanted
	Expires  time.Time `json:"e"`
}

// attemptCookies returns the cookies with attempts. Browsers send the oldest first.
func attemptCookies(r *http.Request) []*http.Cookie {
	return slices.DeleteFunc(r.Cookies(), func(c *http.Cookie) bool { return !strings.HasPrefix(c.Name, attemptCookie) })
}

// keepAttempt gives an attempt a cookie of its own, because each tab of a browser may begin one.
func (g *Guard) keepAttempt(w http.ResponseWriter, r *http.Request, a attempt) error {
	if len(a.To) > mostTarget {
		a.To = ""
	}
	text, err := seal(g.o.Key(), forSignOn, a)
	if err != nil {
		return err
	}
	size := len(text)
	for _, c := range slices.Backward(attemptCookies(r)) {
		size += len(c.Value)
		if size > mostAttempts {
			setCookie(w, r, c.Name, "", time.Time{})
		}
	}
	setCookie(w, r, attemptCookie+"-"+a.State[:8], text, a.Expires)
	return nil
}

// takeAttempt returns the attempt with which a browser returns from the provider, and removes its cookies.
func (g *Guard) takeAttempt(w http.ResponseWriter, r *http.Request) (found attempt, ok bool) {
	for _, c := range attemptCookies(r) {
		if a, err := open[attempt](g.o.Key(), forSignOn, c.Value); err == nil && a.State == r.URL.Query().Get("state") {
			setCookie(w, r, c.Name, "", time.Time{})
			found, ok = a, g.o.Now().Before(a.Expires)
		}
	}
	return found, ok
}
