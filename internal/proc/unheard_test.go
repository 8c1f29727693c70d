package proc

import (
	"context"
	"net/http"
	"testing"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An unheard outage leaves a process ready, and /readyz lists it. It stops the heartbeat, also that of a process that only hears of it.
func TestUnheardStopsTheHeartbeat(t *testing.T) {
	testrun.Long(t, "starts a bus")
	t.Parallel()
	pages, clients := testkit.FreeAddr(t), testkit.FreeAddr(t)
	data := t.TempDir() // The client finds the member's own key there.
	start := func(settings ...string) *Process {
		e, err := Load(append(settings, "DMONITOR_DATA="+data, "DMONITOR_CONFIG="+t.TempDir()), "vm")
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(context.Background())
		p, err := Start(ctx, e, zerolog.Nop())
		if err != nil {
			t.Fatal(err)
		}
		ended := make(chan error, 1)
		go func() {
			ended <- p.Run(ctx, func(*Process) (Part, error) { return Part{Name: "scribe", Run: idle}, nil })
		}()
		t.Cleanup(func() { cancel(); <-ended })
		return p
	}
	finder := start("DMONITOR_HTTP_LISTEN="+pages, "DMONITOR_CLIENT_LISTEN="+clients)
	other := start("DMONITOR_HTTP_LISTEN="+testkit.FreeAddr(t), "DMONITOR_BUS_URL=nats://"+clients)
	beats := func(want bool) {
		t.Helper()
		for _, p := range []*Process{finder, other} {
			testkit.Eventually(t, "the heartbeat follows", func() bool {
				err := p.trustworthy(t.Context())
				return want && err == nil || !want && err != nil && err.Error() == "nobody has heard that www/http is down"
			})
		}
	}
	beats(true)
	finder.Problems.Report("unheard", events.Problem{Kind: events.ProblemUnheard, Urgent: true, Text: "nobody has heard that www/http is down"})
	beats(false)
	readyIs(t, "http://"+pages, http.StatusOK, "ok\nproblem: nobody has heard that www/http is down\n")
	if err := finder.urgent(); err != nil { // The answer above may be some seconds old.
		t.Errorf("it isn't ready: %v", err)
	}
	finder.Problems.Resolve("unheard")
	beats(true)

	// A chat that fails is the other way round, but hides neither an unheard outage nor another channel.
	finder.Problems.Report("chat", problem.New(problem.ChatFails, events.Problem{Urgent: true, Text: "archived"}))
	readyIs(t, "http://"+pages, http.StatusServiceUnavailable, "not ready: archived\n")
	beats(true)
	finder.Problems.Report("unheard", events.Problem{Kind: events.ProblemUnheard, Urgent: true, Text: "nobody has heard that www/http is down"})
	beats(false)
	finder.Problems.Resolve("unheard")
	finder.Problems.Report("call", problem.New(problem.ChannelFails, events.Problem{Urgent: true, Text: "refused"}))
	testkit.Eventually(t, "the heartbeat stops", func() bool { return finder.trustworthy(t.Context()) != nil })
}
