package confdir

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/plugins/webcheck"
)

func parseWeb(text string) (events.Definition, Problems) {
	return parseCheck("f", []byte(text), events.Check{Host: "shop", Test: "health"}, Defaults{}, time.Time{})
}

func TestWebCheckBecomesArguments(t *testing.T) {
	t.Parallel()
	d, problems := parseWeb(`
steps:
  - capture: {token: $.token}
    json:
      user: "<{{node}}>"
      all: [1, "2", 1.5, 1e3, 007, True, null, {a: b}]
      text: |
        5
    post: /login
  - get: /orders
    always: true
    assert: count $.orders[*] > 0
    warn:
      - $.a == "b" # why
      - time < 1s
    json: '{"a": 1}'
ip: 6
insecure: false
headers:
  X-Number: 0x10
url: https://shop.example.com
`)
	want := []string{
		"--url=https://shop.example.com", "--header=X-Number: 0x10",
		"--step=POST /login", `--json={"user":"<{{node}}>","all":[1,"2",1.5,1e3,"007",true,null,{"a":"b"}],"text":"5\n"}`, "--capture=token from $.token",
		"--step=GET /orders", "--always=true", `--json={"a":1}`, "--assert=count $.orders[*] > 0", `--warn=$.a == "b"`, "--warn=time < 1s", "--ipv6",
	}
	if diff := cmp.Diff(want, d.Args); diff != "" || len(problems) > 0 || d.Plugin != webcheck.Plugin {
		t.Errorf("plugin %s, problems %v, args: %s", d.Plugin, problems, diff)
	}
}

// A file that keeps its secrets in secrets.d has nothing that looks like one.
func TestWebCheckLooksLikeNoSecret(t *testing.T) {
	t.Parallel()
	d, problems := parseWeb(`
url: https://shop.example.com
steps:
  - post: /login
    json: {password: "{{secret.shop}}"}
    capture: {token: $.token}
    assert: [$.token != "", length $.password == 8]
  - get: /orders?token={{token}}
    headers: {Authorization: "Bearer {{token}}"}
    basic-auth: ann:{{secret.shop}}
`)
	if shown, _, masked := d.Shown(); masked || len(problems) > 0 {
		t.Error(shown.Args, problems)
	}
}

// The largest file stays within what all nodes accept on the bus, and its body arrives whole.
func TestLargestWebCheck(t *testing.T) {
	t.Parallel()
	body := strings.Repeat("€", webcheck.MaxSent/3)
	text := "url: /{{secret.a}}\nip: 4\nbody: " + body + "\nheaders:\n"
	for i := range webcheck.MaxEntries - 12 {
		text += fmt.Sprintf("  X-%d: a\n", i)
	}
	d, problems := parseWeb(text)
	if len(problems) > 0 {
		t.Fatal(problems.Err())
	}
	entries, _ := webcheck.Entries(d.Args)
	if c, mistakes := webcheck.New(entries); len(mistakes) > 0 || c.Steps[0].Request(&webcheck.Values{}).Body != body {
		t.Errorf("the body is not the same; %v", mistakes)
	}
	if _, problems := parseWeb(text + "  X: a\n"); len(problems) != 1 || !strings.Contains(problems[0].Message, "more than 56") {
		t.Errorf("one more header: %v", problems)
	}
}

// A URL that is only a path gets the address of each host, from its own file and from a group's.
func TestWebCheckOnItsHost(t *testing.T) {
	t.Parallel()
	dir := fstest.MapFS{}
	for name, text := range map[string]string{
		"groups.d/web/hosts": "a\nb\n", "groups.d/web/shared": "url: /health", "groups.d/web/named": "url: http://$HOST:81/",
		"hosts.d/a/_host": "address: 192.0.2.1", "hosts.d/a/own": "url: /{{secret.key}}", "hosts.d/b/own": "url: /",
		"groups.d/six/hosts": "2001:db8::1\n", "groups.d/six/named": "url: http://$ADDRESS:81/$HOST",
	} {
		dir[name] = &fstest.MapFile{Data: []byte(text), ModTime: time.Unix(1, 0)}
	}
	s, problems := Read(dir, Defaults{})
	if len(problems) > 0 {
		t.Fatal(problems.Err())
	}
	got := map[string]string{}
	for _, d := range s.Checks {
		got[d.Check.String()] = d.Args[len(d.Args)-1]
	}
	want := map[string]string{
		"a/own": "--host=192.0.2.1", "a/shared": "--host=192.0.2.1", "a/named": "--url=http://a:81/",
		"b/own": "--host=b", "b/shared": "--host=b", "b/named": "--url=http://b:81/",
		"2001:db8::1/named": "--url=http://[2001:db8::1]:81/2001:db8::1",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

// Each mistake is reported once, with its line. None repeats a password.
func TestMistakesInWebChecks(t *testing.T) {
	t.Parallel()
	const url, steps = "url: https://shop\n", "url: https://shop\nsteps:\n  - get: /a\n"
	for text, want := range map[string]string{
		"assert: status == 200":        "f:1: assert: only a web check has this key",
		"url: shop/health":             "f:1: url: must begin with https://",
		"url:\nassert: time < 1s":      "f:1: url: has no value",
		"url: https://a:hunter2@shop":  "f:1: url: has a login",
		"url: https://bücher.example":  "Punycode",
		"url: https://shop:99999":      `"99999" is not a port`,
		"url: https://$HOST/":          "is not a host; write {{host}}",
		url + "body: '{{secret:a}}'":   "f:2: body: {{secret:a}} is not known here",
		url + "body: '{{secret.a b}}'": `f:2: body: "a b" is not the name of a secret`,
		url + "body: '{{word}}'":       "to send this text, write {{!word}}",
		url + "headers:\n  A: “b”":     "f:3: headers: \"A\": a value is in typographic quotes",
		url + "json: {a: „b“}":         "f:2: json: a value is in typographic quotes",
		"url: https://{{secret.a}}/":   "can't be part of the host's name",
		"url: /100%":                   "write %25",
		"url: http://a/{{secret.a}}":   "f:1: url: a secret would be sent without TLS; use https, or allow it with cleartext: true",
		url + "plugin: http":           "f:2: plugin: can't be used with url",
		url + "asert: time < 1s":       "f:2: unknown key \"asert\"; did you mean assert?",
		url + "assert: []":             "f:2: assert: the list is empty",
		url + "method: GET /":          "f:2: method: \"GET /\" is not a method",
		url + "body: a\njson: [1]":     "f:3: json: a request has only one body",
		url + "json: word":             "f:2: json: want keys with values",
		url + "json: {a: 1, a: 2}":     `f:2: json: "a" is there twice`,
		url + "json: {a: {{node}}}":    "f:2: YAML takes this {{ for a bracket",
		url + "body: {{node}}":         "f:2: YAML takes this {{ for a bracket",
		url + "body: '{{secrets.a}}'":  "f:2: body: {{secrets.a}} is not known here",
		url + "body: '{{secret.A}}'":   `f:2: body: "A" is not the name of a secret`,
		url + "headers: [a]":           "f:2: headers: want names with values",
		url + "headers: {a: b, A: c}":  "f:2: headers: A is there twice",
		url + "headers: {a b: c}":      "is not the name of a header",
		url + "basic-auth: a:hunter2":  "f:2: basic-auth: want a user, a colon, and a secret",
		url + "proxy: proxy:3128":      "f:2: proxy: must begin with http://",
		url + "redirects: many":        "f:2: redirects: \"many\" is not a number",
		url + "ca-file: ca.pem":        "f:2: ca-file: \"ca.pem\" is not the full path",
		url + "address: a/b":           "f:2: address: ",
		url + "assert: [$.a[0] == 1]":  "put a value with a bracket or a comma in quotes",
		url + "body: {a: 1}":           "write json instead of body",
		url + "client-key: /a":         "f:2: client-key: the certificate is missing",
		url + "ip: 5":                  "f:2: ip: ",
		url + "steps: /a":              "f:2: steps: want a list of requests",
		steps + "assert: time < 1s":    "f:4: assert: this check has steps; move it into the step",
		steps + "    post: /b":         "f:4: steps: this step has get and post",
		steps + "  - always: true":     "f:4: steps: this step has no request",
		steps + "  - GET: /b":          `f:4: unknown key "GET"; did you mean get?`,
		steps + "  - get: b":           "f:4: get: must begin with",
		steps + "    capture: {a: id}": `f:4: capture: "id" is no subject`,

		url + "headers:\n  A: b\n  X-Key: {{secret.a}}":                                    "f:4: YAML takes this {{ for a bracket",
		url + "assert:\n  - time < 1s\n\n  # why\n  - $.a == UP":                           `f:6: assert: "UP" is not a value`,
		url + "warn:\n  - body contains \"a #1\"":                                          "put the whole condition in quotes",
		url + "warn:\n  - body contains \"a: 1\"":                                          "f:3: warn: want a value or a list of values, not further keys; see the indentation; put a value with ': ' in quotes",
		url + "method: head\nassert: body == 'a'":                                          "f:3: assert: the answer to HEAD has no body",
		url + "proxy: http://p\neach-address: true":                                        "f:3: each-address: can't be used with proxy",
		url + "proxy: http://a:hunter2@p":                                                  "f:2: proxy: want a user, a colon, and a secret",
		url + "proxy: http://a:{{secret.p}}@p":                                             "f:2: proxy: its password would be sent without TLS",
		url + "body: " + strings.Repeat("x", webcheck.MaxSent+1):                           "f:2: body: 32769 bytes",
		url + "assert:\n" + strings.Repeat("  - time < 1s\n", 30):                          "f:31: assert: more than 28 conditions",
		steps + strings.Repeat("  - get: /a\n", 11):                                        "f:13: get: more than 10 steps",
		steps + "    capture: {a: $.a}\n    body: '{{a}}'":                                 "f:5: body: {{a}} is not known here",
		steps + "    body: '{{secret.a}}'\n    capture: {a: $.a}\n  - get: http://b/{{a}}": "f:6: get: a secret would be sent without TLS",
	} {
		_, problems := parseWeb(text)
		if len(problems) != 1 || !strings.Contains(problems[0].String(), want) || slices.ContainsFunc(problems, func(p Problem) bool {
			return strings.Contains(p.String(), "hunter2")
		}) {
			t.Errorf("%s\ngot  %v\nwant %s", events.Excerpt(text), problems.Err(), want)
		}
	}
}
