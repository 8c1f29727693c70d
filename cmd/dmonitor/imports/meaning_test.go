package imports

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"
)

func kumaSearches(path, keys string) string {
	return strings.Replace(kumaMonitor(`"url": "http://WEB`+path+`", `+keys), `"http"`, `"keyword"`, 1)
}

func gatusStores(second string) string {
	return `suites: [{name: report, endpoints: [{name: a, url: "http://WEB/stock", store: {next: "[BODY].next", id: "[BODY].count"}}, {name: b, ` + second + `}]}]`
}

// gatusCompares is a suite that stores a field of one answer, and has a condition about another.
func gatusCompares(first, field, second, condition string) string {
	return `suites: [{name: report, endpoints: [{name: a, url: "http://WEB` + first + `", store: {v: "[BODY].` + field + `"}},
  {name: b, url: "http://WEB` + second + `", conditions: ["` + condition + `"]}]}]`
}

func kumaInJSON(keyword string, inverted bool) string {
	return kumaSearches("/indented", fmt.Sprintf(`"keyword": %q, "invertKeyword": %t`, keyword, inverted))
}

func upptimeSite(keys string) string { return "sites: [{name: a, " + keys + "}]" }

// meanings are about what looks the same in the other tool, and means something else.
var meanings = map[string]verdict{
	"braces in a body": {"gatus", `endpoints: [{name: a, url: "http://WEB/json", method: POST, headers: {Content-Type: application/json},
  body: '{"query": "{{host}} {{ a.b }} {{!c}} {{secret.d}}"}', conditions: ["[BODY] == pat({?host}? {? a.b }? {?!c}? {?secret.d}?)", "[BODY] != a"]}]`, up},
	"braces in a condition":     {"gatus", `endpoints: [{name: a, url: "http://WEB/stock", conditions: ["[BODY].title == {{node}}"]}]`, up},
	"braces with a step's name": {"gatus", gatusStores(`url: "http://WEB/json", method: POST, headers: {Content-Type: application/json}, body: '{"query": "{{id}} [CONTEXT].id"}', conditions: ["[BODY] == pat(??id?? 12)"]`), up},
	"a stored URL":              {"gatus", gatusStores(`url: "[CONTEXT].next", conditions: ["[BODY].queue == 7"]`), up},
	"a number in a text":        {"gatus", gatusWants("[BODY].id > 11"), up},
	"Kuma compares it, too":     {"kuma", kumaAsks("id", "<", "13"), up},
	"an empty page lacks it":    {"gatus", `endpoints: [{name: a, url: "http://WEB/", conditions: ["[BODY] != pat(*a*)", "[BODY] != pat(*b*)"]}]`, up},
	"Kuma asks for HTML":        {"kuma", kumaSearches("/accept", `"keyword": "text/html"`), up},
	"unless it is told not to":  {"kuma", kumaSearches("/accept", `"keyword": "text/html", "headers": "{\"accept\": \"text/plain\"}"`), down},
	"an escaped keyword":        {"kuma", kumaSearches("/stock", `"keyword": "Störung <a/b> 🔥", "invertKeyword": true`), down},
	"it has to stay on TLS":     {"prometheus", probed("https://TLS/plain?to=WEB", "{prober: http, http: {fail_if_not_ssl: true, tls_config: {insecure_skip_verify: true}}}"), down},
	"and does":                  {"prometheus", probed("https://TLS/", "{prober: http, http: {fail_if_not_ssl: true, tls_config: {insecure_skip_verify: true}}}"), up},
	"no certificate at the end": {"gatus", `endpoints: [{name: a, url: "https://TLS/plain?to=WEB", client: {insecure: true}, conditions: ["[CERTIFICATE_EXPIRATION] > 48h"]}]`, down},
	"a header in small letters": {"nagios", nagiosRuns("check_http -H WEB -u /lines -d 'content-type: text/plain'"), up},
	"only its name":             {"nagios", nagiosRuns("check_http -H WEB -u /lines -d content-type"), up},
	"the case of its value":     {"nagios", nagiosRuns("check_http -H WEB -u /lines -d 'Content-Type: TEXT'"), down},

	"a keyword across lines":    {"kuma", kumaInJSON(`{"well":true,"errors":[]`, false), up},
	"from inside of a text":     {"kuma", kumaInJSON(`b","c/d"]`, false), up},
	"a keyword without quotes":  {"kuma", kumaInJSON(`:[]`, true), down},
	"blanks in a text count":    {"kuma", kumaInJSON(`["a,b"`, false), down},
	"null differs from nothing": {"kuma", kumaAsks("errors", "!=", "some"), down},
	"a text made a number":      {"kuma", strings.Replace(kumaAsks("$number(s)", "==", "12"), "/health", "/indented", 1), up},
	"a stored number is a text": {"gatus", gatusCompares("/stock", "count", "/health", "[BODY].id == [CONTEXT].v"), up},
	"a stored text is a number": {"gatus", gatusCompares("/health", "id", "/stock", "[CONTEXT].v == [BODY].count"), up},
	"a stored true is a text":   {"gatus", gatusCompares("/health", "ok", "/indented", "[BODY].flag == [CONTEXT].v"), up},
	"a stored text is true":     {"gatus", gatusCompares("/indented", "flag", "/health", "[BODY].ok == [CONTEXT].v"), up},
	"another stored value":      {"gatus", gatusCompares("/stock", "count", "/health", "[BODY].queue == [CONTEXT].v"), down},
	"a field that is missing":   {"gatus", gatusCompares("/stock", "count", "/health", "[BODY].none == [CONTEXT].v"), down},
	"only the type differs":     {"gatus", gatusCompares("/health", "id", "/stock", "[BODY].count != [CONTEXT].v"), down},

	"Upptime follows redirects": {"upptime", upptimeSite(`url: "http://WEB/moved"`), down},
	"but not for ever":          {"upptime", upptimeSite(`url: "http://WEB/loop"`), down},
	"or not at all":             {"upptime", upptimeSite(`url: "WEB/moved", maxRedirects: 0`), up},
	"its statuses":              {"upptime", upptimeSite(`url: "http://WEB/private", expectedStatusCodes: [401, "200"]`), up},
	"its body is no POST":       {"upptime", upptimeSite(`url: "http://WEB/get", body: a=b`), up},
	"its secret in a header":    {"upptime", upptimeSite(`url: "http://WEB/key", headers: ["X-Api-Key: $API_TOKEN"]`), up},
	"its secret in a query":     {"upptime", upptimeSite(`url: "http://WEB/any?$top=1&a=$API_TOKEN"`), up},
	"its text for down":         {"upptime", upptimeSite(`url: "http://WEB/health", __dangerous__body_down: DOWN`), down},
	"its text for up":           {"upptime", upptimeSite(`url: "http://WEB/health", __dangerous__body_down_if_text_missing: queue`), up},
	"degraded is a warning":     {"upptime", upptimeSite(`url: "http://WEB/health", __dangerous__body_degraded: DOWN`), 1},
	"and so is slow":            {"upptime", upptimeSite(`url: "http://WEB/slow", maxResponseTime: 1`), 1},
	"it verifies certificates":  {"upptime", upptimeSite(`url: "https://TLS"`), down},
	"unless it is insecure":     {"upptime", upptimeSite(`url: "https://TLS", __dangerous__insecure: true`), up},
	"ssl only reads the date":   {"upptime", upptimeSite(`check: ssl, url: TLS`), up},
	"its port":                  {"upptime", upptimeSite(`check: tcp-ping, url: 127.0.0.1, port: PORT, maxResponseTime: 9000`), up},
}

// What can't be converted with the same meaning is named.
func TestDifferencesAreNamed(t *testing.T) {
	t.Parallel()
	mustKeep(t, map[string]kept{
		"a field in any entry":      {"kuma", kumaAsks("$exists(nodes.error)", "==", "false"), []string{"todo input:1 a: ", "every entry"}},
		"any JSON query":            {"kuma", kumaAsks("$count(db[a=1])", "==", "0"), []string{"a filter a list: a\n"}},
		"a condition on JSON":       {"gatus", gatusWants("[BODY].queue < 5"), []string{"fractions count: a\n"}},
		"a keyword in JSON":         {"kuma", kumaSearches("/", `"keyword": "grün"`), []string{"Kuma did: a\n"}},
		"a keyword with blanks":     {"kuma", kumaInJSON(`"well": true`, true), []string{"without them: a\n"}},
		"a keyword with a number":   {"kuma", kumaInJSON(`"n":1}`, false), []string{"1.0 as 1: a\n"}},
		"a long keyword":            {"kuma", kumaInJSON(strings.Repeat(`"a":[],`, 40), false), []string{"a: its keyword is long"}},
		"a sentence needs no note":  {"kuma", kumaInJSON(`Hello, "friend": come in`, false), []string{"- -s\n", "!keywords"}},
		"a piece of a number":       {"kuma", kumaAsks("queue", "contains", "7"), []string{"true and false: a\n"}},
		"a longer number":           {"kuma", kumaAsks("queue", "==", "7.0"), []string{"in the answer: a\n"}},
		"two fields":                {"gatus", gatusWants("[BODY].id == [BODY].queue"), []string{"they were: a\n"}},
		"a spelling of a number":    {"gatus", gatusWants("[BODY].queue == 007"), []string{"1000000: a\n"}},
		"the length of a number":    {"gatus", gatusWants("len([BODY].queue) == 1"), []string{"other value: a\n"}},
		"a stored path":             {"gatus", gatusStores(`url: "http://WEB/[CONTEXT].next"`), []string{"as it was: report\n"}},
		"a value that no step uses": {"gatus", gatusStores(`url: "http://WEB/"`), []string{"a list or an object: report\n"}},
		"a reply to a body":         {"gatus", `endpoints: [{name: a, url: "tcp://a.test:1", body: PING, conditions: ["[CONNECTED] == true"]}]`, []string{"a: Gatus waited for a reply"}},
		"a record for Gatus":        {"gatus", `endpoints: [{name: a, url: 192.0.2.1, dns: {query-name: a.test}, conditions: ["[DNS_RCODE] == NOERROR"]}]`, []string{"without one: a\n"}},
		"a record for a module":     {"prometheus", probed("192.0.2.1", "{prober: dns, dns: {query_name: a.test, query_type: SOA}}"), []string{"without one: 192.0.2.1\n"}},
		"an expired certificate":    {"prometheus", probed("https://a.test", "{prober: http, http: {fail_if_not_ssl: true, tls_config: {insecure_skip_verify: true}}}"), []string{"verify it: https://a.test"}},
		"a long timeout":            {"gatus", `endpoints: [{name: a, url: "icmp://a.test", interval: 3s, client: {timeout: 15s}}]`, []string{"a: its timeout was 15s"}},
		"the usual timeout":         {"gatus", `endpoints: [{name: a, url: "icmp://a.test", interval: 3s}]`, []string{"a: its timeout was 10s"}},
		"a merged interval": {
			"gatus", `endpoints: [{name: a, url: "icmp://a.test"}, {name: b, url: "icmp://a.test", interval: 3s}]`, []string{"a: its timeout was 10s"},
		},
		"a schedule of Upptime":      {"upptime", upptimeSite(`url: a.test`) + "\nworkflowSchedule: {uptime: '7 */2 * * *'}", []string{"interval: 2h"}},
		"a port beside a URL":        {"upptime", upptimeSite(`url: "https://a.test", port: 8443`), []string{"only the port in the URL: a\n"}},
		"an uneven schedule":         {"upptime", upptimeSite(`url: a.test`) + "\nworkflowSchedule: {uptime: '0 8 * * 1'}", []string{"is no interval"}},
		"the timeout of UptimeRobot": {"uptimerobot", "Type,URL\nHTTP,https://a.test\n", []string{"timeout: 30s"}},
	})
}

// Older versions of Uptime Kuma lack tables and columns, and stored the times of maintenance in UTC.
func TestOlderKumaDatabases(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{"kuma-1.10.db": "alert.d/ops@example.com", "kuma-1.19.db": "daily 02:00 to 03:00 UTC"} {
		data, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		r, err := KumaDatabase(Options{Zone: "Europe/Berlin"}, name, bytes.NewReader(data), int64(len(data)), nil)
		if got := everything(r, err); !strings.Contains(got, "hosts.d/shop.example.com/https") || !strings.Contains(got, want) || len(r.Look) > 0 {
			t.Errorf("%s: want %q in\n%s", name, want, got)
		}
	}
}
