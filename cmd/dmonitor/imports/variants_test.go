package imports

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func gatusSends(path, keys string) string {
	return `endpoints: [{name: "http://WEB` + path + `", url: "http://WEB` + path + `", conditions: ["[STATUS] == 200"], ` + keys + "}]"
}

func probedBy(path, keys string) string {
	return probed("http://WEB"+path, "{prober: http, http: {"+keys+"}}")
}

// moreVerdicts are about tokens in other places, and about expressions.
var moreVerdicts = map[string]verdict{
	"a token in a path":              {"gatus", gatusSends("/bot12:hunter2-hunter2/me", ""), up},
	"a token under any name":         {"gatus", gatusSends("/any?code=hunter2Xy9aB3dE5fG7hJ1kL==", ""), up},
	"a token in any header":          {"gatus", gatusSends("/any", "headers: {X-Access: Bearer hunter2}"), up},
	"a password in an odd header":    {"gatus", gatusSends("/any", "headers: {X-Door: hunter2}"), up},
	"a token in any field":           {"gatus", gatusSends("/any", `method: POST, body: '{"code": "hunter2Xy9aB3dE5fG7hJ1kL"}'`), up},
	"a secret that is wanted":        {"gatus", strings.Replace(gatusWants("[BODY].api_key == hunter2"), "/health", "/echo", 1), up},
	"a secret that is missing":       {"gatus", gatusWants("[BODY].status == ${API_TOKEN}"), down},
	"a secret in the page":           {"gatus", strings.Replace(gatusWants("[BODY] == pat(*${API_TOKEN}*)"), "/health", "/echo", 1), up},
	"a login without a scheme":       {"prometheus", probed("bob:hunter2@WEB/key", "{prober: http}"), up},
	"a secret header of a module":    {"prometheus", probedBy("/any", "http_headers: {X-Id: {secrets: [hunter2]}}"), up},
	"a login in -k":                  {"nagios", nagiosRuns("check_http -H WEB -u /key -k 'Authorization: Basic Ym9iOmh1bnRlcjI='"), up},
	"a token in -k":                  {"nagios", nagiosRuns("check_http -H WEB -u /any -k 'X-Api-Key: hunter2' -R '^FINE$' -w 5 -c 9"), up},
	"its text counts":                {"nagios", nagiosRuns("check_http -H WEB -u '/any?token=hunter2' -s other"), down},
	"its status 4xx is down":         {"nagios", nagiosRuns("check_http -H WEB -u /missing -P 'user=a&password=hunter2'"), 2},
	"the ends of a word":             {"nagios", nagiosRuns(`check_http -H WEB -u /health -r '\<queue\>'`), up},
	"two fields that differ":         {"gatus", gatusWants("[BODY].parts[0].status == [BODY].parts[1].status"), down},
	"two fields that are the same":   {"gatus", gatusWants("[BODY].parts[0].status == [BODY].status"), up},
	"two fields that are missing":    {"gatus", gatusWants("[BODY].a == [BODY].b"), down},
	"a query that compares":          {"kuma", kumaAsks(`status = "UP"`, "==", "true"), down},
	"a comparison that is false":     {"kuma", kumaAsks("queue <= 5", "==", "false"), up},
	"all comparisons hold":           {"kuma", kumaAsks(`ok = true and $count(parts[name="db"]) = 1 and $exists(id)`, "==", "true"), up},
	"the last comparison counts":     {"kuma", kumaAsks(`ok = true and $contains(status, "UP")`, "==", "true"), down},
	"a filter for others":            {"kuma", kumaAsks(`$count(parts[status!="UP"])`, "==", "0"), down},
	"a query in any case":            {"kuma", kumaAsks("$lowercase(status)", "==", "down"), up},
	"CEL that has to hold":           {"prometheus", probedBy("/health", `fail_if_body_json_not_matches_cel: "body.ok == true && body.status == 'UP'"`), down},
	"CEL that must not hold":         {"prometheus", probedBy("/health", `fail_if_body_json_matches_cel: "body.queue > 7 || body.parts[1].status != 'UP'"`), up},
	"a header that mustn't be there": {"prometheus", probedBy("/", `fail_if_header_matches: [{header: Date, allow_missing: true, regexp: ".*"}]`), down},
	"a column of headers":            {"uptimerobot", "Type,URL,Custom HTTP Headers\nHTTP,http://WEB/key,\"{\"\"X-Api-Key\"\":\"\"hunter2\"\"}\"\n", up},
}

func talks(port, keys string) string { return probed("a.test:"+port, "{prober: tcp, tcp: {"+keys+"}}") }

// Settings are converted or named wherever people write them, and notes quote no secret.
func TestVariantsAreKept(t *testing.T) {
	t.Parallel()
	const noted = "its arguments contain a secret"
	mustKeep(t, map[string]kept{
		"a name that is a URL":    {"kuma", strings.Replace(kumaMonitor(`"active": false`), `"a"`, `"http://bob:hunter2@a.test/?token=hunter2"`, 1), []string{"paused", "!hunter2"}},
		"a webhook as a contact":  {"uptimerobot", "Type,URL,Contacts\nPing,a.test,a@example.com https://chat.test/hunter2\n", []string{"https://chat.test/", "!hunter2"}},
		"names beside addresses":  {"uptimerobot", "Type,URL,Contacts\nPing,a.test,\"Ops (ops@example.com), Ann - ann@example.com\"\n", []string{"2 recipients", "!todo"}},
		"a status in other words": {"uptimerobot", "Type,URL,Status\nPing,a.test,inactive\nPing,b.test,Seems Down\n", []string{`status "inactive"`, "!Seems"}},
		"times of a spreadsheet":  {"uptimerobot", "Type;URL;Interval\nPing;a.test;1.800,00\nPing;b.test;00:05:00\n", []string{"interval: 30m", "interval: 5m", "!look"}},
		"a community":             {"nagios", nagiosRuns("check_snmp -H 127.0.0.1 -C hunter2"), []string{noted}},
		"a token that stays":      {"nagios", nagiosRuns("check_http -H 127.0.0.1 -k 'X-Api-Key: hunter2' -m 100"), []string{noted}},
		"an option is no secret":  {"nagios", nagiosRuns("check_nrpe -H 127.0.0.1 -p -c load"), []string{"!" + noted}},
		"a secret and redirects":  {"gatus", `endpoints: [{name: a, url: "http://a.test", headers: {X-Key: abcd}}]`, []string{"apart from www. (write such a target in url): a.test"}},
		"a query with or":         {"kuma", kumaAsks(`a = 1 or b = 2`, "==", "true"), []string{"is not converted"}},
		"not all comparisons":     {"kuma", kumaAsks(`a = 1 and b = 2`, "==", "false"), []string{"is not converted"}},
		"IPv4 is preferred":       {"prometheus", probed("a.test", "{prober: icmp, icmp: {preferred_ip_protocol: ip4}}"), []string{`args: ["-4"]`, "only over IPv4"}},
		"but not for an address":  {"prometheus", probed("2001:db8::1", "{prober: icmp, icmp: {preferred_ip_protocol: ip4}}"), []string{"!-4"}},
		"STARTTLS": {
			"prometheus", talks("25", `query_response: [{expect: ^220}, {send: "EHLO a\r"}, {send: "STARTTLS\r"}, {expect: ^220}, {starttls: true}]`),
			[]string{"--starttls, smtp", "!look"},
		},
		"a greeting over TLS": {"prometheus", talks("995", `tls: true, query_response: [{expect: "^+OK"}]`), []string{"a.test/pop3s", "!look"}},
		"a version of SSH":    {"prometheus", talks("22", `query_response: [{expect: "^SSH-2.0-OpenSSH_9"}]`), []string{"expects ^SSH-2.0-OpenSSH_9"}},
		"bytes in base 64":    {"prometheus", talks("1", `query_response: [{send: !!binary AAAA}]`), []string{"query_response is not converted", "!AAAA"}},
		"many keys in JSON":   {"kuma", "{" + strings.Repeat(`"a": 1,`, maxKeys) + `"a": 1}`, []string{"keys in one place"}},
	})
}

// A variable without an end means what it means in Gatus, and doesn't make the effort grow with the square of the file.
func TestVariablesWithoutEnd(t *testing.T) {
	t.Parallel()
	if got, want := markVariables("${A} $${ "+strings.Repeat("${", maxYAML/2)+"$B"), unsetStart+"A"+unsetEnd+" ${ "+unsetStart+"B"+unsetEnd; got != want {
		t.Errorf("got %.100q, want %q", got, want)
	}
}

// A password in the environment of a plugin goes to secrets.d, and the script that starts the plugin passes it on.
func TestSecretVariableOfPlugin(t *testing.T) {
	t.Parallel()
	r, err := imported(Options{Node: "fra"}, "nagios", strings.Replace(nagiosRuns("printenv PGPASSWORD"), "$USER1$", "PGPASSWORD=hunter2 LANG=C /usr/bin", 1))
	if err != nil || len(r.Todo)+len(r.Look) > 0 {
		t.Fatalf("%s", notes(r, err))
	}
	mustHideSecrets(t, r)
	run, needs := mustBeValid(t, r.Files).Checks[0].Run.Unwrap()
	script := filepath.Join(t.TempDir(), "script")
	for _, f := range r.Files {
		if strings.HasPrefix(f.Path, pluginsDir) {
			err = os.WriteFile(script, f.Data, 0o600)
		}
	}
	if err != nil || len(needs) != 1 || !strings.Contains(everything(r, nil), "secrets.d/"+needs[0]+"\nhunter2") {
		t.Fatalf("%v: %s", err, everything(r, nil))
	}
	cmd := exec.CommandContext(t.Context(), "sh", append([]string{script}, run.Args...)...)
	cmd.Env = append(os.Environ(), "DMONITOR_SECRET_127_0_0_1_PGPASSWORD=hunter2")
	if out, err := cmd.Output(); string(out) != "hunter2\n" {
		t.Errorf("the plugin got %q, %v", out, err)
	}
}
