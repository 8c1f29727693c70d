//go:build plugins

package plugins

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// receiver starts a node with one heartbeat check. It returns the guide's configuration of a client with that check's address, and a function
// that waits for a beat.
func receiver(t *testing.T, test, begins string) (config string, await func(kind beat.Kind, text string) view.Run) {
	t.Helper()
	check := "db.example.com/" + test
	n := rig.NewNodes(t, 1, map[string]string{"hosts.d/" + check: "expect: every 1h\n"}, "DMONITOR_AGREE=1")[0]
	rig.WritePing(t, n.Etc())
	n.Start()
	rig.Until(t, "the check is in force", func() bool { return rig.Beat(n.BeatURL(check)+"/log", "") })
	for _, e := range rig.Examples(t, "../../docs/guides/cron-jobs.md") {
		if strings.HasPrefix(e.Text, begins) {
			config = strings.ReplaceAll(e.Text, "https://jobs.example.com/ping/KEY/"+test, n.BeatURL(check))
		}
	}
	if !strings.Contains(config, n.Addr) {
		t.Fatalf("the guide has no such example: %s", config)
	}
	return config, func(kind beat.Kind, text string) (found view.Run) {
		t.Helper()
		rig.Until(t, fmt.Sprintf("a beat of kind %s with %q", kind, text), func() bool {
			out, _ := n.Run("checks", check, "--json")
			var shown struct{ Beats view.Beats }
			_ = json.Unmarshal([]byte(out), &shown) // Without an answer it is empty.
			i := slices.IndexFunc(shown.Beats.Runs, func(r view.Run) bool { return r.Kind == kind && strings.Contains(r.Summary+r.Output, text) })
			if i >= 0 {
				found = shown.Beats.Runs[i]
			}
			return i >= 0
		})
		return found
	}
}

// borgmatic makes a backup, and then fails because its repository is gone.
func TestBorgmatic(t *testing.T) {
	d := server(t, "borgmatic")
	hooks, await := receiver(t, "backup", "hooks:")
	d.write("files/one", "1")
	d.write("config.yaml", fmt.Sprintf("location:\n    source_directories: [%s]\n    repositories: [%s]\n%s", d.path("files"), d.path("repo"), hooks))
	d.start("sh", "-c", "borg init -e none repo && borgmatic -c config.yaml --monitoring-verbosity 1 create; rm -r repo; borgmatic -c config.yaml create; exec sleep infinity")
	if run := await(beat.Succeeded, "Creating archive"); run.Elapsed == 0 {
		t.Errorf("no run time: %+v", run)
	}
	await(beat.Failed, "Error running actions for repository")
}

func TestAlertmanagersWatchdog(t *testing.T) {
	d := server(t, "prometheus-alertmanager")
	config, await := receiver(t, "watchdog", "route:")
	d.write("config.yml", strings.ReplaceAll(config, "1m", "1s"))
	port := d.port()
	d.start("prometheus-alertmanager", "--config.file=config.yml", "--storage.path="+d.mkdir("data"), "--web.listen-address=127.0.0.1:"+port, "--cluster.listen-address=")
	d.listens(port)
	alert := func(ends time.Time) {
		body := fmt.Sprintf(`[{"labels":{"alertname":"Watchdog"},"endsAt":%q}]`, ends.Format(time.RFC3339Nano))
		d.until("Alertmanager takes the alert", func() bool {
			resp, err := http.Post("http://127.0.0.1:"+port+"/api/v2/alerts", "application/json", strings.NewReader(body))
			return err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusOK
		})
	}
	alert(time.Now().Add(time.Hour))
	await(beat.Succeeded, `"status":"firing"`)
	alert(time.Now())
	await(beat.Failed, "Prometheus no longer sends it")
}
