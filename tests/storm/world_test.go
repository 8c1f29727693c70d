//go:build storm

package storm

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// team gets the mails about the storm, and about dmonitor itself.
var team = []string{"ann@example.com", "bob@example.com", "ops@example.com"}

const otherTeam = "other@example.com"

// How the subjects begin.
const (
	down = "DOWN"
	up   = "UP"
)

// site is one web server that plays all hosts of the storm. While it is stopped, connections are refused.
type site struct {
	t        *testing.T
	addr     string
	server   *http.Server
	requests atomic.Int64
}

// startSite needs a port that the kernel doesn't give to clients, or one of them might have it when the site starts again.
func startSite(t *testing.T, addr string) *site {
	s := &site{t: t, addr: addr}
	s.start()
	t.Cleanup(s.stop)
	return s
}

func (s *site) start() {
	l, err := net.Listen("tcp", s.addr)
	if err != nil {
		s.t.Fatal(err)
	}
	server := &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { s.requests.Add(1) }), ReadHeaderTimeout: rig.Patience}
	go func() { _ = server.Serve(l) }() // It ends with stop.
	s.server = server
}

func (s *site) stop() { s.server.Close() }

// otherSite is the host of the other team.
type otherSite struct {
	url       string
	broken    atomic.Bool
	firstFail atomic.Pointer[time.Time]
}

func startOtherSite(t *testing.T) *otherSite {
	s := &otherSite{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if s.broken.Load() {
			s.firstFail.CompareAndSwap(nil, new(time.Now()))
			w.WriteHeader(http.StatusServiceUnavailable)
		}
	}))
	t.Cleanup(server.Close)
	s.url = server.URL
	return s
}

// news is what one recipient has heard of one state.
type news struct{ to, state string }

// inboxes is what people have heard.
type inboxes struct {
	post  *rig.Post
	mails int                           // that have been read
	heard map[news]map[string]time.Time // when first, by check
	vast  bool                          // a mail has said that too many outages are open to say more about them

	// What is true by now.
	recovered bool // the site is up again
	nodesDied bool // so mails may be about dmonitor, or sent without a majority
}

func newInboxes(post *rig.Post) *inboxes {
	return &inboxes{post: post, heard: map[news]map[string]time.Time{}}
}

// read reads the new mails. It returns an error for the first one that is untrue.
func (in *inboxes) read() error {
	for _, l := range in.post.Letters()[in.mails:] {
		in.mails++
		if why := in.untrue(l); why != "" {
			return fmt.Errorf("%v got a mail %s: %s\n%.1500s", l.To, why, l.Subject, l.Text)
		}
		in.note(l)
	}
	return nil
}

func stateOf(l rig.Letter) string {
	state, _, _ := strings.Cut(l.Subject, " ")
	return state
}

func (in *inboxes) untrue(l rig.Letter) (why string) {
	isAboutDmonitor := l.Header.Get("X-Dmonitor-Trouble") != ""
	isNews := stateOf(l) == down || stateOf(l) == up && in.recovered
	switch {
	case isAboutDmonitor && !in.nodesDied:
		return "about dmonitor itself"
	case !isAboutDmonitor && !isNews:
		return "about something that hasn't happened"
	case !in.nodesDied && strings.Contains(strings.ToLower(l.Subject+l.Text), "majority"):
		return "that speaks of the majority"
	}
	return ""
}

func (in *inboxes) note(l rig.Letter) {
	in.vast = in.vast || strings.Contains(l.Text, "Over 1000 outages are open.")
	for _, to := range l.To {
		key := news{to, stateOf(l)}
		if in.heard[key] == nil {
			in.heard[key] = map[string]time.Time{}
		}
		for _, check := range l.Header["X-Dmonitor-Check"] {
			if _, again := in.heard[key][check]; !again {
				in.heard[key][check] = l.Taken
			}
		}
	}
}

// least returns of how many checks each member of the team has heard a state, at least.
func (in *inboxes) least(state string) int {
	var counts []int
	for _, to := range team {
		counts = append(counts, len(in.heard[news{to, state}]))
	}
	return slices.Min(counts)
}

// otherTeamHeard returns when the other team has heard a state, or the zero time.
func (in *inboxes) otherTeamHeard(state string) time.Time {
	return in.heard[news{otherTeam, state}]["other.example.com/http"]
}
