package inbound

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// listOfSeverities returns a member for each severity. A dash stands for none.
func listOfSeverities(severities string) string {
	var b strings.Builder
	for i, severity := range strings.Fields(severities) {
		fmt.Fprintf(&b, "Labels:\n - host = h%d\n", i)
		if severity != "-" {
			b.WriteString(" - severity = " + severity + "\n")
		}
		b.WriteString("Annotations:\nSource: http://p/\n")
	}
	return b.String()
}

// Alertmanager's template says P4 for a group with several severities, which is true of no member.
func TestThePriorityOfAGroupCountsUnlessItIsMixed(t *testing.T) {
	t.Parallel()
	for rule, c := range map[string]struct {
		priority, listed string
		count            int
		want             string // the severity and the priority of each alert; the last may stand for the missing
	}{
		"members without a severity":          {"P4", "- -", 2, "P4[P4] P4[P4]"},
		"members with the same one":           {"P4", "error error", 2, "error[P4] error[P4]"},
		"a mixed group":                       {"P4", "- info", 2, "[] info[]"},
		"the missing may be why it is P4":     {"P4", "error", 2, "error[] []"},
		"they are not why it is P1":           {"P1", "error", 2, "error[P1] P1[P1]"},
		"listed warnings explain P4":          {"P4", "info", 2, "info[P4] []"},
		"so do members without a severity":    {"P4", "-", 2, "P4[P4] P4[P4]"},
		"the missing are as bad as the worst": {"P2", "critical", 2, "critical[P2] critical[P2]"},
	} {
		body := object{"message": fmt.Sprintf("[FIRING:%d] Down", c.count), "priority": c.priority, "description": listOfSeverities(c.listed)}
		var all []string
		for _, r := range parsed(t, opsgenie, jsonOf(body)).Reports(tool) {
			all = append(all, r.Alert.Severity+fmt.Sprint(r.Alert.Values("priority")))
		}
		if got := strings.Join(all, " "); got != c.want {
			t.Errorf("%s: got %q, want %q", rule, got, c.want)
		}
	}
}

func TestAMixedGroupLosesTheGradeAmongItsDetails(t *testing.T) {
	t.Parallel()
	details := object{"Priority": "low", "severity": "minor", "team": "db"}
	m := parsed(t, opsgenie, jsonOf(object{"message": "[FIRING:3] Down", "details": details, "description": listOfSeverities("- info")}))
	all := m.Reports(tool)
	got := fmt.Sprint(all[0].Alert.Labels, all[2].Alert.Labels)
	if want := "[{host h0} {team db}] [{Priority low} {severity minor} {team db}]"; got != want { // The missing have only what the group says.
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestTheMissingMembersHaveOnlyWhatIsSaidOfAll(t *testing.T) {
	t.Parallel()
	for rule, c := range map[string]struct{ title, severity, listed, want string }{
		"the listed ones say nothing": {"[FIRING:9] Down", "error", "warning", "error [] on tool"},
		"the group's severity does":   {"[FIRING:9] Down", "warning", "warning", "warning [{severity warning}] on tool"},
		"so does the default title":   {"[FIRING:9] Down (h0 warning)", "error", "warning", "warning [{host h0} {severity warning}] on tool"},
		"but no other title":          {"Down h0 warning", "error", "warning", "error [] on tool"},
		"only a severity is one":      {"[FIRING:9] Down", "h0", "-", "h0 [] on tool"},
	} {
		details := object{"firing": listOfSeverities(c.listed), "num_firing": 9}
		body := object{"event_action": "trigger", "payload": object{"summary": c.title, "severity": c.severity, "custom_details": details}}
		r := parsed(t, pagerDuty, jsonOf(body)).Reports(events.Inbound{Name: "tool", HostLabels: []string{"host"}})[1]
		if got := fmt.Sprint(r.Alert.Severity, " ", r.Alert.Labels, " on ", r.Host); got != c.want {
			t.Errorf("%s: got %q, want %q", rule, got, c.want)
		}
	}
}

func TestTheOrderOfSeverities(t *testing.T) {
	t.Parallel()
	order := []string{"info", "Warning", "error", "Critical"}
	for i := 1; i < len(order); i++ {
		if severityRank(order[i-1]) >= severityRank(order[i]) {
			t.Errorf("%s is not worse than %s", order[i], order[i-1])
		}
	}
}

func TestAMemberHasWhatItsGroupSaysUnlessItSaysOtherwise(t *testing.T) {
	t.Parallel()
	from := events.Inbound{Name: "tool", Rules: []events.AlertRule{ruleFor("wiki", "*", events.AsOutage)}}
	details := object{"team": "ops", "wiki": "http://wiki/"}
	for rule, c := range map[string]struct{ groupsHost, labels, want string }{
		"the group's labels and entity": {"", " - a = 1\n", "shop [{a 1} {entity shop} {team ops}]"},
		"the group's host":              {"db", " - team = web\n", "db [{entity shop} {host db} {team web}]"},
		"its own instance":              {"db", " - instance = web:80\n", "web [{entity shop} {instance web:80} {team ops}]"},
	} {
		details["host"] = c.groupsHost
		list := "Labels:\n" + c.labels + "Annotations:\n - summary = Its own\nSource: \n"
		r := stored(t, opsgenie, jsonOf(object{"message": "The team's title", "entity": "shop", "details": details, "description": list}), from)
		if got := fmt.Sprint(r.Host, " ", r.Alert.Labels); got != c.want || r.Alert.Title != "The team's title" || len(r.Alert.Values("wiki")) != 1 {
			t.Errorf("%s: %+v", rule, r)
		}
	}
}

// The common labels of a cut webhook are only those of the listed alerts.
func TestWhatStandsForTheRestOfAWebhook(t *testing.T) {
	t.Parallel()
	for rule, c := range map[string]struct {
		groupKey  string
		truncated int
		want      string
	}{
		"it has the labels of the route": {`{}/{severity="warning"}:{}`, 1, "true [{severity warning}]"},
		"but no others":                  {`{}/{old_severity="warning"}:{}`, 1, "false []"},
		"unless nothing was cut off":     {`{}:{}`, 0, "true [{job node} {severity warning}]"},
	} {
		common := object{"severity": "warning", "job": "node"}
		body := object{"groupKey": c.groupKey, "truncatedAlerts": c.truncated, "commonLabels": common, "externalURL": "http://am/"}
		body["alerts"] = []object{{"labels": common}, {}}
		r := parsed(t, Webhook, jsonOf(body)).Reports(tool)[1]
		if got := fmt.Sprint(r.Warning, r.Alert.Labels); got != c.want || len(r.Alert.Links) != 1 {
			t.Errorf("%s: %+v", rule, r)
		}
	}
}
