package proc

import (
	"context"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestProblems: what a part reports appears on the bus, in the metrics and, if it is urgent, in /readyz, until it is resolved.
func TestProblems(t *testing.T) {
	testrun.Long(t, "starts a bus")
	t.Parallel()
	addr := testkit.FreeAddr(t)
	e, err := Load([]string{
		"DMONITOR_HTTP_LISTEN=" + addr, "DMONITOR_CLIENT_LISTEN=127.0.0.1:0", "DMONITOR_DATA=" + t.TempDir(), "DMONITOR_CONFIG=" + t.TempDir(),
		"DMONITOR_NODE=tokyo",
	}, "vm")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	p, err := Start(ctx, e, zerolog.Nop())
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() {
		ended <- p.Run(ctx, func(*Process) (Part, error) { return Part{Name: "scribe", Run: idle}, nil })
	}()
	defer func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("run: %v", err)
		}
	}()
	at := "http://" + addr
	readyIs(t, at, http.StatusOK, "ok")

	p.Problems.Report("nodes", events.Problem{Kind: "config", Text: "one line can't be read"})
	p.Problems.Report("smtp", events.Problem{Kind: "mail", Text: "the mail server refuses\nour login", Remedy: "set the password", Urgent: true})
	readyIs(t, at, http.StatusServiceUnavailable, "the mail server refuses our login")
	if _, text := page(at + "/metrics"); !strings.Contains(text, `dmonitor_problems{kind="mail",urgent="true"} 1`) ||
		!strings.Contains(text, `dmonitor_problems{kind="config",urgent="false"} 1`) {
		t.Errorf("the metrics don't count both problems:\n%s", text)
	}
	var all []events.Health
	testkit.Eventually(t, "an answer on the bus", func() bool {
		all, err = p.Bus.AskHealth(ctx)
		return err != nil || len(all) > 0
	})
	if err != nil || len(all) != 1 || all[0].Node != "tokyo" || len(all[0].Problems) != 2 || all[0].Problems[0].Kind != "mail" {
		t.Fatalf("the bus says %+v, %v; want tokyo with the urgent problem first", all, err)
	}

	since := all[0].Problems[0].Since
	<-time.After(time.Millisecond)
	p.Problems.Report("smtp", events.Problem{Kind: "mail", Text: "the mail server still refuses", Urgent: true})
	if got := p.Problems.List()[0]; !got.Since.Equal(since) {
		t.Errorf("a problem that is reported again began at %v, want %v", got.Since, since)
	}
	p.Problems.Resolve("smtp")
	readyIs(t, at, http.StatusOK, "ok")
}
