//go:build cluster

package cluster

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// The commands of the guide "Silence a host while you deploy" run as they are written, while the first node that they name is down. Each
// deployment takes the host down and fails. Nobody is notified of that, but of the outage afterwards.
func TestDeployGuide(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 1, interval, "DMONITOR_AGREE=1")
	n, work := s.Nodes[0], t.TempDir()
	n.WriteKey(apiKey())
	if err := os.Rename(filepath.Join(n.Etc(), "hosts.d/127.0.0.1"), filepath.Join(n.Etc(), "hosts.d/db1")); err != nil {
		t.Fatal(err)
	}
	n.Start()
	prints := func(command, text string) {
		t.Helper()
		rig.Until(t, command+" prints "+text, func() bool { out, _ := n.Run(strings.Fields(command)...); return strings.Contains(out, text) })
	}
	prints("status", "1 OK")
	began, end := make(chan struct{}), make(chan struct{})
	deployment := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		select {
		case began <- struct{}{}:
			select {
			case <-end:
			case <-t.Context().Done():
			}
		case <-r.Context().Done():
		}
	}))
	t.Cleanup(deployment.Close)
	if err := os.WriteFile(filepath.Join(work, "deploy.sh"), []byte("#!/bin/sh\ncurl -s "+deployment.URL+"\nexit 9\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	here := strings.NewReplacer("/etc/dmonitor", n.Etc(), "https://tokyo.example.com:8080", "http://"+testkit.FreeAddr(t), "https://frankfurt.example.com", "http://"+n.Addr)
	deployments, token := 0, ""
	for _, e := range rig.Examples(t, "../../docs/guides/deploy.md") {
		script := here.Replace(e.Text)
		if e.Language != "sh" {
			continue
		}
		if strings.Contains(script, "example.com") {
			t.Fatalf("this would leave the machine:\n%s", script)
		}
		var out, problems bytes.Buffer
		cmd := exec.CommandContext(t.Context(), "sh", "-ec", script+`printf '\ntoken=%s' "$TOKEN"`)
		cmd.Dir, cmd.Stdout, cmd.Stderr = work, &out, &problems
		cmd.Env = append(n.Environ(), "TOKEN="+token, "no_proxy=*", "PATH="+filepath.Dir(rig.Binary(t))+":"+os.Getenv("PATH"))
		ended, want := make(chan error, 1), 0
		go func() { ended <- cmd.Run() }()
		select {
		case <-began:
			deployments, want = deployments+1, 9
			s.Host.Down()
			prints("why db1/tcp", "has silenced db1")
			s.Up(t)
			prints("status", "1 OK")
			end <- struct{}{}
			<-ended
			prints("silences", "no silences")
		case <-ended:
		}
		if cmd.ProcessState.ExitCode() != want {
			t.Fatalf("%s%s%sexit code %d, want %d", script, &out, &problems, cmd.ProcessState.ExitCode(), want)
		}
		if _, made, ok := strings.Cut(out.String(), "\ntoken="); ok && made != token {
			token = made
			rig.Until(t, "the node has read people.d", func() bool {
				r, _, err := (&anyNode{token: token}).send(n, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/api/v1/silences", nil), nil) //nolint:bodyclose // send has closed it.
				return err == nil && r.StatusCode == http.StatusOK
			})
		}
	}
	prints("silences", "planned")
	if mails := s.Inbox.Mails(); deployments != 2 || len(mails) > 0 {
		t.Fatalf("%d deployments, %d mails", deployments, len(mails))
	}
	if out, _ := n.Run("silences", "--json"); time.Until(startOf(t, out)) < 2*time.Minute {
		return // It is Tuesday, and almost 22:00.
	}
	s.Host.Down()
	rig.Until(t, "people are notified again", func() bool { return len(s.Inbox.Mails()) > 0 })
}

// startOf returns the start of the first silence in a list.
func startOf(t *testing.T, list string) time.Time {
	t.Helper()
	var all []events.Silence
	if err := json.Unmarshal([]byte(list), &all); err != nil || len(all) == 0 {
		t.Fatal(list, err)
	}
	return all[0].From
}
