//go:build plugins

package plugins

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// alertmanagerWeb has a certificate, and the user "watch" with the password below.
const alertmanagerWeb = `
tls_server_config: {cert_file: %s, key_file: %s}
basic_auth_users: {watch: "$2b$04$APqM0KKLnpJhtNvEpZzZAOCZXuMb9AoyjoyAfTNz2X9ptqV8dI6N6"}
`

const webPassword = "open-Sesame-7"

// webRow is the file of a web check and the expected result.
type webRow struct {
	rule, file string
	exit       int
	want       string
}

// webChecks reads each file as a node does, and runs it with the secrets "right" and "wrong".
func webChecks(t *testing.T, rows []webRow) {
	t.Helper()
	binary, err := built()
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range rows {
		t.Run(r.rule, func(t *testing.T) {
			s, problems := confdir.Read(fstest.MapFS{"hosts.d/127.0.0.1/web": {Data: []byte(r.file), ModTime: time.Unix(1, 0)}}, confdir.Defaults{})
			if len(problems) > 0 {
				t.Fatal(problems.Err())
			}
			run, _ := s.Checks[0].Unwrap()
			cmd := exec.Command(binary, append([]string{run.Plugin}, run.Args...)...)
			cmd.Env = []string{
				"DMONITOR_TIMEOUT=60", "DMONITOR_NODE=tokyo", events.SecretVariable("right") + "=" + webPassword, events.SecretVariable("wrong") + "=guess",
			}
			out, _ := cmd.Output() // The exit code is the result.
			t.Logf("%s", out)
			if exit := cmd.ProcessState.ExitCode(); exit != r.exit || !strings.Contains(string(out), r.want) || strings.Contains(string(out), webPassword) {
				t.Errorf("exit code %d, output %q\nwant %d and %q, without the password", exit, out, r.exit, r.want)
			}
		})
	}
}

// alertmanager starts one, and returns its URL. With an authority it has TLS and wants a login.
func alertmanager(t *testing.T, authority *ca) (d *daemon, url string) {
	t.Helper()
	d = server(t, "prometheus-alertmanager")
	port := d.port()
	d.write("alertmanager.yml", "route: {receiver: nobody}\nreceivers: [{name: nobody}]\n")
	command := []string{
		"prometheus-alertmanager", "--config.file", d.path("alertmanager.yml"), "--storage.path", d.mkdir("data"),
		"--web.listen-address", "127.0.0.1:" + port, "--cluster.listen-address=",
	}
	url = "http://127.0.0.1:" + port
	if authority != nil {
		cert, key := authority.issue(d, 48*time.Hour, "127.0.0.1")
		d.write("web.yml", fmt.Sprintf(alertmanagerWeb, cert, key))
		command, url = append(command, "--web.config.file", d.path("web.yml")), "https://127.0.0.1:"+port
	}
	d.start(command...)
	d.listens(port)
	return d, url
}

// silenceSteps creates a silence, reads it and removes it.
const silenceSteps = `
steps:
  - post: /silences
    json:
      matchers: [{name: job, value: probe, isRegex: false}]
      startsAt: "2020-01-01T00:00:00Z"
      endsAt: "2999-01-01T00:00:00Z"
      createdBy: monitor-{{node}}
      comment: "{{secret.right}}"
    capture: {id: $.silenceID}
  - get: /silence/{{id}}
    assert:
      - $.id == {{id}}
      - $.createdBy == "monitor-tokyo"
      - $.matchers[*].isRegex == false
      - %s
  - delete: /silence/{{id}}
    always: true
`

func TestAlertmanager(t *testing.T) {
	t.Parallel()
	authority := newCA(t)
	d, url := alertmanager(t, authority)
	at := func(path, secret string) string {
		return fmt.Sprintf("url: %s%s\nca-file: %s\nbasic-auth: watch:{{secret.%s}}\n", url, path, authority.file, secret)
	}
	status, api := at("/api/v2/status", "right"), at("/api/v2", "right")
	webChecks(t, []webRow{
		{"conditions on its status", status + `assert:
  - $.cluster.status == "disabled"
  - $.versionInfo.version matches '^\d+\.\d+'
  - age $.uptime < 1h
  - header Content-Type contains "json"
  - certificate > 1d`, 0, "5 conditions hold"},
		{"another value", status + `assert: $.cluster.status == "ready"`, 2, `FAIL $.cluster.status is "disabled", want "ready"`},
		{"a warning", status + "warn: certificate > 14d", 1, "WARNING certificate expires in "},
		{"a missing field", status + "assert: $.queue < 100", 2, "$.queue is missing"},
		{"a page that isn't JSON", at("/-/healthy", "right") + "assert: $.status exists", 2, `the body is not JSON but "OK"`},
		{"a wrong password", at("/api/v2/status", "wrong"), 3, `"401 Unauthorized" to a request with a secret`},
		{"no password", "insecure: true\nurl: " + url, 2, "status is 401"},
		{"an unknown authority", "url: " + url, 2, "signed by an authority unknown here"},
		{"steps with a captured id", api + fmt.Sprintf(silenceSteps, `$.status.state == "active"`), 0, "3 steps on " + url + " passed"},
		{"a step fails, and the secret comes back", api + fmt.Sprintf(silenceSteps, `$.comment == ""`), 2, `FAIL step 2: $.comment is "***"`},
		{"both have cleaned up", at("/api/v2/silences", "right") + `assert:
  - count $[*] == 2
  - $[*].status.state == "expired"`, 0, "'count $[*]'=2"},
	})
	d.stop()
	webChecks(t, []webRow{{"it is gone", status, 2, "connection refused"}})
}

const tinyproxyConf = `
Port %s
Listen 127.0.0.1
Timeout 60
BasicAuth ann %s
ConnectPort %s
ConnectPort %s
`

func TestTinyproxy(t *testing.T) {
	t.Parallel()
	authority := newCA(t)
	_, secure := alertmanager(t, authority)
	_, plain := alertmanager(t, nil)
	d := server(t, "tinyproxy", "tinyproxy-bin")
	port, closed := d.port(), d.port()
	d.write("tinyproxy.conf", fmt.Sprintf(tinyproxyConf, port, webPassword, secure[strings.LastIndex(secure, ":")+1:], closed))
	d.start("tinyproxy", "-d", "-c", d.path("tinyproxy.conf"))
	d.listens(port)
	via := func(url, secret string) string {
		return fmt.Sprintf("url: %s/api/v2/status\nproxy: http://ann:{{secret.%s}}@127.0.0.1:%s\ncleartext: true\nca-file: %s\n", url, secret, port, authority.file)
	}
	webChecks(t, []webRow{
		{"http is relayed", via(plain, "right") + `assert: [$.uptime exists, header Via contains "tinyproxy"]`, 0, "2 conditions hold"},
		{"https goes through a tunnel", via(secure, "right") + "basic-auth: watch:{{secret.right}}\nassert: $.uptime exists", 0, "the condition holds"},
		{"a wrong password for http", via(plain, "wrong"), 3, "refuses the request"},
		{"a wrong password for https", via(secure, "wrong"), 3, "refuses the request"},
		{"no password", "url: " + plain + "\nproxy: http://127.0.0.1:" + port, 3, `refuses the request: "407 `},
		{"a port that the proxy doesn't allow", via("https://127.0.0.1:"+d.port(), "right"), 3, `refuses the request: "403 `},
		{"an http host that is down", via("http://127.0.0.1:"+closed, "right"), 2, "status is 50"},
		{"an https host that is down", via("https://127.0.0.1:"+closed, "right"), 2, "can't reach 127.0.0.1:" + closed},
	})
	d.stop()
	webChecks(t, []webRow{{"the proxy is gone", via(plain, "right"), 3, "the proxy can't be reached"}})
}
