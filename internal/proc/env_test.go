package proc

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"
)

func TestLoadDefaults(t *testing.T) {
	e, err := Load([]string{"PATH=/bin", "DMONITOR_SITE="}, "Mon-1.example.com")
	if err != nil {
		t.Fatal(err)
	}
	if e.Node != "mon-1-example-com" || e.Site != e.Node {
		t.Errorf("node %q, site %q", e.Node, e.Site)
	}
	if e.Interval != time.Minute || e.Timeout != 10*time.Second || e.Agree != 2 || e.Grace != 30*time.Second || e.Listen != ":2929" ||
		e.ClientListen != "127.0.0.1:4222" || e.Config != "/etc/dmonitor" || e.Data != "/var/lib/dmonitor" {
		t.Errorf("defaults: %+v", e)
	}
}

// Several nodes on one machine can't all bear its name, so a loopback address chosen by hand is part of the name.
func TestNodeNameOfLoopbackNodes(t *testing.T) {
	for listen, want := range map[string]string{
		"127.0.0.2:2929":  "vm-127-0-0-2",
		"127.0.0.1:40123": "vm-127-0-0-1-40123",
		":2929":           "vm",
		"10.0.0.1:2929":   "vm",
	} {
		e, err := Load([]string{"DMONITOR_LISTEN=" + listen}, "vm")
		if err != nil || e.Node != want {
			t.Errorf("%s: node %q, want %q (%v)", listen, e.Node, want, err)
		}
	}
}

// Their metrics can't all have one address either.
func TestHTTPListenOfLoopbackNodes(t *testing.T) {
	for _, tc := range []struct{ setting, want string }{
		{"DMONITOR_LISTEN=:2929", "127.0.0.1:8080"},
		{"DMONITOR_LISTEN=127.0.0.2:2929", "127.0.0.2:8080"},
		{"DMONITOR_LISTEN=[::1]:2929", "[::1]:8080"},
		{"DMONITOR_LISTEN=127.0.0.2:2929 DMONITOR_HTTP_LISTEN=127.0.0.1:9", "127.0.0.1:9"},
		{"DMONITOR_LISTEN=127.0.0.2:2929 DMONITOR_HTTP_LISTEN=off", "off"},
		{"DMONITOR_HTTP_LISTEN=localhost:0", "localhost:0"},
		{"DMONITOR_HTTP_LISTEN=:8080 DMONITOR_INSECURE=true", ":8080"},
	} {
		e, err := Load(strings.Fields(tc.setting), "vm")
		if err != nil || e.HTTPListen != tc.want {
			t.Errorf("%s: %q, want %q (%v)", tc.setting, e.HTTPListen, tc.want, err)
		}
	}
}

func TestLoadNodes(t *testing.T) {
	e, err := Load([]string{"DMONITOR_NODES=tokyo, fra:3000,[::1]:2929,"}, "vm")
	if err != nil {
		t.Fatal(err)
	}
	if want := []string{"tokyo:2929", "fra:3000", "[::1]:2929"}; !slices.Equal(e.Nodes, want) {
		t.Errorf("nodes %q, want %q", e.Nodes, want)
	}
}

// All mistakes are reported at once, each with the variable's name and a correct value.
func TestLoadRefuses(t *testing.T) {
	for _, tc := range []struct{ name, setting, want string }{
		{"a misspelt setting", "DMONITOR_AGRE=1", "DMONITOR_AGRE: no such setting; did you mean DMONITOR_AGREE?"},
		{"an unknown setting", "DMONITOR_SHOESIZE=1", "DMONITOR_SHOESIZE: no such setting; see --help for those there are"},
		{"no number", "DMONITOR_AGREE=two", `DMONITOR_AGREE: "two": want a whole number`},
		{"no duration", "DMONITOR_INTERVAL=5 parsecs", `DMONITOR_INTERVAL: "5 parsecs": want a duration such as 30s or 5m`},
		{"neither on nor off", "DMONITOR_TRACES=no", `DMONITOR_TRACES: "no": want on or off`},
		{"no bool", "DMONITOR_INSECURE=perhaps", `DMONITOR_INSECURE: "perhaps": want true or false`},
		{"agree of nobody", "DMONITOR_AGREE=0", "DMONITOR_AGREE: 0: want 1 to 64"},
		{"a node's name", "DMONITOR_NODE=a.b", `DMONITOR_NODE: node name "a.b": '.' is not allowed; use lower-case letters, digits and -`},
		{"an address without port", "DMONITOR_CLIENT_LISTEN=127.0.0.1", `DMONITOR_CLIENT_LISTEN: "127.0.0.1": want host:port, such as 127.0.0.1:4222`},
		{"a log level", "DMONITOR_LOG_LEVEL=loud", `DMONITOR_LOG_LEVEL: "loud": want one of debug, info, warn, error`},
	} {
		t.Run(tc.name, func(t *testing.T) {
			_, err := Load([]string{tc.setting, "DMONITOR_SITE=UPPER"}, "vm")
			if err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("error %q, want %q", err, tc.want)
			}
		})
	}
}

// A mistake in a setting of the page stops nothing: it is put right where its meaning is clear, and left out and reported otherwise.
// Nothing becomes more open by that.
func TestPageMistakes(t *testing.T) {
	for _, tc := range []struct {
		name, setting         string
		listen, public, names string // as they count
		want                  string // the mistake that is reported
	}{
		{"a space after the comma", "HTTP_PUBLIC=www.example.com, mail.*/smtp ,", "127.0.0.1:8080", "www.example.com mail.*/smtp", "", ""},
		{"spaces instead of commas", "HTTP_NAMES=a.example.com b.example.com", "127.0.0.1:8080", "", "a.example.com b.example.com", ""},
		{"the page's address instead of its name", "HTTP_NAMES=https://status.example.com/", "127.0.0.1:8080", "", "status.example.com", ""},
		{"no pattern", "HTTP_PUBLIC=a/b/c,www.example.com", "127.0.0.1:8080", "www.example.com", "", `DMONITOR_HTTP_PUBLIC: pattern "a/b/c": want HOST/TEST`},
		{"no name: the page still asks for a login", "HTTP_NAMES=ä", "127.0.0.1:8080", "", "name.invalid", `DMONITOR_HTTP_NAMES: host name "ä"`},
		{"no port", "HTTP_LISTEN=localhost", "off", "", "", `DMONITOR_HTTP_LISTEN: "localhost": want host:port, such as 127.0.0.1:8080, or off`},
		{"a port that is none", "HTTP_LISTEN=localhost:80800", "off", "", "", `DMONITOR_HTTP_LISTEN: "localhost:80800": the port is not a number from 0 to 65535`},
		{"open to others", "HTTP_LISTEN=:8080", "off", "", "", `DMONITOR_HTTP_LISTEN: ":8080": nothing is encrypted there`},
		{
			"open to others, with the remedy", "HTTP_LISTEN=10.0.0.1:81", "off", "", "",
			"set DMONITOR_HTTP_LISTEN=127.0.0.1:81 and put a proxy with TLS in front (docs/guides/https.md), or DMONITOR_INSECURE=true on a network you trust",
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			e, err := Load([]string{Prefix + tc.setting}, "vm")
			if err != nil {
				t.Fatal(err)
			}
			if e.HTTPListen != tc.listen || strings.Join(e.HTTPPublic, " ") != tc.public || strings.Join(e.HTTPNames, " ") != tc.names {
				t.Errorf("in force: %q, %q, %q", e.HTTPListen, e.HTTPPublic, e.HTTPNames)
			}
			if err := errors.Join(e.PageMistakes()...); (err != nil) != (tc.want != "") || err != nil && !strings.Contains(err.Error(), tc.want) {
				t.Errorf("mistake %v, want %q", err, tc.want)
			}
		})
	}
}

// Links in notifications begin with this address, so a wrong one is left out.
func TestPageURL(t *testing.T) {
	for _, tc := range []struct{ name, setting, url, want string }{
		{"the root", "https://monitor.example.com/", "https://monitor.example.com", ""},
		{"below a path", "https://tools.example.com:8443/dmonitor/", "https://tools.example.com:8443/dmonitor", ""},
		{"an address without a name", "http://[2001:db8::1]:8080", "http://[2001:db8::1]:8080", ""},
		{"a name with an umlaut", "https://münchen.example.com/m", "https://xn--mnchen-3ya.example.com/m", ""},
		{"no scheme", "monitor.example.com", "", `DMONITOR_HTTP_URL: "monitor.example.com": want the address at which people open the page, such as https://monitor.example.com`},
		{"another scheme", "ftp://monitor.example.com", "", "want the address at which people open the page"},
		{"a query", "https://monitor.example.com/?find=a", "", "want the address of the first page, without ? and #"},
		{"a password", "https://ann:secret@monitor.example.com", "", "an address with a login would be in every notification"},
		{"a name that none has", "https://mon!tor.example.com", "", `host name "mon!tor.example.com"`},
		{"too long", "https://monitor.example.com/" + strings.Repeat("x", 300), "", "at most 300 are allowed"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			e, err := Load([]string{"DMONITOR_HTTP_URL=" + tc.setting}, "vm")
			if err != nil || e.HTTPURL != tc.url {
				t.Errorf("in force: %q, want %q (%v)", e.HTTPURL, tc.url, err)
			}
			if err := errors.Join(e.PageMistakes()...); (err != nil) != (tc.want != "") || err != nil && !strings.Contains(err.Error(), tc.want) {
				t.Errorf("mistake %v, want %q", err, tc.want)
			} else if err != nil && strings.Contains(err.Error(), "secret") {
				t.Errorf("the mistake has the password: %v", err)
			}
		})
	}
}

// A node with a mistake in a proxy's address starts, and reports the mistake.
func TestProxyMistakes(t *testing.T) {
	for value, wrong := range map[string]bool{
		"http://proxy:3128": false, "proxy:3128": false, "proxy": false, "socks5://[::1]:1080": false, "http://ann:se%23cret@proxy:3128/": false,
		"http://ann:se@cret@proxy:3128": false, "http://ann:se%cret@proxy:3128": true, "http://ann:se#cret@proxy:3128": true,
		"http://ann:12/cret@proxy:3128": true, `"http://proxy:3128"`: true, "http://proxy:3128 ": true, "http://proxy:port": true, "http://": true,
		"http:/proxy:3128": true, "http//proxy:3128": true, ":3128": false,
	} {
		for _, name := range []string{"HTTPS_PROXY", "http_proxy"} {
			e, err := Load([]string{name + "=" + value}, "vm")
			problems := newProblems(newRegistry())
			e.reportMistakes(problems, zerolog.Nop())
			said := fmt.Sprint(problems.List())
			if err != nil || strings.Contains(said, name+": want an address") != wrong || strings.Contains(said, "cret") {
				t.Errorf("%s=%s: mistakes %s, error %v", name, value, said, err)
			}
		}
	}
}

func TestLoadTellsAllAtOnce(t *testing.T) {
	_, err := Load([]string{"DMONITOR_NODE=A", "DMONITOR_AGREE=99", "DMONITOR_LOG_FORMAT=xml", "DMONITOR_NODDE=a", "DMONITOR_INTERVAL=60"}, "vm")
	if n := len(strings.Split(err.Error(), "\n")); n != 5 {
		t.Errorf("%d lines, want 5:\n%v", n, err)
	}
}

func TestNodeName(t *testing.T) {
	for host, want := range map[string]string{
		"www.Example.COM": "www-example-com", "": "node", "---": "node", "a_b": "a-b", strings.Repeat("x", 99): strings.Repeat("x", 63),
	} {
		if got := NodeName(host); got != want {
			t.Errorf("%q: %q, want %q", host, got, want)
		}
	}
}

// Every variable has a line in --help.
func TestHelpNamesEverySetting(t *testing.T) {
	var out bytes.Buffer
	Help(&out)
	for _, s := range settings() {
		if s.Help == "" || !strings.Contains(out.String(), s.Name+" ") {
			t.Errorf("%s is not explained", s.Name)
		}
	}
}

func TestFail(t *testing.T) {
	var out bytes.Buffer
	if code := Fail(&out, "dmonitor", errors.Join(ErrUsage, errors.New("x"))); code != ExitUsage {
		t.Errorf("exit code %d, want %d", code, ExitUsage)
	}
	if code := Fail(&out, "dmonitor", errors.New("x")); code != ExitFailed {
		t.Errorf("exit code %d, want %d", code, ExitFailed)
	}
}

func TestAnswer(t *testing.T) {
	var out, errs bytes.Buffer
	if code := answer("dmonitor-x", "does x", "--help", &out, &errs); code != ExitFine || !strings.Contains(out.String(), "DMONITOR_NODE") {
		t.Errorf("--help: %d %s", code, out.String())
	}
	if code := answer("dmonitor-x", "does x", "--frob", &out, &errs); code != ExitUsage || !strings.Contains(errs.String(), "--help") {
		t.Errorf("--frob: %d %s", code, errs.String())
	}
}
