//go:build alertmanager

package alertmanager

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	unpacked = "../../.cache/alertmanager"
	// The keys that a team brings from the vendors.
	routingKey, genieKey = "R0UT1NGKEY0123456789abcdef012345", "5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278"
	// priority is what many teams write. It says P4 for a group whose members have different severities.
	priority = `{{ if eq .CommonLabels.severity "critical" }}P1{{ else if .CommonLabels.together }}P4{{ else }}P3{{ end }}`
)

// senders are the files in inbound.d. Each has a receiver in Alertmanager, a host and a recipient with its name.
var senders = []string{"webhook", "pagerduty", "opsgenie"}

func TestMain(m *testing.M) {
	if out, err := exec.Command("../../.ci/unpack", unpacked, "prometheus-alertmanager").CombinedOutput(); err != nil {
		fmt.Fprintf(os.Stderr, "%s(%v)\n", out, err)
		os.Exit(1)
	}
	rig.Main(m)
}

// world is three nodes, their mail server, and an Alertmanager that sends everything to all of them.
type world struct {
	t     *testing.T
	nodes []*rig.Node
	post  *rig.Post
	url   string // of Alertmanager
	log   testkit.Log
	paste string // what `dmonitor inbound webhook` prints
}

func newWorld(t *testing.T) *world {
	t.Helper()
	w := &world{t: t, post: rig.NewPost(t, 1)}
	w.nodes = rig.NewNodes(t, 3, nil, "DMONITOR_SMTP_URL="+w.post.URL(0), "DMONITOR_MAIL_FROM=dmonitor@example.com")
	for file, text := range map[string]string{
		"inbound.d/webhook":   "recipients: webhook@example.com",
		"inbound.d/pagerduty": "recipients: pagerduty@example.com\nkey: \"{{secret.pagerduty}}\"",
		"inbound.d/opsgenie":  "recipients: opsgenie@example.com\nkey: " + genieKey,
		"secrets.d/pagerduty": routingKey,
	} {
		file = filepath.Join(w.nodes[0].Etc(), file)
		rig.Write(t, file, text)
		w.must(os.Chmod(file, 0o600))
	}
	rig.WritePing(t, w.nodes[0].Etc())
	for _, n := range w.nodes {
		n.Set("DMONITOR_HTTP_URL", "http://"+n.Addr+":8080")
		n.Start()
	}
	rig.WaitClients(t, w.nodes)
	rig.Until(t, "the addresses of all nodes are printed", func() bool {
		w.paste, _ = w.nodes[1].Run("inbound", "webhook")
		return strings.Count(w.paste, "- url: ") == 3 && !strings.Contains(w.paste, "/KEY")
	})
	for _, n := range w.nodes {
		rig.Until(t, "the node knows the key, and has joined the others", func() bool {
			known, _ := rig.Get("http://"+n.Addr+":8080/alerts/"+routingKey, "")
			serving, _ := rig.Get("http://"+n.Addr+":8080/servingz", "")
			return known == http.StatusMethodNotAllowed && serving == http.StatusOK
		})
	}
	w.startAlertmanager()
	return w
}

// config has the printed lines for the webhook, where all alerts are one group. For the vendors' formats each alert is a group,
// unless it has the label together.
func (w *world) config() string {
	var pagerDuty, opsgenie string
	for _, n := range w.nodes {
		pagerDuty += fmt.Sprintf("      - {url: 'http://%s:8080/v2/enqueue', routing_key: %s}\n", n.Addr, routingKey)
		opsgenie += fmt.Sprintf("      - {api_url: 'http://%s:8080/', api_key: %s, update_alerts: true, priority: '%s'}\n", n.Addr, genieKey, priority)
	}
	return fmt.Sprintf(`global: {pagerduty_url: 'http://%[1]s:8080/v2/enqueue', opsgenie_api_url: 'http://%[1]s:8080/'}
route:
  receiver: dmonitor
  group_wait: 0s
  group_interval: 1s
  repeat_interval: 5s
  routes:
    - {receiver: pagerduty, matchers: [via=pagerduty, together=yes], group_by: [via]}
    - {receiver: opsgenie, matchers: [via=opsgenie, together=yes], group_by: [via]}
    - {receiver: pagerduty, matchers: [via=pagerduty], group_by: ['...']}
    - {receiver: opsgenie, matchers: [via=opsgenie], group_by: ['...']}
receivers:
%s  - name: pagerduty
    pagerduty_configs:
%s  - name: opsgenie
    opsgenie_configs:
%s`, w.nodes[0].Addr, regexp.MustCompile(`  - name: dmonitor\n(    .*\n)+`).FindString(w.paste), pagerDuty, opsgenie)
}

func (w *world) startAlertmanager() {
	dir, addr := w.t.TempDir(), testkit.FreeAddr(w.t)
	rig.Write(w.t, dir+"/config.yml", w.config())
	// Debian's program reads its templates from /usr/share. So it alone sees the unpacked folder there.
	cmd := exec.CommandContext(w.t.Context(), "unshare", "--map-root-user", "--mount", "sh", "-ec",
		`mount --bind "$0/usr/share" /usr/share; exec "$0/usr/bin/prometheus-alertmanager" "$@"`, unpacked,
		"--config.file="+dir+"/config.yml", "--storage.path="+dir, "--web.listen-address="+addr, "--cluster.listen-address=")
	cmd.Env, cmd.Stdout, cmd.Stderr, w.url = []string{"PATH=" + os.Getenv("PATH")}, &w.log, &w.log, "http://"+addr
	w.must(cmd.Start())
	w.t.Cleanup(func() {
		if _ = cmd.Wait(); w.t.Failed() {
			w.t.Logf("Alertmanager:\n%s", w.log.String())
			for _, l := range w.post.Letters() {
				w.t.Logf("to %s: %s", l.To, l.Subject)
			}
		}
	})
	rig.Until(w.t, "Alertmanager is ready", func() bool { code, _ := rig.Get(w.url+"/-/ready", ""); return code == http.StatusOK })
}

// report does what Prometheus does, for the host of each sender.
func (w *world) report(name string, starts, ends time.Time) {
	w.t.Helper()
	for _, via := range senders {
		res, err := http.Post(w.url+"/api/v2/alerts", "application/json", strings.NewReader(fmt.Sprintf(
			`[{"labels":{"alertname":%[1]q,"via":%[2]q,"instance":"%[2]s.test:9100"},"annotations":{"description":"about %[1]s"},"startsAt":%[3]q,"endsAt":%[4]q}]`,
			name, via, starts.Format(time.RFC3339Nano), ends.Format(time.RFC3339Nano))))
		w.must(err)
		if res.Body.Close(); res.StatusCode != http.StatusOK {
			w.t.Fatalf("Alertmanager answers %s", res.Status)
		}
	}
}

// mails returns the mails to a sender's recipient that are about an alert in a state.
func (w *world) mails(via, state, name string) (all []rig.Letter) {
	for _, l := range w.post.Letters() {
		if l.To[0] == via+"@example.com" && strings.HasPrefix(l.Subject, state+" "+name) && strings.Contains(l.Subject, " on "+via+".test") {
			all = append(all, l)
		}
	}
	return all
}

func (w *world) await(state, name string) {
	w.t.Helper()
	for _, via := range senders {
		rig.Until(w.t, state+" "+name+" through "+via, func() bool { return len(w.mails(via, state, name)) > 0 })
	}
}

func (w *world) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}
