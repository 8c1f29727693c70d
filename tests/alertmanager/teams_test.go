//go:build alertmanager

package alertmanager

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

const teamRules = `
host_labels: [node]
rules:
  - labels: {team: db}
    recipients: [db@example.com]
  - labels: {team: web}
    recipients: [web@example.com]
`

// Two teams share each sender's key. Each team gets the beginning and the end of its own alerts, on the hosts that host_labels name.
func TestTwoTeamsOnOneKey(t *testing.T) {
	w, teams := newWorld(t), []string{"db", "web"}
	for _, via := range senders {
		file := filepath.Join(w.nodes[0].Etc(), "inbound.d", via)
		text, err := os.ReadFile(file)
		w.must(err)
		w.must(os.WriteFile(file, append(text, teamRules...), 0o600))
	}
	for _, n := range w.nodes {
		rig.Until(t, "the node has the rules", func() bool {
			out, _ := n.Run("inbound")
			return strings.Count(out, "team=web") == len(senders)
		})
	}
	began := time.Now()
	for _, step := range []struct {
		state string
		lasts time.Duration
	}{{"DOWN", time.Hour}, {"UP", 0}} {
		w.reportTeams(teams, began, time.Now().Add(step.lasts))
		for _, via := range senders {
			for _, team := range teams {
				rig.Until(t, step.state+" for "+team+" through "+via, func() bool { return w.heardOf(step.state, team+"-"+via)[team+"@example.com"] })
			}
		}
	}
	for _, via := range senders {
		for _, team := range teams {
			if to := w.heardOf("", team+"-"+via); len(to) != 1 {
				t.Errorf("the alert for %s through %s went to %v", team, via, to)
			}
		}
	}
}

// reportTeams reports an alert for each team and sender, as Kubernetes' exporters label them.
func (w *world) reportTeams(teams []string, starts, ends time.Time) {
	w.t.Helper()
	var alerts []string
	for _, via := range senders {
		for _, team := range teams {
			alerts = append(alerts, fmt.Sprintf(
				`{"labels":{"alertname":"PodDown","via":%[1]q,"team":%[2]q,"node":"%[2]s-%[1]s","instance":"10.0.3.4:8080"},"startsAt":%[3]q,"endsAt":%[4]q}`,
				via, team, starts.Format(time.RFC3339Nano), ends.Format(time.RFC3339Nano)))
		}
	}
	res, err := http.Post(w.url+"/api/v2/alerts", "application/json", strings.NewReader("["+strings.Join(alerts, ",")+"]"))
	w.must(err)
	if res.Body.Close(); res.StatusCode != http.StatusOK {
		w.t.Fatalf("Alertmanager answers %s", res.Status)
	}
}

// heardOf returns who has a mail about a host whose subject has a state. Alerts that come together may share a mail.
func (w *world) heardOf(state, host string) map[string]bool {
	to := map[string]bool{}
	for _, l := range w.post.Letters() {
		if strings.Contains(l.Subject, state) && strings.Contains(l.Subject+l.Text, host) {
			to[l.To[0]] = true
		}
	}
	return to
}
