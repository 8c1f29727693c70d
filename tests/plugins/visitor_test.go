//go:build plugins

package plugins

import (
	"fmt"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// site is a virtual host of nginx, at NAME.example. In its directives, PORT is nginx's port, and nobody listens on CLOSED.
type site struct {
	name, directives string
	down             bool // It works until its checks are added, and then gets these directives.
	onlyByURL        bool // The test https can't know where the site used to answer.
}

const welcome = `return 200 "Welcome";`

var sites = []site{
	{name: "plain", directives: welcome},
	{name: "empty", directives: `return 204;`},
	{name: "language", directives: `location = / { return 302 /en/; } location /en/ { ` + welcome + ` }`},
	{name: "www", directives: `if ($host = www.example) { return 301 https://www.www.example:PORT/; } ` + welcome},
	{name: "renamed", directives: `return 301 https://plain.example:PORT/;`},
	{name: "login", directives: `location = / { return 302 /login?next=/; } location /login { return 200 "Log in"; }`},
	{name: "password", directives: `auth_basic here; auth_basic_user_file users;`},
	{name: "cookies", directives: `add_header Set-Cookie seen=1; if ($cookie_seen = "") { return 302 /; } ` + welcome},

	{name: "no-files", down: true, directives: `root gone;`},
	{name: "no-index", down: true, directives: `root bare;`},
	{name: "gone", down: true, directives: `return 410;`},
	{name: "crashed", down: true, directives: `return 500;`},
	{name: "no-backend", down: true, directives: `location / { proxy_pass http://127.0.0.1:CLOSED; }`},
	{name: "maintenance", down: true, directives: `return 503;`},
	{name: "hangs-up", down: true, directives: `return 444;`},
	{name: "to-502", down: true, directives: `location = / { return 302 /en/; } location /en/ { proxy_pass http://127.0.0.1:CLOSED; }`},
	{name: "to-404", down: true, directives: `location = / { return 302 /en/; } location /en/ { return 404; }`},
	{name: "to-closed", down: true, directives: `return 301 https://to-closed.example:CLOSED/;`},
	{name: "to-plain", down: true, directives: `return 301 http://to-plain.example:PORT/;`},
	{name: "to-other-name", down: true, directives: `return 301 https://127.0.0.1:PORT/;`},
	{name: "loop", down: true, directives: `return 302 /;`},
	{name: "suspended", down: true, onlyByURL: true, directives: `return 302 https://plain.example:PORT/;`},
}

// withHosts starts a program that has another /etc/hosts.
const withHosts = `#!/bin/sh
exec unshare --mount sh -c 'mount --bind %s /etc/hosts && exec "$@"' sh %s "$@"
`

// However a site's check is added, and without any option, it is down if visitors can't use the site, and up if they can.
func TestChecksJudgeAsVisitors(t *testing.T) {
	d := server(t, "nginx-light")
	port, closed := d.port(), d.port()
	names := []string{"www.www.example"}
	for _, s := range sites {
		names = append(names, s.name+".example")
	}
	authority := newCA(t)
	cert, key := authority.issue(d, 90*24*time.Hour, names...)
	d.write("users", "watch:{PLAIN}secret\n")
	d.mkdir("bare")
	serve := func(broken bool) {
		conf := fmt.Sprintf(nginxHead+"ssl_certificate %s; ssl_certificate_key %s;\n", d.dir, cert, key)
		for _, s := range sites {
			if s.down && !broken {
				s.directives = welcome
			}
			conf += fmt.Sprintf("server { listen 127.0.0.1:PORT ssl; server_name .%s.example; %s }\n", s.name, s.directives)
		}
		d.stop()
		d.write("nginx.conf", strings.NewReplacer("PORT", port, "CLOSED", closed).Replace(conf)+"}")
		d.start("nginx", "-e", "stderr", "-p", d.dir, "-c", d.path("nginx.conf"))
		d.listens(port)
	}
	serve(false)

	files := map[string]string{"people.d/ann": "role: editor\n", "editors.yaml": "networks: [127.0.0.0/8]\n"}
	n := rig.NewNodes(t, 1, files, "DMONITOR_AGREE=1", "SSL_CERT_FILE="+authority.file)[0]
	d.write("hosts", "127.0.0.1 localhost "+strings.Join(names, " ")+"\n")
	if err := os.WriteFile(d.path("dmonitor"), fmt.Appendf(nil, withHosts, d.path("hosts"), rig.Binary(t)), 0o755); err != nil {
		t.Fatal(err)
	}
	n.Use(d.path("dmonitor"))
	n.Start()
	var token string
	rig.Until(t, "Ann has a token", func() bool {
		out, _ := n.Run("creds", "token", "ann")
		token = regexp.MustCompile(`dmonitor-person\S+`).FindString(out)
		_, code := n.Run("checks")
		return token != "" && code == 0
	})
	ann := n.LogIn(token)

	isDown := map[string]bool{}
	for _, s := range sites {
		host := s.name + ".example"
		address := "https://" + host + ":" + port + "/"
		for _, args := range [][]string{{"add", host + ":" + port, "https"}, {"add", address}} {
			if out, code := n.Run(args...); code != 0 {
				t.Fatalf("%v: %s", args, out)
			}
		}
		ann.Post("/edit", url.Values{"kind": {"url"}, "url": {address}, "test": {"form"}, "do": {"save"}})
		isDown[host+":"+port+"/https"] = s.down && !s.onlyByURL
		isDown[host+"/web"] = s.down
		isDown[host+"/form"] = s.down
	}
	rig.Until(t, "all checks are in force", func() bool {
		out, _ := n.Run("checks")
		return strings.Count(out, ".example") >= len(isDown)
	})

	serve(true)
	for check, down := range isDown {
		want := map[bool]string{true: " DOWN ", false: " up "}[down]
		if out, _ := n.Run("try", check); !strings.Contains(out, want) {
			t.Errorf("%s: want%sin\n%s", check, want, out)
		}
	}
	rig.Until(t, "each broken site has its outages, and no other site", func() bool {
		out, _ := n.Run("checks", "--down")
		for check, down := range isDown {
			if regexp.MustCompile(`(?m)(^|\s)`+regexp.QuoteMeta(check)).MatchString(out) != down {
				return false
			}
		}
		return true
	})
}
