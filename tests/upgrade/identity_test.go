//go:build upgrade

package upgrade

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Format 5 took a group for one alert, and knew a script's alert without its host. After the upgrade, such an alert that fires again is
// notified once more. Each outage gets its end.
func TestStoredAlertsGetTheirEnd(t *testing.T) {
	t.Parallel()
	c := quick(t, format5)
	c.keyed = true
	s := c.start(t, "all.example")
	write(t, s.nodes[0], "inbound.d/tools", "key: "+senderKey+"\n", 0o600)
	s.reportGroup(0, "db1")
	s.reportScript(0, "backup", "mail", "firing")
	s.reportScript(0, "export", "shop", "firing")
	s.awaitAlerts("db1 opened", "mail opened", "shop opened")

	s.upgradeAll()
	s.reportScript(1, "export", "shop", "resolved")
	s.reportScript(1, "backup", "mail", "firing")
	s.reportGroup(1, "db2")
	s.awaitAlerts("db1 opened", "db1 removed", "db2 opened", "mail opened", "mail opened", "shop closed", "shop opened")
	s.reportScript(2, "backup", "mail", "resolved")
	s.reportGroup(2)
	s.awaitAlerts("db1 opened", "db1 removed", "db2 closed", "db2 opened",
		"mail closed", "mail closed", "mail opened", "mail opened", "shop closed", "shop opened")
}

func (s *stage) post2xx(i int, path, body string) {
	s.t.Helper()
	rig.Until(s.t, s.nodes[i].Addr+" accepts "+body, func() bool {
		_, code := send(s.t, s.nodes[i], "", "POST "+path, body)
		return code == http.StatusOK || code == http.StatusAccepted
	})
}

func (s *stage) reportScript(i int, id, host, status string) {
	s.t.Helper()
	s.post2xx(i, "/alerts/"+senderKey, fmt.Sprintf(`{"id":%q,"host":%q,"status":%q}`, id, host, status))
}

// reportGroup says which hosts of a group are down, as Alertmanager says it to PagerDuty.
func (s *stage) reportGroup(i int, hosts ...string) {
	s.t.Helper()
	action, list := "resolve", ""
	for _, host := range hosts {
		action = "trigger"
		list += "Labels:\n - alertname = Down\n - instance = " + host + ":9100\nAnnotations:\nSource: http://prometheus.example/graph\n"
	}
	s.post2xx(i, "/v2/enqueue", fmt.Sprintf(`{"routing_key":%q,"event_action":%q,"dedup_key":"group","client":"Alertmanager",
		"payload":{"summary":"[FIRING:%d] Down","source":"Alertmanager","custom_details":{"firing":%q}}}`, senderKey, action, len(hosts), list))
}

// alertEvents returns the events of alerts as "HOST EVENT", sorted.
func (s *stage) alertEvents() (all []string) {
	for _, o := range slices.DeleteFunc(s.history(0), func(o events.Outage) bool { return o.Alert == nil }) {
		all = append(all, o.Host+" "+string(o.Event))
	}
	slices.Sort(all)
	return all
}

func (s *stage) awaitAlerts(want ...string) {
	s.t.Helper()
	var got []string
	rig.Until(s.t, "the log has "+strings.Join(want, ", "), func() bool {
		got = s.alertEvents()
		return len(got) >= len(want)
	})
	if !slices.Equal(got, want) {
		s.t.Fatalf("the log has %v, want %v", got, want)
	}
}
