package imports

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func gatusEndpoint(keys string) string { return "endpoints: [{name: a, " + keys + "}]" }

func kumaOfType(kind, keys string) string {
	return strings.Replace(kumaMonitor(keys), `"http"`, `"`+kind+`"`, 1)
}

func kumaRecord(kind, operator string) string {
	return kumaOfType("dns", `"hostname": "a.test", "dns_resolve_server": "192.0.2.53", "dns_resolve_type": "`+kind+
		`", "conditions": [{"variable": "record", "operator": "`+operator+`", "value": "v=spf1"}]`)
}

func gatusText(condition string) string {
	return gatusEndpoint(`url: 192.0.2.53, dns: {query-name: a.test, query-type: TXT}, conditions: ["` + condition + `"]`)
}

func guessed(module string) string {
	return strings.Split(strings.Replace(probed("a.test", ""), "[m]", "["+module+"]", 1), "\n===")[0]
}

const setByFunction = "  * arguments\n    * -u\n      * set_if\n        * type = \"Function\"\n"

func icingaRuns(service, command string) string {
	return "Object 'a' of type 'Host':\n  * check_command = \"c\"\n" + service +
		"Object 'c' of type 'CheckCommand':\n  * command = [ \"/usr/lib/nagios/plugins/check_nrpe\", \"-H\", \"a\" ]\n" + command
}

// A check that would judge differently doesn't count as converted. Its file is switched off, and says why.
func TestLostConditionSwitchesOff(t *testing.T) {
	t.Parallel()
	for why, c := range map[string][2]string{
		"$sum(parts.size)":         {"kuma", kumaAsks("$sum(parts.size)", "<", "5")},
		"every entry":              {"kuma", kumaAsks("$exists(nodes.error)", "==", "false")},
		"keyword is long":          {"kuma", kumaInJSON(strings.Repeat(`"a":[],`, 40), true)},
		"its proxy":                {"kuma", kumaMonitor(`"url": "http://a.test", "proxyId": 7`)},
		"setting headers":          {"kuma", kumaMonitor(`"url": "http://a.test", "headers": "{"`)},
		"setting conditions":       {"kuma", kumaRecord("MX", "contains")},
		"the whole TXT record":     {"kuma", kumaRecord("TXT", "equals")},
		"expected_tls_alert":       {"kuma", kumaOfType("port", `"hostname": "a.test", "port": 1, "expectedTlsAlert": "certificate_required"`)},
		"root dispersion":          {"kuma", kumaOfType("ntp", `"hostname": "a.test", "ntpRootDispersionThreshold": 20`)},
		"code 4000":                {"kuma", kumaOfType("websocket-upgrade", `"url": "ws://a.test", "accepted_statuscodes": ["4000"]`)},
		"can't hold its secret":    {"kuma", kumaMonitor(`"url": "http://a.test", "basic_auth_user": "a", "basic_auth_pass": "b "`)},
		"[BODY].a == [STATUS]":     {"gatus", gatusWants("[BODY].a == [STATUS]")},
		"has to be a list":         {"gatus", gatusWants("len([BODY]) > 100")},
		"[IP] == 192.0.2.1":        {"gatus", gatusEndpoint(`url: "icmp://a.test", conditions: ["[IP] == 192.0.2.1"]`)},
		"ran a command":            {"gatus", gatusEndpoint(`url: "ssh://a.test", ssh: {username: a, password: b}`)},
		"waited for a reply":       {"gatus", gatusEndpoint(`url: "tcp://a.test:1", body: PING`)},
		"waited for a message":     {"gatus", gatusEndpoint(`url: "ws://a.test", body: PING`)},
		"the reply contains":       {"gatus", gatusEndpoint(`url: "tcp://a.test:1", conditions: ["[BODY] == ready"]`)},
		"a message contains":       {"gatus", gatusEndpoint(`url: "ws://a.test", conditions: ["[BODY] == ready"]`)},
		"whole TXT record":         {"gatus", gatusText("[BODY] == v=spf1")},
		"validate_answer_rrs":      {"prometheus", probed("192.0.2.53", "{prober: dns, dns: {query_name: a.test, validate_answer_rrs: {fail_if_matches_regexp: [a]}}}")},
		"fail_if_ssl":              {"prometheus", probed("http://a.test", "{prober: http, http: {fail_if_ssl: true}}")},
		"password_file":            {"prometheus", probed("http://a.test", "{prober: http, http: {basic_auth: {username: a, password_file: /b}}}")},
		"query_response":           {"prometheus", probed("a.test:1", "{prober: tcp, tcp: {query_response: [{expect: 'a.*b'}]}}")},
		"SSH-2.0-OpenSSH_9":        {"prometheus", probed("a.test:22", "{prober: tcp, tcp: {query_response: [{expect: SSH-2.0-OpenSSH_9}]}}")},
		"expects after that":       {"prometheus", probed("a.test:25", "{prober: tcp, tcp: {query_response: [{send: STARTTLS}, {starttls: true}, {expect: AUTH}]}}")},
		"is guessed":               {"prometheus", guessed("http_keyword")},
		"doesn't have its keyword": {"uptimerobot", "Type,URL\nKeyword,http://a.test\n"},
		"whether its keyword":      {"uptimerobot", "Type,URL,Keyword\nKeyword,http://a.test,error\n"},
		"column body":              {"uptimerobot", "Type,URL,Post Value\nHTTP,http://a.test,a=b\n"},
		"Up Status Codes":          {"uptimerobot", "Type,URL,Up Status Codes\nHTTP,http://a.test,200\n"},
		"verifies neither":         {"upptime", upptimeSite(`url: "https://a.test", __dangerous__disable_verify_host: true`)},
		"its port":                 {"upptime", upptimeSite(`url: a.test, type: globalping, port: 8443`)},
		"filter_http_body":         {"healthchecks", `{"checks": [{"name": "a", "uuid": "` + someUUID + `", "timeout": 60, "filter_http_body": true, "failure_kw": "ERROR"}]}`},
		"a function decides":       {"icinga", icingaRuns("", setByFunction)},
	} {
		r, err := imported(Options{}, c[0], c[1])
		s := mustBeValid(t, r.Files)
		_, files, _ := strings.Cut(everything(r, err), "\n== ")
		if r.Total != 1 || r.Converted != 0 || len(s.Checks) != 0 || len(s.Off) != 1 || !strings.Contains(files, why) ||
			!strings.Contains(string(notes(Result{Todo: r.Todo}, nil)), why) {
			t.Errorf("%s:\n%s", why, everything(r, err))
		}
	}
}

// A harmless difference switches nothing off, and neither does a neighbour that has lost a condition.
func TestHarmlessDifferenceStaysOn(t *testing.T) {
	t.Parallel()
	const on = "!off: true"
	mustKeep(t, map[string]kept{
		"a column of a newer Kuma":  {"kuma", kumaMonitor(`"url": "http://a.test", "colour": "red"`), []string{on, "look", "colour"}},
		"a part of a TXT record":    {"kuma", kumaRecord("TXT", "contains"), []string{on, "-a, "}},
		"a pattern for one":         {"gatus", gatusText("[BODY] == pat(*v=spf1*)"), []string{on, "-a, "}},
		"a template's headers":      {"gatus", gatusEndpoint(`url: "tcp://a.test:1", headers: {A: b}`), []string{on, "look"}},
		"a WebSocket that connects": {"gatus", gatusEndpoint(`url: "ws://a.test"`), []string{on, "look"}},
		"the exporter's address":    {"prometheus", probed("a.test", "{prober: icmp, icmp: {source_ip_address: 192.0.2.1, ttl: 5, dont_fragment: false}}"), []string{on, "look"}},
		"a usual module":            {"prometheus", guessed("http_2xx"), []string{on, "1 of 1"}},
		"a self-signed certificate": {"upptime", upptimeSite(`url: "https://a.test", __dangerous__disable_verify_peer: true`), []string{on, "look"}},
		"the same without the condition": {
			"gatus", `endpoints: [{name: a, url: "icmp://a.test", conditions: ["[IP] == 192.0.2.1"]}, {name: b, url: "icmp://a.test"}]`,
			[]string{"1 of 2 converted: 2 checks", "a.test/ping\n# Gatus: b\n"},
		},
		"no group has a check that is off": {
			"icinga", icingaRuns("  * groups = [ \"g\" ]\nObject 'b' of type 'Host':\n  * check_command = \"c\"\n  * groups = [ \"g\" ]\n", setByFunction),
			[]string{"0 of 2", "!groups.d"},
		},
	})
}

// The files say what the other tool did, where the included plugins would do something else by default.
func TestDefaultsOfPluginsChangeNothing(t *testing.T) {
	t.Parallel()
	withAddress := func(command string) string {
		return strings.ReplaceAll(strings.Replace(nagiosRuns(command), "define host {\n", "define host {\naddress 192.0.2.1\n", 1), "127.0.0.1", "a.test")
	}
	mustKeep(t, map[string]kept{
		"Nagios follows no redirect": {"nagios", nagiosRuns("check_http -H a.test"), []string{"-f, ok", "a 4xx"}},
		"not with -e either":         {"nagios", nagiosRuns("check_http -H a.test -f follow -e 200"), []string{"-f, ok", "!a 4xx"}},
		"unless it is told to":       {"nagios", nagiosRuns("check_http -H a.test -f follow"), []string{"-f, follow"}},
		"Kuma without redirects":     {"kuma", kumaMonitor(`"url": "http://a.test", "maxredirects": 0`), []string{"-f, ok, -e, "}},
		"a refused login":            {"gatus", gatusEndpoint(`url: "https://bob:hunter2@a.test"`), []string{"is unknown, not down: a\n"}},
		"a certificate of gRPC":      {"prometheus", probed("a.test", "{prober: grpc, grpc: {tls: true}}"), []string{"warns before the certificate"}},
		"the name that DNS is asked": {"nagios", withAddress("check_dns -H a.test -s 192.0.2.53"), []string{"-H, a.test"}},
		"the name of a certificate":  {"nagios", withAddress("check_http -H a.test -C 14"), []string{"-H, a.test"}},
	})
}

// No second node can confirm what a plugin reports only once.
func TestLogCheckDecidesAlone(t *testing.T) {
	t.Parallel()
	alone := []string{"sites: 1\nagree: 1\nretries: 0\n", "only once"}
	volatile := strings.Replace(nagiosRuns("check_nrpe -H a.test -c news"), "check_command c", "check_command c\nis_volatile 1", 1)
	mustKeep(t, map[string]kept{
		"is_volatile":       {"nagios", volatile, append(alone, "!is_volatile")},
		"volatile":          {"icinga", icingaRuns("  * volatile = true\n", ""), append(alone, "!setting volatile")},
		"through an agent":  {"nagios", nagiosRuns("check_nrpe -H a.test -c check_logfiles"), alone},
		"through SSH":       {"nagios", nagiosRuns("check_by_ssh -H a.test -C '/opt/check_log -F /a'"), alone},
		"a login is no log": {"nagios", nagiosRuns("check_nrpe -H a.test -c check_login"), []string{"!agree"}},
	})
	if got := everything(imported(Options{Node: "fra"}, "nagios", strings.ReplaceAll(volatile, "127.0.0.1", "a.test"))); !strings.Contains(got, "nodes: [fra]\nagree: 1\n") {
		t.Errorf("with a node:\n%s", got)
	}
}

// A maintenance suppresses nothing before its first day, or after its last.
func TestMaintenanceHasDates(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		strategy, start, end string
		written, noted       bool
	}{
		{"recurring-interval", "2024-03-01 00:00:00", "2024-03-08 00:00:00", false, false},
		{"recurring-interval", "2024-03-01 00:00:00", "2027-01-08 20:00:00", false, false}, // an hour ago in Tokyo
		{"recurring-interval", "2024-03-01 00:00:00", "2027-01-08 22:00:00", false, true},
		{"recurring-interval", "2024-03-01 00:00:00", "", true, false},
		{"recurring-interval", "2027-03-01 00:00:00", "", false, true},
		{"recurring-interval", "2027-03-01 00:00:00", "2027-04-01 00:00:00", false, true},
		{"single", "2024-03-01T00:00", "2024-03-02T00:00", false, false},
		{"single", "2027-03-01 00:00:00", "2027-03-02 00:00:00", true, false},
		{"cron", "2024-03-01 00:00:00", "2024-03-08 00:00:00", false, false},
	} {
		plan, got := &tree{}, &check{}
		for key, value := range map[string]string{
			"strategy": c.strategy, "start_date": c.start, "end_date": c.end, "interval_day": "1", "start_time": "02:00", "end_time": "03:00", "timezone": "Asia/Tokyo",
		} {
			plan.add(key, value)
		}
		newKuma(Options{Now: time.Date(2027, 1, 8, 12, 0, 0, 0, time.UTC)}, "kuma.db").maintenance(got, plan)
		if advice := fmt.Sprint(got.differences); c.noted && strings.Contains(advice, "add its dates") != (c.end != "") {
			t.Errorf("%v: a plan with an end needs dates, not a window that repeats: %s", c, advice)
		}
		if len(got.windows) > 0 != c.written || len(got.differences) > 0 != c.noted {
			t.Errorf("%v: windows %q, notes %q", c, got.windows, got.differences)
		}
	}
}
