package cause_test

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func wantLines(t *testing.T, s story, want ...string) {
	t.Helper()
	if w := s.locate().Where; w == nil || !slices.Equal(w.Evidence, want) {
		t.Errorf("%s: got %+v, want %q", s.name, w, want)
	}
}

func TestAnAnswerFromTheBackgroundIsInThePast(t *testing.T) {
	wantLines(t, story{votes: both(answer, events.FaultWrong, attempt(second, "", ""))},
		"fra and nyc get an unexpected answer from 192.0.2.7 on port 443.",
		"fra and nyc got the expected answer from 192.0.2.8 when it was last tried.")
}

func TestAStatusThatSoundsHealthy(t *testing.T) {
	gets := func(code uint16, c ...change) votes {
		return both(answer, events.FaultWrong, append(c, status(code))...)
	}
	tell(t, []story{
		{name: "a page in place of a WebSocket", votes: gets(200), want: "application: All nodes get an answer with status 200, but not the expected one."},
		{name: "the first error", votes: gets(400), want: "application: All nodes get an answer with status 400."},
		{
			name: "a redirect for one node", votes: votes{gets(302)[0], gets(502)[1]},
			want: "application: All nodes get an answer with status 302 or 502, but not the expected one.",
		},
		{
			name: "at one address", votes: gets(200, attempt(second, "", "")),
			want: "address: 192.0.2.7 fails; 192.0.2.8" + lastTried + " 192.0.2.7 returns status 200, but not the expected answer.",
		},
	})
}

// A filter on the host that says "administratively prohibited" makes the connection fail as unreachable. It limits how often it says so.
func TestARefusalIsNoSilence(t *testing.T) {
	s := story{
		votes:   votes{run("fra", 0, connect, unreachable), silent("nyc", 10)},
		results: results{sibling("api", run("fra", 6, connect, unreachable)), sibling("ping", ok("fra", 7, icmp))},
		traces:  traced(events.TraceRefused, gateway).when(5).by("fra"),
		want:    closed,
	}
	tell(t, []story{s})
	wantLines(t, s,
		`fra is refused at 192.0.2.7 on port 443, with the error "unreachable".`,
		"nyc times out at 192.0.2.7 on port 443.",
		"fra traces the path to its end, where the connection is refused.",
		"fra gets an answer from 192.0.2.7 to ping.")
}

func TestInZone(t *testing.T) {
	got := cause.InZone("since 2026-03-01 23:30 UTC, until 2026-03-01 23:45:05 UTC", time.FixedZone("JST", 9*60*60))
	if want := "since 2026-03-02 08:30 JST, until 2026-03-02 08:45:05 JST"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
