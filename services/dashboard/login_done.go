package dashboard

import (
	"maps"
	"net/http"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
)

const (
	cookieName = access.SessionCookie
	doneFor    = time.Minute // how long the result of an order waits for the next page
)

// sessions has the result of the last order of each session, by its cookie. The rest of a session is in the cookie.
type sessions struct {
	mu  sync.Mutex
	all map[string]orderResult
}

type orderResult struct {
	text string
	at   time.Time
}

// setDone stores a message for the next page of a session.
func (s *sessions) setDone(cookie, text string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.all == nil {
		s.all = map[string]orderResult{}
	}
	maps.DeleteFunc(s.all, func(_ string, old orderResult) bool { return time.Since(old.at) > doneFor })
	s.all[cookie] = orderResult{text, time.Now()}
}

// done returns and forgets the result of the person's last order. A page that fetches itself again (page.js) doesn't get it, because
// another page may wait for it.
func (d *Dashboard) done(r *http.Request) string {
	cookie, err := r.Cookie(cookieName)
	if err != nil || r.Header.Get("Accept") == acceptAgain {
		return ""
	}
	d.sessions.mu.Lock()
	defer d.sessions.mu.Unlock()
	last := d.sessions.all[cookie.Value]
	delete(d.sessions.all, cookie.Value)
	if time.Since(last.at) > doneFor {
		return ""
	}
	return last.text
}

// acceptAgain is the Accept header with which page.js fetches an open page again.
const acceptAgain = "text/html"
