package imports

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/internal/testrun"
)

// A sample is an input of which everything is converted. Each § is a place where the tool might have another key; unknown writes one there.
type sample struct {
	text    string
	unknown func(before, key string) string
}

func inYAML(before, key string) string { return key + ": 7, " }
func inJSON(before, key string) string {
	if strings.HasSuffix(before, `"config": "{`) {
		return `\"` + key + `\": 7, `
	}
	return `"` + key + `": 7, `
}

// ownLine writes a line that is indented as the next one.
func ownLine(format string) func(before, key string) string {
	return func(before, key string) string {
		return fmt.Sprintf(format, key) + before[strings.LastIndex(before, "\n"):]
	}
}

var samples = map[string]sample{
	"gatus": {`{§
alerting: {
  email: {§to: ops@example.com, host: mail.example.com, client: {§insecure: false}, default-alert: {§failure-threshold: 2},
    overrides: [{§group: core, to: core@example.com}]},
  ntfy: {§topic: ours}},
maintenance: {§start: "23:00", duration: 1h},
endpoints: [
  {§name: site, group: core, url: "https://www.example.com/", conditions: ["[STATUS] == 200", "[BODY].ok == true"],
    client: {§timeout: 5s, tls: {§certificate-file: /a.pem, private-key-file: /a.key},
      oauth2: {§token-url: "https://login.example.com/token", client-id: a, client-secret: geheim}},
    alerts: [{§type: email}, {§type: ntfy, provider-override: {§topic: other}}]},
  {§name: dns, url: 192.0.2.53, dns: {§query-name: example.com}, maintenance-windows: [{§start: "03:00", duration: 1h}]},
  {§name: port, url: "tcp://192.0.2.1:25", client: {§timeout: 2s}},
  {§name: ping, url: "icmp://192.0.2.2"}],
suites: [{§name: order, endpoints: [{§name: a, url: "https://shop.example.com/a"}, {§name: b, url: "https://shop.example.com/b"}]}]}`, inYAML},
	"kuma": {`{§"version": "1.23.0",
"notificationList": [
  {§"id": 1, "name": "mail", "config": "{§\"type\": \"smtp\", \"smtpTo\": \"ops@example.com\"}"},
  {§"id": 2, "name": "chat", "config": "{§\"type\": \"discord\", \"discordWebhookUrl\": \"https://discord.com/api/webhooks/123/abc\"}"}],
"proxyList": [{§"id": 1, "protocol": "http", "host": "proxy.example.com", "port": 3128}],
"monitorList": [
  {§"id": 1, "name": "all", "type": "group", "notificationIDList": {"1": true}},
  {§"id": 2, "name": "site", "type": "http", "url": "https://www.example.com", "parent": 1, "proxyId": 1, "keyword": "old", "mqttTopic": "a", "weight": 2000},
  {§"id": 3, "name": "dns", "type": "dns", "hostname": "example.com", "dns_resolve_server": "192.0.2.53", "url": "https://", "notificationIDList": {"2": true},
    "conditions": [{§"type": "expression", "variable": "record", "operator": "equals", "value": "192.0.2.7", "andOr": "and"}]},
  {§"id": 4, "name": "ping", "type": "ping", "hostname": "192.0.2.1", "packetSize": 56, "maxredirects": 10, "accepted_statuscodes": ["200-299"]}]}`, inJSON},
	"prometheus": {`{§global: {§scrape_interval: 30s}, scrape_configs: [
  {§job_name: web, metrics_path: /probe, params: {§module: [web]}, static_configs: [{§targets: ["https://www.example.com"], labels: {§site: fra}}],
    relabel_configs: [{§source_labels: [__address__], target_label: __param_target}]},
  {§job_name: mail, metrics_path: /probe, params: {module: [mail]}, file_sd_configs: [{§files: [list.yml]}]}]}
=== blackbox.yml
{§modules: {
  web: {§prober: http, http: {§method: GET, tls_config: {§insecure_skip_verify: true}, basic_auth: {§username: a, password: geheim},
    fail_if_header_not_matches: [{§header: Server, regexp: nginx}]}},
  mail: {§prober: tcp, tcp: {§query_response: [{expect: "220 "}]}}}}
=== list.yml
[{§targets: ["mail.example.com:25"]}]`, inYAML},
	"healthchecks": {`{§"checks": [{§"name": "a", "uuid": "` + someUUID + `", "timeout": 60, "grace": 60, "n_pings": 3, "methods": "", "filter_body": false}]}`, inJSON},
	"uptimerobot":  {"Friendly Name,URL/IP,Type,§Interval\nSite,https://www.example.com,HTTP,¶300\nRouter,192.0.2.1,Ping,¶300\n", func(_, key string) string { return key + "," }},
	"nagios": {`define timeperiod {
	§timeperiod_name work
	monday 09:00-17:00
}
define command {
	§command_name ssh
	command_line $USER1$/check_ssh $HOSTADDRESS$
}
define contact {
	§contact_name ann
	email ann@example.com
	service_notification_period work
	host_notification_period work
}
define contactgroup {
	§contactgroup_name admins
	members ann
}
define hostgroup {
	§hostgroup_name all
	members gw,web
}
define host {
	§host_name gw
	address 192.0.2.1
}
define host {
	§host_name web
	address 192.0.2.7
	contacts ann
	check_command ssh
	max_check_attempts 3
	is_volatile 0
}
define service {
	§host_name gw
	service_description SSH
	check_command ssh
	notification_interval 30
	§contact_groups admins
}
define hostdependency {
	§host_name gw
	dependent_host_name web
	notification_failure_options d,u
}
define serviceescalation {
	§host_name gw
	service_description SSH
	contacts ann
	first_notification 2
}`, ownLine("%s 7")},
	"icinga": {`Object 'web' of type 'Host':
  §* address = "192.0.2.7"
  * check_command = "ssh"
  * volatile = false
  * event_command = ""
  * source_location
    §* first_line = 1
  * vars
    §* ssh_port = 2222
Object 'gw' of type 'Host':
  §* address = "192.0.2.1"
  * check_command = "ssh"
Object 'web!other' of type 'Service':
  §* check_command = "ssh"
  * host_name = "web"
  * vars
    §* ssh_port = 2223
Object 'ssh' of type 'CheckCommand':
  §* arguments
    * -p
      §* value = "$ssh_port$"
    * host
      * skip_key = true
      §* value = "$address$"
  * command = [ "/usr/lib/nagios/plugins/check_ssh" ]
  * execute
    §* name = "Internal#PluginCheck"
    * type = "Function"
Object 'web!mail' of type 'Notification':
  §* command = "mail-host-notification"
  * host_name = "web"
  * user_groups = [ "admins" ]
  * times
    §* begin = 900
Object 'ann' of type 'User':
  §* email = "ann@example.com"
  * groups = [ "admins" ]
Object 'admins' of type 'UserGroup':
  §* display_name = "Admins"
Object 'all' of type 'HostGroup':
  §* display_name = "All"
Object 'work' of type 'TimePeriod':
  §* ranges
    §* monday = "09:00-17:00"
Object 'web!gw' of type 'Dependency':
  §* child_host_name = "web"
  * parent_host_name = "gw"
Object 'web!backup' of type 'ScheduledDowntime':
  §* host_name = "web"
  * ranges
    §* sunday = "02:00-03:00"`, ownLine("* %s = 7")},
}

// imported converts an input. Further files follow it, each after a line "=== NAME".
func imported(o Options, tool, text string) (Result, error) {
	parts, beside := strings.Split(text, "\n=== "), fstest.MapFS{}
	for _, part := range parts[1:] {
		name, data, _ := strings.Cut(part, "\n")
		beside[name], o.More = &fstest.MapFile{Data: []byte(data)}, append(o.More, Source{name, []byte(data)})
	}
	if tool == "prometheus" {
		return Prometheus(o, "input", []byte(parts[0]), beside)
	}
	return tools[tool](o, "input", []byte(parts[0]))
}

// A key that no importer knows is in the notes, wherever it is, and its value isn't. Without such a key, there is no note.
func TestUnknownKeysAreInTheNotes(t *testing.T) {
	t.Parallel()
	for tool, s := range samples {
		t.Run(tool, func(t *testing.T) {
			t.Parallel()
			r, err := imported(Options{}, tool, strings.NewReplacer("§", "", "¶", "").Replace(s.text))
			r.Look = slices.DeleteFunc(r.Look, func(n Note) bool { return n.Name == "alert.d" }) // Some samples have no operator.
			if err != nil || len(r.Todo)+len(r.Look)+len(r.Off) > 0 || r.Converted == 0 {
				t.Fatalf("without an unknown key:\n%s", notes(r, err))
			}
			parts := strings.Split(strings.ReplaceAll(s.text, "¶", "7,"), "§")
			rapid.Check(t, func(t *rapid.T) {
				places := rapid.SliceOfNDistinct(rapid.IntRange(1, len(parts)-1), 1, min(4, len(parts)-1), rapid.ID).Draw(t, "places")
				keys := map[int]string{}
				for _, place := range places {
					keys[place] = fmt.Sprint(rapid.StringMatching(`q[a-z]{3,8}`).Draw(t, "key"), place)
				}
				text := parts[0]
				for i, part := range parts[1:] {
					if key := keys[i+1]; key != "" {
						text += s.unknown(text, key)
					}
					text += part
				}
				said := notes(imported(Options{}, tool, text))
				for _, key := range keys {
					if !bytes.Contains(said, []byte(key)) || bytes.HasPrefix(said, []byte("error")) {
						t.Fatalf("%s is not in the notes of\n%s\n\n%s", key, text, said)
					}
				}
			})
		})
	}
}

// Input that is too deep or too large is refused in words, before a parser spends memory or time on it.
func TestHugeInputIsRefused(t *testing.T) {
	testrun.Long(t, "computes for long")
	t.Parallel()
	var indented, keys, icinga strings.Builder
	for i := range maxKeys + 1 {
		fmt.Fprintf(&keys, "k%d: 1\n", i)
	}
	for i := range 100 {
		fmt.Fprintf(&indented, "%*sa:\n", i, "")
		fmt.Fprintf(&icinga, "%*s* a\n", 2*i+2, "")
	}
	laughs, chain := "a0: &a0 [1, 1, 1, 1, 1, 1, 1, 1, 1, 1]\n", "a0: &a0 [1]\n"
	for i := 1; i < 100; i++ {
		laughs += fmt.Sprintf("a%d: &a%d [%s1]\n", i, i, strings.Repeat(fmt.Sprintf("*a%d, ", i-1), 10))
		chain += fmt.Sprintf("a%d: &a%d [*a%d]\n", i, i, i-1)
	}
	for name, c := range map[string]struct{ tool, text, want string }{
		"lists in lists":         {"gatus", "endpoints: " + strings.Repeat("[", 50_000) + strings.Repeat("]", 50_000), "input:1: nested deeper"},
		"dashes in one line":     {"prometheus", strings.Repeat("- ", 50_000) + "a", "nested deeper"},
		"indented ever further":  {"gatus", indented.String(), "input:65: nested deeper"},
		"aliases of aliases":     {"gatus", laughs, "too large"},
		"a chain of aliases":     {"gatus", chain, "nested deeper"},
		"many keys":              {"gatus", keys.String(), "keys in one place"},
		"nothing but dashes":     {"gatus", strings.Repeat("-\n", 3*maxKeys), "without a value"},
		"many values":            {"gatus", "endpoints: [" + strings.Repeat("1,", maxMarks) + "]", "too large"},
		"deep modules":           {"prometheus", "scrape_configs: [{job_name: a}]\n=== blackbox.yml\nmodules: " + strings.Repeat("{a: ", 1000), "blackbox.yml:1: nested deeper"},
		"deep JSON":              {"kuma", `{"monitorList": ` + strings.Repeat("[", 50_000), "nested deeper"},
		"many cells":             {"uptimerobot", strings.Repeat(",", maxValues+1), "too large"},
		"an object without end":  {"nagios", "define host {\n" + keys.String(), "too large"},
		"attributes in one more": {"icinga", "Object 'a' of type 'Host':\n" + icinga.String(), "nested deeper"},
	} {
		if _, err := imported(Options{}, c.tool, c.text); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}
