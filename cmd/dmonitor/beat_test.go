package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestBeatCommand(t *testing.T) {
	beats := make(chan string, 10)
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		beats <- fmt.Sprintf("[%s %s]", strings.TrimPrefix(r.URL.Path, "/ping/key/job"), body)
		fmt.Fprint(w, "OK")
	}))
	defer node.Close()
	dir, address := t.TempDir(), node.URL+"/ping/key/job"
	urls, space := filepath.Join(dir, "urls"), filepath.Join(dir, "check_space")
	for file, text := range map[string]string{urls: address, space: "#!/bin/sh\necho \"DISK WARNING $* | free=9%\"; exit 1"} {
		if err := os.WriteFile(file, []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		args, beats, stdout, stderr string
		exit                        int
	}{
		{address, "[ ]", "", "", 0},
		{"--urls " + urls + " -- echo --help --at 2026-12-17 03:00 --", "[/start ][/0 --help --at", "--help --at 2026-12-17 03:00 --\n", "", 0},
		{address + " --no-output -- false", "[/start ][/1 ]", "", "", 1},
		{"--urls /nonexistent -- echo ran", "", "ran\n", "no such file", 0},
		{"--urls -- echo ran", "", "ran\n", "nothing was reported", 0},
		{"--retry-for " + address + " -- echo ran", "", "ran\n", `"URL" is not a duration`, 0},
		{"--plugin -- echo ran", "", "", "--plugin", 2},
		{"-- echo ran", "", "ran\n", "there is no address", 0},
		{"--urls /nonexistent", "", "", "nothing was reported", 1},
		{address + " true", "", "", "write -- before the job", 2},
		{address + " --", "", "", "the job is missing", 2},
		{address + " --plugin " + space + " -- -w 10%", `[/result {"status":"warning","output":"DISK WARNING -w 10%","perf":[{"label":"free","value":9`, "", "", 0},
		{address + " --plugin nosuch", `[/result {"status":"unknown"`, "", "check_nosuch not found", 1},
	} {
		var stdout, stderr bytes.Buffer
		a := &app{ctx: t.Context(), environ: []string{"DMONITOR_CONFIG=/nonexistent"}, host: "db", stdout: &stdout, stderr: &stderr}
		exit, got := a.main(append([]string{"beat"}, strings.Fields(c.args)...)), ""
		for len(beats) > 0 {
			got += <-beats
		}
		has := func(text, want string) bool { return strings.Contains(text, want) && (want != "" || text == "") }
		if exit != c.exit || !has(got, c.beats) || stdout.String() != c.stdout || !has(stderr.String(), c.stderr) {
			t.Errorf("%s: exit %d, beats %q, output %q and %q", c.args, exit, got, &stdout, &stderr)
		}
	}
}
