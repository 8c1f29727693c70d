package imports

import (
	"strings"
	"testing"
	"time"
)

func nagiosSSH(lines ...string) string {
	return nagiosBase + define("command", "command_name ssh", "command_line $USER1$/check_ssh $HOSTADDRESS$") +
		define("service", append([]string{"host_name cam", "service_description SSH", "check_command ssh", "contacts ann"}, lines...)...)
}

func icingaHost(lines ...string) string {
	return `Object 'ssh' of type 'CheckCommand':
  * command = [ "/usr/lib/nagios/plugins/check_ssh", "$address$" ]
Object 'web' of type 'Host':
  * address = "192.0.2.1"
  * check_command = "ssh"
` + strings.Join(lines, "\n")
}

func gatusAlerts(defaults, endpoint string) string {
	return "alerting:\n  email: {to: ops@example.com, default-alert: {" + defaults + "}}\n  slack: {webhook-url: 'https://hooks.slack.com/services/a/b/c'}\n" +
		"endpoints: [{name: a, url: 'icmp://a.test', " + endpoint + "}]\n"
}

func kumaPing(settings string) string {
	return `{"monitorList": [{"id": 1, "name": "a", "type": "ping", "hostname": "a.test", "interval": 300, ` + settings + `}]}`
}

const hostRetries = "notification_interval 30\nmax_check_attempts 10\nretry_interval 1"

// retries are inputs with what their notes and files have to have. A text that begins with ! must not be there.
var retries = map[string]kept{
	"the first attempt takes no time": {"nagios", nagiosSSH("max_check_attempts 4", "retry_interval 2.000000"), []string{"for: 6m\n", "!look"}},
	"one attempt":                     {"nagios", nagiosSSH("max_check_attempts 1", "retry_interval 2"), []string{"!for:"}},
	"the old name":                    {"nagios", nagiosSSH("max_check_attempts 2", "retry_check_interval 0.5"), []string{"for: 30s\n", "!look"}},
	"no retry_interval":               {"nagios", nagiosSSH("max_check_attempts 3"), []string{"for: 2m\n"}},
	"retries at once":                 {"nagios", nagiosSSH("max_check_attempts 3", "retry_interval 0"), []string{"!for:"}},
	"an hour is kept":                 {"nagios", nagiosSSH("max_check_attempts 5", "retry_interval 15"), []string{"for: 1h\n", "!look"}},
	"more is cut":                     {"nagios", nagiosSSH("max_check_attempts 6", "retry_interval 15"), []string{"for: 1h\n", "cam/SSH: Nagios tried again for 1h15m"}},
	"huge numbers":                    {"nagios", nagiosSSH("max_check_attempts 2000000000", "retry_interval 9999999"), []string{"for: 1h\n"}},
	"attempts that are no number":     {"nagios", nagiosSSH("max_check_attempts few"), []string{"!for:", "its setting max_check_attempts is not converted"}},
	"a delay counts from the first attempt": {
		"nagios", nagiosSSH("max_check_attempts 3", "contacts bob", "first_notification_delay 5"), []string{"for: 2m\n", "bob@example.com\n", "after: 3m\n"},
	},
	"a delay that is over by the last attempt": {"nagios", nagiosSSH("max_check_attempts 3", "contacts bob", "first_notification_delay 1"), []string{"for: 2m\n", "!after:"}},
	"nobody was notified":                      {"nagios", nagiosSSH("max_check_attempts 3", "notifications_enabled 0"), []string{"recipients: none", "!for:"}},
	"merged checks have the shorter time": {
		"nagios", strings.Replace(nagiosPing("contacts ann", "max_check_attempts 3"), "notification_interval 30", hostRetries, 1), []string{"1 checks on", "for: 2m\n"},
	},
	"a merged check that notified nobody has no say": {
		"nagios", strings.Replace(nagiosPing("notifications_enabled 0"), "notification_interval 30", hostRetries, 1), []string{"1 checks on", "for: 9m\n"},
	},
	"nor if it comes first": {
		"nagios", strings.Replace(nagiosPing("contacts ann", "max_check_attempts 3"), "notification_interval 30", "notifications_enabled 0", 1), []string{"for: 2m\n"},
	},

	"Icinga counts seconds": {"icinga", icingaHost("  * max_check_attempts = 5", "  * retry_interval = 30"), []string{"for: 2m\n"}},
	"Icinga's defaults":     {"icinga", icingaHost(), []string{"for: 2m\n"}},
	"Icinga at once":        {"icinga", icingaHost("  * max_check_attempts = 1"), []string{"!for:"}},

	"Gatus' defaults":   {"gatus", gatusAlerts("", "alerts: [{type: email}]"), []string{"for: 2m\n", "!after:"}},
	"its interval":      {"gatus", gatusAlerts("", "interval: 5m, alerts: [{type: email}]"), []string{"for: 10m\n"}},
	"the default-alert": {"gatus", gatusAlerts("failure-threshold: 5", "alerts: [{type: email}]"), []string{"for: 4m\n"}},
	"its own threshold": {"gatus", gatusAlerts("failure-threshold: 5", "alerts: [{type: email, failure-threshold: 1}]"), []string{"!for:"}},
	"no alerts":         {"gatus", gatusAlerts("failure-threshold: 5", "interval: 1m"), []string{"!for:"}},
	"a later alert": {
		"gatus", gatusAlerts("", "alerts: [{type: email, failure-threshold: 10}, {type: slack, failure-threshold: 2}]"),
		[]string{"for: 1m\n", "ops@example.com\nafter: 8m\n", "!after: 1m"},
	},
	"an alert that is off": {"gatus", gatusAlerts("", "alerts: [{type: email}, {type: slack, enabled: false, failure-threshold: 1}]"), []string{"for: 2m\n"}},
	"a suite has its own interval, and no default-alert": {
		"gatus", gatusAlerts("failure-threshold: 5", "enabled: false") + "suites: [{name: s, endpoints: [{name: a, url: 'https://a.test', alerts: [{type: email}]}]}]",
		[]string{"for: 20m\n", "!after:"},
	},
	"an external endpoint": {
		"gatus", gatusAlerts("failure-threshold: 5", "enabled: false") +
			"external-endpoints: [{name: e, token: 0123456789abcdef0123, heartbeat: {interval: 1h}, alerts: [{type: email}]}]",
		[]string{"failures: 5", "reported only 4h later", "!for:", "!after:"},
	},

	"Kuma's retries":       {"kuma", kumaPing(`"maxretries": 2, "retryInterval": 20`), []string{"for: 40s\n"}},
	"no retries":           {"kuma", kumaPing(`"maxretries": 0, "retryInterval": 20`), []string{"!for:"}},
	"no interval for them": {"kuma", kumaPing(`"maxretries": 2, "retryInterval": 0`), []string{"for: 10m\n"}},
	"a push monitor": {
		"kuma", strings.Replace(kumaPing(`"maxretries": 2, "pushToken": "0123456789abcdef0123"`), `"ping"`, `"push"`, 1), []string{"failures: 3", "!for:"},
	},
	"retries only after a wrong status": {
		"kuma", strings.Replace(kumaAsks("ok", "==", "1"), `"type"`, `"maxretries": 2, "retryOnlyOnStatusCodeFailure": true, "type"`, 1),
		[]string{"!for:", "only after a wrong status"},
	},

	"a job may miss intervals":  {"gatus", gatusJob("{type: email}"), []string{"grace: 2h\nfailures: 3\n"}},
	"a job's alert that is off": {"gatus", gatusJob("{type: email}, {type: slack, enabled: false, failure-threshold: 1}"), []string{"failures: 3\n"}},
	"a job's earliest alert":    {"gatus", gatusJob("{type: slack, failure-threshold: 1}, {type: email}"), []string{"grace: 1m\n", "different thresholds"}},
	"Gatus sent no reminders":   {"gatus", gatusAlerts("", "alerts: [{type: email}]"), []string{"remind: off\n"}},
	"Kuma sent no reminders":    {"kuma", kumaGroup(`"resendInterval": 0`), []string{"remind: off\n"}},
	"a group's reminders":       {"kuma", kumaGroup(`"resendInterval": 5`), []string{"remind: 10m\n"}},
	"Nagios read no page":       {"nagios", nagiosRuns("check_http -H a.test --no-body"), []string{"-N, "}},
	"a job without integrations": {
		"healthchecks", healthcheck(`"timeout": 60, "channels": "1"}, {"name": "b", "uuid": "b", "timeout": 60, "channels": ""`),
		[]string{" b: Healthchecks notified nobody", "!backup: Healthchecks notified nobody"},
	},

	"UptimeRobot confirms":      {"uptimerobot", "Type,URL\nPing,a.test\n", []string{"for: 30s\n"}},
	"Upptime's defaults":        {"upptime", upptimeWith(""), []string{"for: 21s\n"}},
	"one attempt in each test":  {"upptime", upptimeWith("maxRetries: 1"), []string{"for: 12s\n"}},
	"many attempts hide no 503": {"upptime", upptimeWith("maxRetries: 99"), []string{"for: 21s\n"}},

	"a rule's for":             {"prometheus", alerted(downFor(`{env="prod",instance="a.test"}`, "5m")), []string{"for: 5m\n", "!look", "!todo"}},
	"the earliest rule":        {"prometheus", alerted(downFor("", "9m"), downFor("", "3m"), downFor(`{job="a"}`, "1m")), []string{"for: 3m\n"}},
	"a rule for a day":         {"prometheus", alerted(downFor("", "1d")), []string{"for: 1h\n", "is at most 1h"}},
	"a target without a rule":  {"prometheus", alerted(downFor(`{job="a"}`, "1m")), []string{"!for:", "a.test: no converted rule"}},
	"a rule that computes":     {"prometheus", alerted("{alert: A, expr: 'sum(probe_success) < 2', for: 5m}"), []string{"!for:", "alert A: this rule is not"}},
	"a rule that keeps firing": {"prometheus", alerted(downFor("", "1m, keep_firing_for: 5m")), []string{"its keep_firing_for"}},
	"a rule that only warns":   {"prometheus", alerted(downFor("", "1m, labels: {severity: warning}")), []string{"its severity was warning"}},
	"rules that are missing":   {"prometheus", strings.Replace(alerted(), "*.yml", "a.yml", 1), []string{"a.yml is not beside"}},
}

func TestRetriesBecomeFor(t *testing.T) {
	t.Parallel()
	for name, c := range retries {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, err := imported(Options{}, c.tool, c.text)
			got := everything(r, err)
			if r.Checks == 0 {
				t.Fatalf("no check:\n%s", got)
			}
			for _, want := range c.want {
				if text, unwanted := strings.CutPrefix(want, "!"); strings.Contains(got, text) == unwanted {
					t.Errorf("want %q in\n%s", want, got)
				}
			}
			if notes := strings.Count(got, "so less may do"); notes != min(strings.Count(got, "\nfor: "), 1) {
				t.Errorf("%d notes about the other nodes in\n%s", notes, got)
			}
			mustBeValid(t, r.Files)
		})
	}
}

func TestIntervalLength(t *testing.T) {
	t.Parallel()
	text := nagiosSSH("check_interval 300", "max_check_attempts 3", "retry_interval 45", "notification_interval 7200", "contacts bob", "first_notification_delay 600")
	got := everything(imported(Options{IntervalLength: time.Second}, "nagios", text))
	for _, want := range []string{"interval: 5m\n", "for: 1m30s\n", "remind: 2h\n", "after: 8m30s\n"} {
		if !strings.Contains(got, want) {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
}

// Hosts with the same attempts still share a file in groups.d.
func TestForInAGroup(t *testing.T) {
	t.Parallel()
	text := nagiosBase + define("hostgroup", "hostgroup_name web", "members a,b")
	for _, name := range []string{"a", "b"} {
		text += define("host", "host_name "+name, "address "+name+".test", "check_command alive", "contacts ann", "max_check_attempts 4")
	}
	got := everything(imported(Options{}, "nagios", text))
	if !strings.Contains(got, "groups.d/web/ping\n# Nagios: $HOST\nfor: 3m\n") || strings.Count(got, "for: ") != 1 {
		t.Error(got)
	}
}
