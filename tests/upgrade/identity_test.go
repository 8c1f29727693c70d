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

// A node of format 5 takes a group for one alert, and so does every node while it is there. Alerts that are open during the upgrade
// begin no second outage, and end with their senders' resolves. Hosts that fail after it get their own.
func TestAlertsKeepTheirIdentity(t *testing.T) {
	t.Parallel()
	c := quick(t, format5)
	c.keyed = true
	s := c.start(t, "all.example")
	write(t, s.nodes[0], "inbound.d/tools", "key: "+senderKey+"\n", 0o600)
	repeat := func() {
		for i := range s.nodes {
			s.reportScript(i, "backup", "mail", "firing")
			s.reportGroup(i, "db1", "db2")
		}
	}
	s.reportGroup(0, "db1")
	repeat()
	s.awaitAlerts("db1 opened", "mail opened")

	s.replace(0, "")
	s.replace(1, "")
	repeat()
	s.reportScript(0, "export", "shop", "firing")
	s.reportScript(2, "export", "shop", "firing")
	s.reportScript(2, "export", "", "resolved")
	s.awaitAlerts("db1 opened", "mail opened", "shop closed", "shop opened")

	s.replace(2, "")
	rig.Until(t, "the script's second host has its own outage", func() bool {
		s.reportScript(0, "backup", "www", "firing")
		return slices.Contains(s.alertEvents(), "www opened")
	})
	repeat()
	s.reportGroup(0, "db2", "db3")
	s.reportScript(1, "backup", "www", "resolved")
	s.reportScript(1, "backup", "", "resolved")
	s.reportGroup(1)
	s.awaitAlerts("db1 closed", "db1 opened", "db3 closed", "db3 opened", "mail closed", "mail opened", "shop closed", "shop opened", "www closed", "www opened")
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
