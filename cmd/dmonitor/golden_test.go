package main

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// What the commands print with --json is part of the released interface. Fields may be added to testdata/golden (go test -update); none
// may go or change.
func TestGoldenJSON(t *testing.T) {
	t.Parallel()
	b := goldenCluster(t)
	inPosition := regexp.MustCompile(`@\d{4}-\d\d-\d\dT[\d:.]+Z`)
	varying := regexp.MustCompile(`"\d{4}-\d\d-\d\dT[\d:.]+Z"|\d{4}-\d\d-\d\d \d\d:\d\d:\d\d UTC`)
	for name, command := range map[string]string{
		"status": "status", "checks": "checks", "checks_problems": "checks --problems", "check": "checks www/down", "outages": "outages",
		"hours": "history www/up", "days": "history www/up --days", "whom": "whom www/down", "silences": "silences --all", "nodes": "nodes",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var out, problems bytes.Buffer
			a := &app{ctx: t.Context(), host: "fra", stdout: &out, stderr: &problems, environ: []string{
				"DMONITOR_BUS_URL=" + b.ClientURL(), "DMONITOR_CONFIG=" + t.TempDir(),
			}}
			a.main(append(strings.Fields(command), "--json"))
			got := inPosition.ReplaceAllString(varying.ReplaceAllString(out.String(), `"TIME"`), "@TIME")
			file := filepath.Join("testdata", "golden", name+".json")
			if *updatePage {
				noError(t, os.WriteFile(file, []byte(got), 0o600))
			}
			want, err := os.ReadFile(file)
			noError(t, err)
			if diff := cmp.Diff(string(want), got); diff != "" || got == "" {
				t.Errorf("%s-want +got:\n%s", &problems, diff)
			}
		})
	}
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// goldenCluster returns a bus whose logs have a check in each state, and on which the nodes fra and nyc announce themselves.
func goldenCluster(t *testing.T) *bus.Bus {
	t.Helper()
	ctx, now := t.Context(), time.Now()
	b, err := bus.Open(ctx, bus.Options{Node: "fra", Data: t.TempDir(), ClientListen: "127.0.0.1:0", Log: zerolog.Nop()})
	noError(t, err)
	t.Cleanup(func() { _ = b.Close(context.Background()) })
	noError(t, b.Ready(ctx))
	reports := map[string][2]events.Status{
		"up": {events.OK, events.OK}, "down": {events.Fail, events.Fail}, "warns": {events.OK, events.Warning},
		"suspected": {events.Fail, events.OK}, "blind": {events.Unknown, events.OK},
	}
	files := fstest.MapFS{
		"alert.d/rota/ops": {}, "alert.d/boss@example.com": {Data: []byte("after: 15m\noperator: true\n")},
		"oncall.d/ops": {Data: []byte("weekly from 2020-01-06 09:00 UTC ann@example.com\n")},
	}
	for test := range reports {
		files["hosts.d/www/"+test] = &fstest.MapFile{Data: []byte("plugin: ssh\ninterval: 1h\n"), ModTime: now}
	}
	s, problems := confdir.Read(files, confdir.Defaults{})
	noError(t, problems.Err())
	noError(t, b.PutContribution(ctx, events.Contribution{Node: "fra", Time: now, Checks: s.Checks, Recipients: s.Recipients, Rotas: s.Rotas}))
	for test, statuses := range reports {
		for i, node := range []string{"fra", "nyc"} {
			c := events.Check{Host: "www", Test: test}
			noError(t, b.Publish(&events.Result{ID: "r", Node: node, Site: node, Check: c, Status: statuses[i], Output: "from " + node, Started: now}))
		}
	}
	goldenPast(t, b, now)
	go func() {
		for tick := time.Tick(100 * time.Millisecond); ctx.Err() == nil; <-tick {
			for _, node := range []string{"fra", "nyc"} {
				_ = b.Publish(&events.Presence{Node: node, Site: node, Version: "1", Instance: "i", Plugins: []string{"ssh"}}) // The bus closes at the end.
			}
		}
	}()
	return b
}

// goldenPast stores an outage that has ended, an acknowledged one, two silences and two hours of statistics.
func goldenPast(t *testing.T, b *bus.Bus, now time.Time) {
	t.Helper()
	ctx, opened := t.Context(), now.Add(-time.Minute)
	propose := func(test string, e events.Event, status events.Status, last uint64) uint64 {
		o := events.Outage{
			ID: test + "-" + string(e), Outage: test, Event: e, Host: "www", Test: test, Time: opened, Opened: opened, By: "fra",
			Agree: 2, Able: 2, Reason: "two sites agree",
		}
		for _, node := range []string{"fra", "nyc"} {
			o.Votes = append(o.Votes, events.NodeVote{Node: node, Site: node, Vote: status.Vote(), Status: status, Output: "from " + node, Time: opened})
		}
		seq, err := b.Propose(ctx, o, last)
		noError(t, err)
		return seq
	}
	propose("up", events.Closed, events.OK, propose("up", events.Opened, events.Fail, 0))
	propose("down", events.Opened, events.Fail, 0)
	noError(t, b.PutRemark(ctx, events.Remark{
		ID: "down-acknowledged-1", Kind: events.Acknowledged, Host: "www", Test: "down", Outage: "down", Step: 1, Time: now, By: "ann", Reason: "on it",
	}))
	noError(t, b.PutSilence(ctx, events.Silence{ID: "now", Pattern: "www/warns", From: opened, Until: now.Add(time.Hour), By: "ann", Because: "new disk"}))
	noError(t, b.PutSilence(ctx, events.Silence{ID: "over", Pattern: "www", From: opened, Until: opened.Add(time.Second), By: "bob"}))
	hour := now.UTC().Add(-3 * time.Hour).Truncate(time.Hour)
	if hour.Hour() == 0 { // A day that counts from its very beginning has no field "first".
		hour = hour.Add(-time.Hour)
	}
	for _, from := range []time.Time{hour.AddDate(0, 0, -3), hour} {
		s := events.Summary{
			Period: events.Hour, Host: "www", Test: "up", From: from, By: "fra",
			Up: events.Millis(45 * time.Minute), Down: events.Millis(15 * time.Minute),
		}
		noError(t, b.PutSummaries(ctx, events.Summaries{Period: s.Period, Part: events.SummaryPart(s.Check), From: s.From, Checks: []events.Summary{s}}))
	}
}
