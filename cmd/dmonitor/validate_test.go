package main

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// folderWith writes a configuration folder whose files have an age.
func folderWith(t *testing.T, age time.Duration, files map[string]string) string {
	t.Helper()
	dir, at := t.TempDir(), time.Now().Add(-age)
	for name, text := range files {
		file := filepath.Join(dir, name)
		noError(t, os.MkdirAll(filepath.Dir(file), 0o700))
		noError(t, os.WriteFile(file, []byte(text), 0o600))
		noError(t, os.Chtimes(file, at, at))
	}
	return dir
}

// The folder of fra is judged together with that of nyc.
func TestValidateAmongOtherSources(t *testing.T) {
	testrun.Long(t, "starts a bus")
	t.Parallel()
	b, err := bus.Open(t.Context(), bus.Options{Node: "fra", Data: t.TempDir(), ClientListen: "127.0.0.1:0", Log: zerolog.Nop()})
	noError(t, err)
	t.Cleanup(func() { _ = b.Close(context.Background()) })
	noError(t, b.Ready(t.Context()))
	const rota = "weekly from 2020-01-06 09:00 UTC "
	own := folderWith(t, time.Hour, map[string]string{
		"oncall.d/ops": rota + "eve@example.com", "oncall.d/web": rota + "bob@example.com", "alert.d/rota/web": "", "people.d/ann": "role: viewer",
		"hosts.d/www/ssh": "agree: 1\nrecipients: [slack/ops]", "hosts.d/www/_host": "parents: [gw]",
	})
	other := folderWith(t, time.Minute, map[string]string{
		"oncall.d/ops": rota + "ann@example.com", "alert.d/rota/ops": "", "alert.d/slack/ops": "url: https://hooks.example.com/hush",
		"hosts.d/gw/ping": "agree: 1", "alert.d/kim@example.com": "hosts: [nothing]",
	})
	for node, dir := range map[string]string{"fra": own, "nyc": other} {
		s, problems := confdir.Read(os.DirFS(dir), confdir.Defaults{})
		c, err := source.Compile(source.Folder{Name: node, Snapshot: s}, source.Spelling{}, source.Secrets{Node: node}, time.Now())
		if err != nil || len(problems) > 0 {
			t.Fatal(err, problems)
		}
		noError(t, b.PutContribution(t.Context(), c))
	}
	says := func(args string, has, lacks []string) {
		t.Helper()
		var out bytes.Buffer
		a := &app{ctx: t.Context(), host: "fra", stdout: &out, stderr: &out, environ: []string{
			"DMONITOR_BUS_URL=" + b.ClientURL(), "DMONITOR_CONFIG=" + own, "DMONITOR_DATA=" + own, "TZ=UTC",
		}}
		a.main(strings.Fields(args))
		text := strings.Join(strings.Fields(out.String()), " ")
		for _, want := range has {
			if !strings.Contains(text, want) {
				t.Errorf("%s lacks %q:\n%s", args, want, &out)
			}
		}
		for _, unwanted := range lacks {
			if strings.Contains(text, unwanted) {
				t.Errorf("%s has %q:\n%s", args, unwanted, &out)
			}
		}
	}
	says("validate", []string{
		": valid: ", "this changes no check: same as",
		"conflict: oncall.d/ops: the copy in this folder is not in force: nyc and fra have different copies; only that of nyc counts; write",
		"oncall.d/ops of nyc, not the copy in this folder, times in UTC: now ann@example.com", "oncall.d/web, times in UTC: now bob@example.com",
		`alert.d/kim@example.com: hosts: "nothing" matches nothing (the file is in another source)`,
	}, []string{"eve@", "nothing uses this rota", "there is no alert.d", "parents:"})
	says("validate --json", []string{`"from": "nyc"`, `"as": "fra", "conflicts": [ { "file": "oncall.d/ops", "used": "nyc", "other": "fra" } ]`}, []string{"eve@"})

	next := folderWith(t, 0, map[string]string{"oncall.d/ops": rota + "eve@example.com", "alert.d/slack/dev": "url: https://hooks.example.com/hush"})
	says("validate "+next, []string{
		"copied into the folder in use, this changes no check, but 2 other files: alert.d/slack/dev: added; slack/dev is notified of 1 check " +
			"oncall.d/ops: changed; on call today: eve@example.com instead of ann@example.com; not in the rota any more: ann@example.com in place of",
		"people.d/ann: removed; ann can't log in any more", "conflict: oncall.d/ops: fra and nyc have different copies; only that of fra counts",
		"oncall.d/ops, times in UTC: now eve@example.com",
	}, []string{"hush", "is not in force"})
	says("validate --json "+next, []string{`{ "file": "people.d/ann", "kind": "person", "action": "removed"`}, []string{"hush"})

	go func() { // A remote prober, which no nodes.txt lists, is the second of two that must agree.
		for tick := time.Tick(100 * time.Millisecond); t.Context().Err() == nil; <-tick {
			for _, node := range []string{"fra", "office"} {
				_ = b.Publish(&events.Presence{Node: node, Site: node, Version: "1", Instance: "i"}) // The bus closes at the end.
			}
		}
	}()
	remote := folderWith(t, 0, map[string]string{"hosts.d/wiki/ssh": "nodes: [fra, office]", "hosts.d/wiki/ping": "nodes: [fra, ofice]"})
	says("validate "+remote, []string{"no node is known by the name ofice; did you mean office?"}, []string{"by the name office", "agree:"})
}
