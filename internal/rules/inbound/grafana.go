package inbound

import (
	"cmp"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
)

// testLasts is how long a sender's test stays open after its notifications are due.
const testLasts = time.Minute

// isTest reports whether the alert comes from the Test button of a contact point, which sends no end. Somebody may call a rule TestAlert,
// too, but a rule's alerts link to the rule. People can change a test's labels and summary, but not its invented values.
func (a member) isTest() bool {
	address, _, _ := strings.Cut(string(a.Generator), "?") // The test of Grafana 12 has only "?orgId=1".
	folder := a.Labels["grafana_folder"]
	inTestFolder := folder == "Test Folder"
	switch {
	case address != "":
		return false
	case a.ValueText == "[ metric='foo' labels={instance=bar} value=10 ]":
		return true
	case inTestFolder && a.Generator != "":
		return true
	case folder != "" && !inTestFolder: // A team's own template may leave out a rule's link.
		return false
	}
	return a.Labels["alertname"] == "TestAlert" && a.Labels["instance"] == "Grafana" && a.Annotations["summary"] == "Notification test"
}

// isOlderTest reports whether a firing is the test of Grafana's older alerts, which have no labels.
func (f firing) isOlderTest() bool {
	return strings.Contains(f.title, "Test notification") && strings.Contains(f.title+f.description, "Someone is testing the alert notification within")
}

// ruleChanges are the values of grafana_state_reason with which Grafana ends an alert because a person has changed its rule.
var ruleChanges = map[string]string{"Paused": "has paused its rule", "Updated": "has changed its rule", "RuleDeleted": "has deleted its rule"}

// caveats are those that a query can cause again and again. A query with a filter even loses its series whenever it recovers. So these ends
// count as recoveries: otherwise flapping wouldn't be suppressed, and the delays of a crash loop wouldn't add up.
var caveats = map[string]string{"MissingSeries": "its series is missing", "NoData": "its query has no data", "Error": "its query fails"}

// explain adds to a resolve why Grafana has ended the alert, if Grafana says so.
func (a member) explain(r alert.Report) alert.Report {
	state, _, _ := strings.Cut(a.Annotations["grafana_state_reason"], ",") // as in "NoData, KeepLast"
	if change, ok := ruleChanges[state]; ok {
		r.Reason = change
	} else {
		r.Caveat = cmp.Or(caveats[state], oneLine(state, longestKey))
	}
	return r
}
