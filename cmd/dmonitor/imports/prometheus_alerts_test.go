package imports

import (
	"strconv"
	"strings"
	"testing"
)

// alerted returns a configuration with one target, and a file with rules.
func alerted(rules ...string) string {
	return `rule_files: [/etc/prometheus/rules/*.yml]
scrape_configs: [{job_name: web, metrics_path: /probe, static_configs: [{targets: [a.test], labels: {env: prod}}]}]
=== blackbox.yml
modules: {http_2xx: {prober: http}}
=== rules/web.yml
groups: [{name: web, rules: [` + strings.Join(rules, ", ") + "]}]"
}

func downFor(selector, wait string) string {
	return "{alert: Down, expr: " + strconv.Quote("probe_success"+selector+" == 0") + ", for: " + wait + "}"
}

// expressions say whether they fire for a failed probe of the job web; nothing if they can't be converted.
var expressions = map[string]string{
	"probe_success == 0":                                    "true",
	"(probe_success{} < 1)\n":                               "true",
	`probe_success{job='web', env="",}!=1`:                  "true",
	`probe_success{job=~"\\w{3}|a,b"} == 0`:                 "true",
	`probe_success{job=~"we"} == 0`:                         "false",
	`probe_success{job="w.b"} == 0`:                         "false",
	`probe_success{job!="web"} == 0`:                        "false",
	`probe_success{job="web",job!~"w.*"} == 0`:              "false",
	`probe_success{job=~"("} == 0`:                          "",
	"probe_success == 1":                                    "",
	"probe_success == 0 and on() hour() > 8":                "",
	`probe_success{job="web"} == 0 unless up{job="a"} == 0`: "",
	"avg_over_time(probe_success[5m]) < 1":                  "",
}

func TestParseFailedProbe(t *testing.T) {
	t.Parallel()
	for expression, want := range expressions {
		got := ""
		if selector, ok := parseFailedProbe(expression); ok {
			got = strconv.FormatBool(probeAlert{selector: selector}.covers(map[string]string{"job": "web"}))
		}
		if got != want {
			t.Errorf("%s: %q, want %q", expression, got, want)
		}
	}
}

// Whatever an expression is, its selector can be applied, and changes no label.
func FuzzParseFailedProbe(f *testing.F) {
	for expression := range expressions {
		f.Add(expression)
	}
	f.Fuzz(func(t *testing.T, expression string) {
		selector, _ := parseFailedProbe(expression)
		labels := map[string]string{"job": "web"}
		probeAlert{selector: selector}.covers(labels)
		if len(labels) != 1 || labels["job"] != "web" {
			t.Errorf("labels: %v", labels)
		}
	})
}
