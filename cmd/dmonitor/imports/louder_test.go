package imports

import (
	"slices"
	"strings"
	"testing"
)

func upptimeWith(keys string) string {
	return "sites: [{name: a, url: 'https://a.test', " + keys + "}]"
}

func gatusJob(alerts string) string {
	return gatusAlerts("", "enabled: false") + "external-endpoints: [{name: e, token: 0123456789abcdef0123, heartbeat: {interval: 1h}, alerts: [" + alerts + "]}]"
}

func icingaService(line string) string {
	return icingaHost() + `Object 'web!ssh' of type 'Service':
  * host_name = "web"
  * check_command = "ssh"
Object 'ann' of type 'User':
  * email = "ann@example.com"
Object 'web!ssh!mail' of type 'Notification':
  * host_name = "web"
  * service_name = "ssh"
  * command = "mail-service-notification"
  * users = [ "ann" ]
  ` + line
}

func kumaGroup(settings string) string {
	return "{" + mailInKuma + `"monitorList": [{"id": 1, "name": "a", "type": "ping", "hostname": "a.test", "parent": 2},
		{"id": 2, "name": "g", "type": "group", "interval": 120, "notificationIDList": [1], ` + settings + "}]}"
}

// Each note comes for the input that was quieter than dmonitor is, and not for a similar one that wasn't.
func TestLouderNotes(t *testing.T) {
	t.Parallel()
	alert := func(defaults, own string) string { return gatusAlerts(defaults, "alerts: [{type: email, "+own+"}]") }
	site := func(condition string) string { return gatusAt("https://a.test", "conditions: ['"+condition+"']") }
	child := func(contact string) string {
		return nagiosBase + define("host", "host_name b.test", "check_command alive", "parents cam", "contacts "+contact)
	}
	const retried, noWarnings, robot = "max_check_attempts 4", "notification_options c,r", "Type,URL,Method\nHTTP,https://a.test,"
	escalation := define("serviceescalation", "host_name cam", "service_description SSH", "contacts bob", "first_notification 1")
	for name, c := range map[string]struct {
		noise               noise
		tool, with, without string // Without is empty if all inputs get the note.
	}{
		"retries of a warning":    {noiseWarnsAtOnce, "nagios", nagiosSSH(retried), nagiosSSH(retried, noWarnings)},
		"a delayed warning":       {noiseWarnsAtOnce, "nagios", nagiosSSH("first_notification_delay 5"), nagiosSSH()},
		"a merged warning":        {noiseWarnsAtOnce, "nagios", nagiosSSH() + strings.TrimPrefix(nagiosSSH(retried), nagiosBase), ""},
		"Icinga's warnings":       {noiseWarnsAtOnce, "icinga", icingaService(""), icingaService(`* states = [ "Critical" ]`)},
		"a degraded site":         {noiseWarnsAtOnce, "upptime", upptimeWith("maxResponseTime: 500"), upptimeWith("")},
		"outages add up":          {noiseAddsUp, "nagios", nagiosSSH(retried), nagiosSSH()},
		"repeated failures":       {noiseFailsOften, "nagios", nagiosSSH(), nagiosSSH(noWarnings)},
		"a host that is down":     {noiseHostDown, "nagios", nagiosSSH(), nagiosSSH("notifications_enabled 0")},
		"Icinga's host":           {noiseHostDown, "icinga", icingaService(""), icingaHost()},
		"another team's parent":   {noiseUnreachable, "nagios", child("bob"), child("ann")},
		"an escalation":           {noiseEscalation, "nagios", nagiosSSH() + escalation, nagiosSSH()},
		"the end of times":        {noiseEscalation, "icinga", icingaService("* times\n    * end = 900"), icingaService("")},
		"Nagios' flapping":        {noiseFlapping, "nagios", nagiosSSH("flap_detection_enabled 1"), nagiosSSH("flap_detection_enabled 0")},
		"Icinga's flapping":       {noiseFlapping, "icinga", icingaHost("  * enable_flapping = true"), icingaHost()},
		"Nagios' recoveries":      {noiseRecovery, "nagios", nagiosSSH("notification_options c"), nagiosSSH(noWarnings)},
		"Icinga's recoveries":     {noiseRecovery, "icinga", icingaService(`* types = [ "Problem" ]`), icingaService("")},
		"Gatus' recoveries":       {noiseRecovery, "gatus", alert("", ""), alert("send-on-resolved: true", "")},
		"merged waits":            {noiseShortest, "nagios", nagiosPing("contacts ann", retried), nagiosPing("contacts ann")},
		"merged reminders":        {noiseShortest, "nagios", nagiosPing("contacts bob", "notification_interval 0"), ""},
		"two successes":           {noiseSuccesses, "gatus", alert("", ""), alert("success-threshold: 1", "")},
		"an alert's successes":    {noiseSuccesses, "gatus", alert("success-threshold: 1", "success-threshold: 5"), ""},
		"Gatus reads no page":     {noiseBody, "gatus", site("[STATUS] == 200"), site("[BODY] == ok")},
		"UptimeRobot's HEAD":      {noiseBody, "uptimerobot", robot, robot + "GET"},
		"-N in a web check":       {noiseBody, "nagios", nagiosRuns("check_http -H a.test -N -u '/a?token=hunter2'"), nagiosRuns("check_http -H a.test -N")},
		"a certificate":           {noiseCertificate, "gatus", site("[STATUS] == 200"), site("[CERTIFICATE_EXPIRATION] > 48h")},
		"a verified certificate":  {noiseCertificate, "nagios", nagiosRuns("check_http -H a.test -S --verify-host"), nagiosRuns("check_http -H a.test -S")},
		"a group's retries":       {noiseGroupRetries, "kuma", kumaGroup(`"maxretries": 2`), kumaGroup(`"maxretries": 0`)},
		"requests without answer": {noiseNoAnswer, "upptime", upptimeWith("maxRetries: 9"), upptimeWith("check: ssl")},
		"no rules":                {noiseNoRules, "prometheus", alerted("{alert: a, expr: up == 0}"), alerted(downFor("", "0"))},
		"two rules":               {noiseShortest, "prometheus", alerted(downFor("", "1m"), downFor("", "5m")), alerted(downFor("", "1m"))},
		"Alertmanager":            {noiseAlertmanager, "prometheus", alerted(), ""},
		"Nagios' downtimes":       {noiseRuntime, "nagios", nagiosSSH(), ""},
		"Kuma's backup":           {noiseMaintenance, "kuma", kumaPing(`"maxretries": 0`), ""},
		"UptimeRobot's delays":    {noiseRobot, "uptimerobot", robot, ""},
		"Healthchecks' reminders": {noiseReminders, "healthchecks", healthcheck(`"timeout": 60`), ""},
	} {
		parts := strings.Split(string(c.noise), "TOOL")
		for text, want := range map[string]bool{c.with: true, c.without: false} {
			if text == "" {
				continue
			}
			r, err := imported(Options{}, c.tool, text)
			got := slices.ContainsFunc(r.Louder, func(line string) bool { return strings.HasSuffix(line, parts[len(parts)-1]) })
			if got != want || r.Checks == 0 {
				t.Errorf("%s: want the note: %t\n%s", name, want, everything(r, err))
			}
		}
	}
}
