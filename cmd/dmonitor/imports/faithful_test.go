package imports

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins"
)

// service is what the imported checks ask.
func service(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	user, password, _ := r.BasicAuth()
	only := func(ok bool, text string) {
		if !ok {
			w.WriteHeader(http.StatusBadRequest)
		}
		fmt.Fprint(w, text)
	}
	var sent struct{ Password, Query string }
	_ = json.Unmarshal(body, &sent)
	switch r.URL.Path {
	case "/":
	case "/health":
		fmt.Fprint(w, `{"status": "DOWN", "parts": [{"name": "db", "status": "DOWN"}, {"name": "disk", "status": "UP"}], "queue": 7, "id": "12", "ok": true,
			"errors": null, "odd-name": {"a": "b/c"}}`)
	case "/bot12:hunter2-hunter2/me":
	case "/any":
		only(strings.Contains(fmt.Sprint(r.Header, r.URL)+string(body), "hunter2"), "fine")
	case "/echo":
		fmt.Fprint(w, `{"api_key": "hunter2"}`)
	case "/stock":
		fmt.Fprintf(w, `{"state": "St\u00F6rung \u003ca\/b\u003e \ud83d\udd25", "title": "{{node}}", "count": 12, "next": "http://%s/health"}`, r.Host)
	case "/indented":
		fmt.Fprint(w, "{\n  \"well\" : true,\n  \"errors\": [ ],\n  \"tags\": [\n    \"a, b\",\n    \"c\\/d\"\n  ],\n  \"flag\": \"true\",\n  \"n\": 12,\n  \"s\": \"12.0\"\n}\n")
	case "/accept":
		fmt.Fprint(w, r.Header.Get("Accept"))
	case "/plain":
		http.Redirect(w, r, "http://"+r.URL.Query().Get("to"), http.StatusFound)
	case "/slow":
		<-time.After(5 * time.Millisecond)
	case "/loop":
		http.Redirect(w, r, "/loop", http.StatusFound)
	case "/lines":
		fmt.Fprint(w, "first\nsecond\n")
	case "/moved":
		http.Redirect(w, r, "/missing", http.StatusFound)
	case "/private":
		w.WriteHeader(http.StatusUnauthorized)
	case "/json":
		only(r.Method == http.MethodPost && strings.Contains(r.Header.Get("Content-Type"), "json") && json.Valid(body), sent.Query)
	case "/get":
		only(r.Method == http.MethodGet, "")
	case "/key":
		only(r.Header.Get("X-Api-Key") == "hunter2" || r.URL.Query().Get("token") == "hunter2 &" || password == "hunter2" && user == "bob", "")
	case "/token":
		only(password == "hunter2" || sent.Password == `hunter2"` || strings.Contains(string(body), "client_secret=hunter2"), `{"access_token": "t1", "id": 5}`)
	case "/orders/5":
		only(r.Header.Get("Authorization") == "Bearer t1", `{"id": 5}`)
	default:
		if r.Host != "behind.proxy.test" {
			http.NotFound(w, r)
		}
	}
}

// listen returns the address of a port that says a text to everybody.
func listen(t *testing.T, text string) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			_, _ = io.WriteString(c, text)
			_ = c.(*net.TCPConn).CloseWrite()
			_, _ = io.Copy(io.Discard, c)
			_ = c.Close()
		}
	}()
	return l.Addr().String()
}

// runImported runs the one check of a result as a node does, and returns its exit code and output.
func runImported(t *testing.T, r Result) (int, string) {
	t.Helper()
	s := mustBeValid(t, r.Files)
	if len(s.Checks) != 1 {
		t.Fatalf("%d checks", len(s.Checks))
	}
	env := map[string]string{"DMONITOR_HOST": s.Checks[0].Host, "DMONITOR_NODE": "fra", "DMONITOR_TIMEOUT": "180"} // No server hangs.
	for _, f := range r.Files {
		if name, ok := strings.CutPrefix(f.Path, "secrets.d/"); ok {
			env[events.SecretVariable(name)] = strings.TrimSpace(string(f.Data))
		}
	}
	run, _ := s.Checks[0].Run.Unwrap()
	var out bytes.Buffer
	return plugins.Run(t.Context(), run.Plugin, run.Args, func(name string) string { return env[name] }, &out), out.String()
}

func gatusWants(conditions ...string) string {
	list, _ := json.Marshal(conditions)
	return `endpoints: [{name: a, url: "http://WEB/health", conditions: ` + string(list) + "}]"
}

func kumaMonitor(keys string) string {
	return `{"monitorList": [{"id": 1, "name": "a", "type": "http", "active": true, ` + keys + "}]}"
}

func kumaAsks(path, operator, value string) string {
	return strings.Replace(kumaMonitor(fmt.Sprintf(`"url": "http://WEB/health", "jsonPath": %q, "jsonPathOperator": %q, "expectedValue": %q`, path, operator, value)),
		`"http"`, `"json-query"`, 1)
}

func probed(target, module string) string {
	return `scrape_configs: [{job_name: a, metrics_path: /probe, params: {module: [m]}, static_configs: [{targets: ["` + target + `"]}]}]` +
		"\n=== blackbox.yml\nmodules: {m: " + module + "}"
}

func nagiosRuns(command string) string {
	return "define command {\ncommand_name c\ncommand_line $USER1$/" + command + "\n}\ndefine host {\nhost_name 127.0.0.1\n}\n" +
		"define service {\nhost_name 127.0.0.1\nservice_description s\ncheck_command c\n}\n"
}

const up, down = 0, 2

type verdict struct {
	tool, text string
	want       int
}

// verdicts say what the other tool makes of the service, by the name of the rule.
var verdicts = map[string]verdict{
	"a field is not one of the same name below": {"gatus", gatusWants("[BODY].status == UP"), down},
	"a field in a list":                         {"gatus", gatusWants("[BODY].parts[1].status == UP", "[BODY].odd-name.a == pat(b*c)"), up},
	"numbers are compared as texts":             {"gatus", gatusWants("[BODY].id == 12", "[BODY].queue == 7", "[BODY].ok == true", "[BODY].queue != 8"), up},
	"also if they have to differ":               {"gatus", gatusWants("[BODY].id != 12"), down},
	"a limit":                                   {"gatus", gatusWants("5 > [BODY].queue"), down},
	"lengths":                                   {"gatus", gatusWants("len([BODY].parts) == 2", "len([BODY].status) == 4", "len([BODY]) > 0"), up},
	"null is not there":                         {"gatus", gatusWants("has([BODY].errors) == false", "has([BODY].none) == false", "has([BODY].id) == true"), up},
	"a field that must not be there":            {"gatus", gatusWants("has([BODY].queue) == false"), down},
	"a field that has to be there":              {"gatus", gatusWants("has([BODY].none) == true"), down},
	"one of some values":                        {"gatus", gatusWants("[BODY].status == any(UP, DOWN)", "[STATUS] == pat(2*)", "[IP] == 127.0.0.1"), up},
	"the second text counts, too":               {"gatus", gatusWants("[BODY] == pat(*queue*)", "[BODY] == pat(*missing*)"), down},
	"a text that must not be there":             {"gatus", gatusWants("[BODY] != pat(*DOWN*)"), down},
	"without a condition, any status is good":   {"gatus", `endpoints: [{name: a, url: "http://WEB/missing", conditions: ["[CONNECTED] == true"]}]`, up},
	"a port that has to be closed":              {"gatus", `endpoints: [{name: a, url: "tcp://TCP", conditions: ["[CONNECTED] == false"]}]`, down},
	"a port that says something else":           {"gatus", `endpoints: [{name: a, url: "tcp://TCP", body: "PING\r\n", conditions: ["[BODY] == pat(*PONG*)"]}]`, down},
	"a port that says the right thing":          {"gatus", `endpoints: [{name: a, url: "tcp://TCP", body: "PING\r\n", conditions: ["[BODY] == pat(*LOAD*)"]}]`, up},
	"GraphQL":                                   {"gatus", `endpoints: [{name: a, url: "http://WEB/json", method: POST, graphql: true, body: "{a \"b\"}", conditions: ['[BODY] == {a "b"}']}]`, up},
	"a token in a header":                       {"gatus", `endpoints: [{name: a, url: "http://WEB/key", headers: {X-Api-Key: hunter2}, conditions: ["[STATUS] == 200"]}]`, up},
	"a token in a variable":                     {"gatus", `endpoints: [{name: a, url: "http://WEB/key", headers: {X-Api-Key: ${API_TOKEN}}, conditions: ["[STATUS] == 200"]}]`, up},
	"a token in a query":                        {"gatus", `endpoints: [{name: a, url: "http://WEB/key?a=b&token=hunter2%20%26", conditions: ["[STATUS] == 200"]}]`, up},
	"a login in a URL":                          {"gatus", `endpoints: [{name: a, url: "http://bob:hunter2@WEB/key", conditions: ["[STATUS] == 200"]}]`, up},
	"and with JSON":                             {"gatus", `endpoints: [{name: a, url: "http://bob:hunter2@WEB/token", conditions: ["[STATUS] == 200", "[BODY].id > 1"]}]`, up},
	"a proxy":                                   {"gatus", `endpoints: [{name: a, url: "http://behind.proxy.test/a", client: {proxy-url: "http://WEB"}, conditions: ["[STATUS] == 200"]}]`, up},
	"OAuth": {"gatus", `endpoints: [{name: a, url: "http://WEB/orders/5", conditions: ["[STATUS] == 200"],
  client: {oauth2: {token-url: "http://WEB/token", client-id: a, client-secret: hunter2}}}]`, up},
	"a suite": {"gatus", `suites: [{name: a, context: {user: bob}, endpoints: [
  {name: in, url: "http://WEB/token", method: POST, body: '{"user": "[CONTEXT].user", "password": "hunter2\""}', conditions: ["[STATUS] == 200"],
    store: {token: "[BODY].access_token", id: "[BODY].id"}},
  {name: get, url: "http://WEB/orders/[CONTEXT].id", headers: {Authorization: "Bearer [CONTEXT].token"},
    conditions: ["[STATUS] == 200", "[BODY].id == [CONTEXT].id"]}]}]`, up},
	"a body is JSON":              {"kuma", kumaMonitor(`"url": "http://WEB/json", "method": "POST", "body": "{}"`), up},
	"a body makes no POST":        {"kuma", kumaMonitor(`"url": "http://WEB/get", "method": "GET", "body": "{}"`), up},
	"no redirects":                {"kuma", kumaMonitor(`"url": "http://WEB/moved", "maxredirects": 0, "accepted_statuscodes": ["300-399"]`), up},
	"a secret of OAuth in a form": {"kuma", kumaMonitor(`"url": "http://WEB/orders/5", "authMethod": "oauth2-cc", "oauth_token_url": "http://WEB/token", "oauth_client_id": "a", "oauth_client_secret": "hunter2", "oauth_auth_method": "client_secret_post"`), up},
	"a keyword in JSON":           {"kuma", strings.Replace(kumaMonitor(`"url": "http://WEB/health", "keyword": "{\"name\":\"db\",\"status\""`), `"http"`, `"keyword"`, 1), up},
	"an upside down port":         {"kuma", strings.Replace(kumaMonitor(`"hostname": "127.0.0.1", "port": PORT, "upsideDown": true`), `"http"`, `"port"`, 1), down},
	"a query":                     {"kuma", kumaAsks("status", "==", "UP"), down},
	"a query with a filter":       {"kuma", kumaAsks(`parts[name="disk"].status`, "==", "UP"), up},
	"a query with a limit":        {"kuma", kumaAsks("$.queue", "<", "5"), down},
	"a query that counts":         {"kuma", kumaAsks("$count(parts)", ">=", "2"), up},
	"the statuses of a module":    {"prometheus", probed("http://WEB/private", "{prober: http, http: {valid_status_codes: [200, 401]}}"), up},
	"its body makes no POST":      {"prometheus", probed("http://WEB/get", "{prober: http, http: {body: a}}"), up},
	"^ is the start of the page":  {"prometheus", probed("http://WEB/lines", "{prober: http, http: {fail_if_body_not_matches_regexp: [^second]}}"), down},
	"every pattern counts":        {"prometheus", probed("http://WEB/lines", "{prober: http, http: {fail_if_body_not_matches_regexp: [first], fail_if_body_matches_regexp: [second]}}"), down},
	"a header of the answer":      {"prometheus", probed("http://WEB/lines", "{prober: http, http: {fail_if_header_not_matches: [{header: Content-Type, regexp: json}]}}"), down},
	"it has to lead to TLS":       {"prometheus", probed("http://WEB/", "{prober: http, http: {fail_if_not_ssl: true}}"), down},
	"a greeting":                  {"prometheus", probed("TCP", `{prober: tcp, tcp: {query_response: [{expect: '^\+OK'}]}}`), down},
	"targets are rewritten": {"prometheus", strings.Replace(probed("http://WEB/;front", "{prober: http}"), "static_configs", `relabel_configs: [
  {source_labels: [__address__], regex: "(.*);.*", target_label: instance}, {source_labels: [instance], target_label: __param_target}], static_configs`, 1), up},
	"a port in -H":                {"nagios", nagiosRuns("check_http -H WEB"), up},
	"a whole URL in -u":           {"nagios", nagiosRuns("check_http -H 127.0.0.1 -p PORT -u http://WEB/get"), up},
	"a status line in -e":         {"nagios", nagiosRuns("check_http -H WEB -u /private -e 'HTTP/1.1 401'"), up},
	"-e follows no redirect":      {"nagios", nagiosRuns("check_http -H WEB -u /moved -f follow -e 302"), up},
	"a login in -a":               {"nagios", nagiosRuns("check_http -H WEB -u /key -a bob:hunter2"), up},
	"any certificate is accepted": {"nagios", nagiosRuns("check_http -H TLS -S"), up},
	"-C doesn't ask for the page": {"nagios", nagiosRuns("check_http -H TLS -u /missing -C 14"), up},
	"a keyword in any case":       {"uptimerobot", "Type,URL,Keyword Type,Keyword Value,Keyword Case Type\nKeyword,http://WEB/lines,not exists,SECOND,1\n", up},
	"a keyword that means down":   {"uptimerobot", "Type,URL,Keyword Type,Keyword Value\nKeyword,http://WEB/lines,exists,second\n", down},
}

// An imported check says of a real server what the other tool says of it, and needs no note. Its secrets are only in secrets.d.
func TestSameVerdict(t *testing.T) {
	t.Parallel()
	web, overTLS := httptest.NewServer(http.HandlerFunc(service)), httptest.NewTLSServer(http.HandlerFunc(service))
	t.Cleanup(web.Close)
	t.Cleanup(overTLS.Close)
	_, port, _ := net.SplitHostPort(web.Listener.Addr().String())
	places := strings.NewReplacer("WEB", web.Listener.Addr().String(), "TLS", overTLS.Listener.Addr().String(), "TCP", listen(t, "-LOADING\r\n"), "PORT", port)
	all := maps.Clone(verdicts)
	maps.Copy(all, moreVerdicts)
	maps.Copy(all, meanings)
	for name, c := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r, err := imported(Options{Node: "fra", Macros: map[string]string{"API_TOKEN": "hunter2"}}, c.tool, places.Replace(c.text))
			r.Todo = slices.DeleteFunc(r.Todo, func(n Note) bool { return c.tool == "upptime" && n.Name == "notifications" })
			if err != nil || len(r.Todo)+len(r.Look)+len(r.Programs) > 0 {
				t.Fatalf("%s", notes(r, err))
			}
			mustHideSecrets(t, r)
			if got, out := runImported(t, r); got != c.want || strings.Contains(out, "hunter2") && strings.Contains(c.text, "/echo") {
				t.Errorf("exit code %d, want %d: %s\n%s", got, c.want, out, everything(r, nil))
			}
		})
	}
}

// everything returns the notes and the files of a result.
func everything(r Result, err error) string {
	text := string(notes(r, err))
	for _, f := range r.Files {
		text += fmt.Sprintf("== %s\n%s", f.Path, f.Data)
	}
	return text
}

func define(kind string, lines ...string) string {
	return "define " + kind + " {\n" + strings.Join(lines, "\n") + "\n}\n"
}

var nagiosBase = define("command", "command_name alive", "command_line $USER1$/check_ping -H $HOSTADDRESS$ -w 3000,80% -c 5000,100%") +
	define("command", "command_name sms", "command_line /usr/bin/sms $CONTACTPAGER$") +
	define("contact", "contact_name ann", "email ann@example.com") + define("contact", "contact_name bob", "email bob@example.com") +
	define("host", "host_name cam", "address 192.0.2.2", "check_command alive", "contacts ann", "notification_interval 30")

func nagiosPing(lines ...string) string {
	return nagiosBase + define("service", append([]string{"host_name cam", "service_description Ping", "check_command alive"}, lines...)...)
}

const mailInKuma = `"notificationList": [{"id": 1, "name": "m", "config": "{\"type\": \"smtp\", \"smtpTo\": \"Ops <ops@example.com>\"}"}], `

type kept struct {
	tool, text string
	want       []string
}

// keeps are inputs with what their notes and files have to have. A text that begins with ! must not be there.
var keeps = map[string]kept{
	"a silent service doesn't silence its host": {"nagios", nagiosPing("notifications_enabled 0"), []string{"alert.d/ann@example.com\n", "remind: 30m", "!hosts: off", "!look"}},
	"merged checks notify both":                 {"nagios", nagiosPing("contacts bob"), []string{"1 checks on", "alert.d/ann@example.com\n", "alert.d/bob@example.com\nwarnings: now"}},
	"a ping of something else isn't merged": {
		"nagios", nagiosBase + define("command", "command_name far", "command_line $USER1$/check_ping -H 192.0.2.9 -w 1,1% -c 2,2%") +
			define("service", "host_name cam", "service_description Far", "check_command far"), []string{"2 checks on", "recipients: [ann@example.com]"},
	},
	"only warnings":    {"nagios", nagiosPing("contacts bob", "notification_options w"), []string{"bob@example.com\nwarnings: now", "only of its warnings"}},
	"no warnings":      {"nagios", nagiosPing("contacts bob", "notification_options c,r"), []string{"alert.d/bob@example.com", "!warnings"}},
	"only recoveries":  {"nagios", nagiosPing("contacts bob", "notification_options r"), []string{"!alert.d/bob"}},
	"an escalation":    {"nagios", nagiosBase + define("hostescalation", "host_name cam", "contacts bob", "first_notification 3"), []string{"bob@example.com\nafter: 1h"}},
	"a missing person": {"nagios", nagiosPing("contacts eve", "contact_groups all"), []string{"contact eve is not in", "contactgroup all is not in"}},
	"another way than mail": {
		"nagios", nagiosPing("contacts eve") + define("contact", "contact_name eve", "email eve@example.com", "service_notification_commands sms"),
		[]string{"contact eve: Nagios notified it through sms"},
	},
	"names that differ in case":   {"nagios", nagiosBase + define("host", "host_name CAM", "address 192.0.2.3", "check_command alive"), []string{"192.0.2.2", "192.0.2.3"}},
	"an option that isn't known":  {"nagios", nagiosRuns("check_http -H 127.0.0.1 -M 5m"), []string{"plugin: nagios-http"}},
	"a URL for a proxy":           {"nagios", nagiosRuns("check_http -I 127.0.0.1 -u http://other.example.com/"), []string{"plugin: nagios-http"}},
	"a letter that differs":       {"nagios", nagiosRuns("check_mysql -H 127.0.0.1 -u a -p b -S -w 30"), []string{"plugin: nagios-mysql"}},
	"a loss that reaches a limit": {"nagios", nagiosRuns("check_ping -H 127.0.0.1 -w 100,20% -c 500,50%"), []string{`"100,19%", -c, "500,50%"`}},
	"a plugin without a host":     {"nagios", nagiosRuns("check_tcp -p 25"), []string{"it checks the old tool's own machine"}},
	"a group's notification": {
		"kuma", `{` + mailInKuma + `"monitorList": [{"id": 1, "name": "a", "type": "group", "notificationIDList": {"1": true}},
		{"id": 2, "name": "b", "type": "group", "parent": 1}, {"id": 3, "name": "c", "type": "ping", "hostname": "2001:db8::5:1", "parent": 2}]}`,
		[]string{"alert.d/ops@example.com\n==", "hosts.d/2001:db8::5:1/ping", "!look", "!todo"},
	},
	"the same monitor twice": {"kuma", `{` + mailInKuma + `"monitorList": [{"id": 1, "name": "a", "type": "ping", "hostname": "a.test", "interval": 300},
		{"id": 2, "name": "b", "type": "ping", "hostname": "a.test", "interval": 20, "notificationIDList": [1]}]}`, []string{"alert.d/ops@example.com\n==", "interval: 20s"}},
	"a domain":              {"kuma", kumaMonitor(`"url": "https://www.example.co.uk", "domainExpiryNotification": true`), []string{"hosts.d/example.co.uk/domain"}},
	"a private domain":      {"kuma", kumaMonitor(`"url": "https://nas.lan", "domainExpiryNotification": true`), []string{"!domain"}},
	"an upside down page":   {"kuma", kumaMonitor(`"url": "https://a.test", "upsideDown": true`), []string{"0 of 1", "upside down"}},
	"a query that computes": {"kuma", kumaAsks("$sum(parts.size)", "<", "5"), []string{"todo", "$sum(parts.size)"}},
	"joined files": {
		"gatus", "endpoints: [{name: a, url: 'icmp://a.test'}]\nendpoints: [{name: b, url: 'icmp://b.test'}]\n=== c.yaml\nendpoints: [{name: c, url: 'udp://c.test:1'}]",
		[]string{"2 of 3", "todo c.yaml:1 c"},
	},
	"a key twice":     {"gatus", "endpoints: [{name: a, url: 'icmp://a.test', url: 'icmp://b.test'}]", []string{"its setting url is not converted"}},
	"a text for keys": {"gatus", "endpoints: [{name: a, url: 'http://a.test', client: insecure, headers: a}]", []string{"setting client is", "setting headers is"}},
	"a template counts for each endpoint": {
		"gatus", "x: &x {headers: {A: b}}\nendpoints: [{<<: *x, name: a, url: 'http://a.test'}, {<<: *x, name: b, url: 'tcp://a.test:1'}]",
		[]string{" b: its setting headers", "! a: its setting"},
	},
	"variables": {
		"gatus", "endpoints: [{name: a, url: 'https://a.$ZONE/$$x'}, {name: b, url: 'https://b.$DOMAIN'}, {name: c, url: 'https://c.test', headers: {Authorization: 'Bearer ${T}'}}]",
		[]string{"hosts.d/a.example.org/https", "/$x", " b: the variable DOMAIN", " c: the variable T", "Bearer {{secret.t}}"},
	},
	"maintenance": {
		"gatus", `endpoints: [{name: a, url: "icmp://a.test", maintenance-windows: [{start: "3:30", duration: 40m, every: [Monday], timezone: Asia/Tokyo}]},
  {name: b, url: "icmp://b.test", maintenance-windows: [{start: "04:00", duration: 1h}]}, {name: c, url: "tcp://b.test:1"}]`,
		[]string{"a.test/_maintenance\nmon 03:30 for 40m Asia/Tokyo", " b: its maintenance daily 04:00", "!b.test/_maintenance"},
	},
	"a host that has to be down":    {"gatus", `endpoints: [{name: a, url: "icmp://a.test", conditions: ["[CONNECTED] == false"]}]`, []string{"0 of 1"}},
	"a condition on a port":         {"gatus", `endpoints: [{name: a, url: "tcp://a.test:1", conditions: ["[CERTIFICATE_EXPIRATION] > 1h"]}]`, []string{"EXPIRATION] > 1h is not"}},
	"an interval without a unit":    {"gatus", `endpoints: [{name: a, url: "icmp://a.test", interval: 5}]`, []string{"its interval 5 can't be read"}},
	"a domain's expiry":             {"gatus", `endpoints: [{name: a, url: "https://www.example.org", conditions: ["[DOMAIN_EXPIRATION] > 720h"]}]`, []string{`[-w, "30", -c, "30"]`}},
	"IPv6 without brackets":         {"gatus", `endpoints: [{name: a, url: "icmp://2001:db8::5:1"}]`, []string{"hosts.d/2001:db8::5:1/ping"}},
	"a host that is no name":        {"uptimerobot", "Type,URL\nPing,our router\n", []string{"0 of 1", "no name or address"}},
	"a port that is too large":      {"gatus", `endpoints: [{name: a, url: "tcp://a.test:99999"}, {name: b, url: "icmp://a.test"}]`, []string{"1 of 2", "would refuse"}},
	"the name in the header Host":   {"prometheus", probed("https://192.0.2.7:8443/a", "{prober: http, http: {headers: {Host: a.test}}}"), []string{"a.test/https", "-I, 192.0.2.7"}},
	"a body without a type":         {"gatus", `endpoints: [{name: a, url: "http://a.test", method: PUT, body: a}]`, []string{`Content-Type: ""`}},
	"IPv6 targets":                  {"prometheus", probed("2001:db8::5:1", "{prober: icmp}"), []string{"hosts.d/2001:db8::5:1/ping"}},
	"a module that is guessed":      {"prometheus", strings.Split(strings.Replace(probed("a.test", ""), "[m]", "[http_2xx]", 1), "\n===")[0], []string{"todo input:1 module http_2xx of job a", "1 of 1"}},
	"numbers of a spreadsheet":      {"uptimerobot", "Type;URL;Interval;Port\nPing;a.test;300;\nPort;2001:db8::5:1;1.800;8.080\n", []string{"interval: 5m", "interval: 30m", "2001:db8::5:1/tcp-8080"}},
	"an interval that is too short": {"uptimerobot", "Type,URL,Interval (sec)\nPing,a.test,1.8\n", []string{`its interval "1.8" can't be read`, "!interval: "}},
}

// What the other tool does is in the files, or else in the notes.
func TestNothingIsLost(t *testing.T) {
	t.Parallel()
	mustKeep(t, keeps)
}

func mustKeep(t *testing.T, all map[string]kept) {
	t.Helper()
	for name, c := range all {
		r, err := imported(Options{Macros: map[string]string{"ZONE": "example.org"}}, c.tool, c.text)
		mustBeValid(t, r.Files)
		got := everything(r, err)
		for _, want := range c.want {
			if text, never := strings.CutPrefix(want, "!"); strings.Contains(got, text) == never {
				t.Errorf("%s: want %q in\n%s", name, want, got)
			}
		}
	}
}

// The database of Uptime Kuma has proxies and maintenance, which a backup lacks.
func TestKumaTables(t *testing.T) {
	t.Parallel()
	all, err := parseJSON("", `{
		"monitor": [{"id": 1, "name": "all", "type": "group"}, {"id": 2, "name": "site", "type": "http", "url": "https://a.test", "parent": 1, "proxy_id": 3,
			"expiry_notification": 1}],
		"setting": [{"key": "tlsExpiryNotifyDays", "value": "[7,45,14]"}, {"key": "serverTimezone", "value": "\"Europe/Berlin\""}],
		"proxy": [{"id": 3, "protocol": "http", "host": "gate.test", "port": 3128, "auth": 1, "username": "bob", "password": "hunter2", "active": 1}],
		"maintenance": [
			{"id": 1, "title": "backup", "strategy": "recurring-weekday", "weekdays": "[0,3]", "start_time": "02:00:00", "end_time": "03:00", "timezone": "SAME_AS_SERVER"},
			{"id": 2, "title": "move", "strategy": "single", "start_date": "2030-01-02 22:00:00", "end_date": "2030-01-03 01:00:00", "timezone": "Asia/Tokyo"},
			{"id": 3, "title": "billing", "strategy": "cron", "cron": "0 0 1 * *"}],
		"monitor_maintenance": [{"monitor_id": 1, "maintenance_id": 1}, {"monitor_id": 2, "maintenance_id": 2}, {"monitor_id": 2, "maintenance_id": 3}]}`)
	if err != nil {
		t.Fatal(err)
	}
	tables := map[string][]*tree{}
	for _, table := range all.kids {
		tables[table.key] = table.kids
	}
	r := newKuma(Options{Zone: "UTC"}, "kuma.db").tables(tables)
	mustBeValid(t, r.Files)
	mustHideSecrets(t, r)
	for _, want := range []string{
		"sun,wed 02:00 to 03:00 Europe/Berlin # backup", "2030-01-02 22:00 to 2030-01-03 01:00 Asia/Tokyo # move", "its maintenance billing (cron) is not converted",
		"http://bob:{{secret.a-test-proxy}}@gate.test:3128", "certificate > 45d",
	} {
		if got := everything(r, nil); !strings.Contains(got, want) {
			t.Errorf("want %q in\n%s", want, got)
		}
	}
}
