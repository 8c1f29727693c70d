package dashboard

import (
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
)

// The stream of events that makes open pages fetch themselves again.
const (
	livePath  = "/live"
	liveEvery = 5 * time.Second        // between two events at most: a page that receives none knows that it isn't live
	liveRest  = 400 * time.Millisecond // between two events at least, however much happens
	liveWait  = 10 * time.Second       // for a reader that doesn't read
)

// glance is the content of an event. The page fetches everything else itself.
type glance struct {
	State   board.State `json:"state"`
	Summary string      `json:"summary"`
	News    bool        `json:"news"`             // an important change, to be shown at once
	Changed time.Time   `json:"changed,omitzero"` // the last such change: a page that was asked for before it has missed it
	Time    time.Time   `json:"time"`
	Opened  string      `json:"opened,omitempty"` // names the outages that are new since the last event, for a screen reader
}

// live sends an event at once when something changes, and otherwise every liveEvery.
func (d *Dashboard) live(w http.ResponseWriter, r *http.Request) {
	select {
	case d.streams <- struct{}{}:
		defer func() { <-d.streams }()
	default:
		http.Error(w, "too many pages are open", http.StatusServiceUnavailable)
		return
	}
	out := http.NewResponseController(w)
	_ = out.SetReadDeadline(time.Time{}) // the server's deadline is for requests that end
	w.Header().Set("Content-Type", "text/event-stream")
	w.Header().Set("X-Accel-Buffering", "no") // otherwise nginx would buffer the events
	news := false
	var arrivals board.Arrivals
	for d.mayRead(r, d.person(r)) { // after a session has ended, the page must not seem live
		last, changed := d.watch.changed()
		g := glance{News: news, Changed: last, Time: d.now()}
		d.watch.withBoard(r.Context(), func(b *board.Board) {
			g.State, g.Summary = b.Summary(g.Time)
			if !b.Unread() { // After a restart, old outages would seem new.
				g.Opened = arrivals.Look(b)
			}
		})
		data, err := json.Marshal(g)
		if err == nil {
			_ = out.SetWriteDeadline(time.Now().Add(liveWait)) // if that isn't supported here, the server's deadline applies
			_, err = fmt.Fprintf(w, "retry: 2000\nevent: glance\ndata: %s\n\n", data)
		}
		if err == nil {
			err = out.Flush()
		}
		if err != nil || !d.pause(r, liveRest) {
			return
		}
		select {
		case <-changed:
			news = true
		case <-time.After(liveEvery):
			news = false
		case <-r.Context().Done():
			return
		case <-d.over:
			return
		}
	}
}

// pause waits, and reports whether to continue.
func (d *Dashboard) pause(r *http.Request, t time.Duration) bool {
	select {
	case <-time.After(t):
		return true
	case <-r.Context().Done():
	case <-d.over:
	}
	return false
}
