package proc

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Where services run as separate programs, a missing one makes the others unready until some process has it.
func TestMissingServiceIsAProblem(t *testing.T) {
	t.Parallel()
	clients, pages := testkit.FreeAddr(t), testkit.FreeAddr(t)
	data := "DMONITOR_DATA=" + t.TempDir() // The mailer finds the arbiter's own key there.
	runService(t, "arbiter", data, "DMONITOR_CLIENT_LISTEN="+clients, "DMONITOR_HTTP_LISTEN="+pages)
	at := "http://" + pages
	readyIs(t, at, http.StatusServiceUnavailable, "no mailer runs")
	if _, text := page(at + "/readyz"); strings.Contains(text, "no arbiter") {
		t.Errorf("the process misses itself: %s", text)
	}
	runService(t, "mailer", data, "DMONITOR_BUS_URL=nats://"+clients, "DMONITOR_HTTP_LISTEN=off")
	readyIs(t, at, http.StatusOK, "ok")
}

// A process of 1.0 doesn't say what it lacks, and no answer at all proves nothing.
func TestRunsNowhere(t *testing.T) {
	t.Parallel()
	without := events.Health{Lacks: []string{"mailer"}}
	if runsNowhere("mailer", nil) || runsNowhere("mailer", []events.Health{without, {}}) {
		t.Error("a mailer is missed without proof")
	}
}

// runService runs a process with one idle part until the test ends.
func runService(t *testing.T, name string, settings ...string) {
	t.Helper()
	e, err := Load(slices.Concat(settings, []string{"DMONITOR_CONFIG=" + t.TempDir()}), name)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	build := func(p *Process) (Part, error) {
		p.patience = 200 * time.Millisecond
		return Part{Name: name, Run: idle}, nil
	}
	go func() { ended <- Serve(ctx, e, zerolog.Nop(), []Builder{build}) }()
	t.Cleanup(func() {
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
	})
}
