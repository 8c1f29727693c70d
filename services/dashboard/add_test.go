package dashboard

import (
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/access"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Operators can add checks on the page, but only of the given tests and without any settings. Nobody else can, and no file is changed.
func TestAddOnThePage(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring, dir := bustest.NewRing(t), t.TempDir()
		hosts := filepath.Join(dir, "hosts.d")
		s := newStage(t, Options{Key: func() *key.Ring { return ring }, Config: dir, Tests: []Test{{"https", "requests a page"}, {"ping", "sends <echo> requests"}}})
		must(t, os.MkdirAll(filepath.Join(hosts, "db1"), 0o755))
		must(t, os.WriteFile(filepath.Join(hosts, "db1", "ping"), []byte("interval: 5m\n"), 0o600))
		form := func(host string, tests ...string) url.Values {
			return url.Values{"host": {host}, "test": tests, "back": {"/"}}
		}

		if res := s.post("/do/add", form("www.example.com", "https"), nil); res.code != http.StatusForbidden {
			t.Errorf("a stranger adds a check: %d", res.code)
		}
		if body := s.with(addPath, s.logInViewer()).body; strings.Contains(body, "/do/add") || !strings.Contains(body, "<code>dmonitor add ") {
			t.Errorf("a viewer sees\n%s", body)
		}
		ann := s.logIn(token(t, ring, "ann", time.Now()))
		if body := s.with(addPath, ann).body; !strings.Contains(body, `value="ping"><span><b>ping</b> <small>sends &lt;echo&gt; requests`) {
			t.Errorf("an operator sees\n%s", body)
		}
		for _, wrong := range []url.Values{
			form("www.example.com"), form("", "https"), form("../alert.d", "https"), form("a b", "https"), form("www.example.com", "backup"),
			form("www.example.com", "https", "../../x"), form("-h", "ping"),
		} {
			if res := s.post("/do/add", wrong, ann); res.code != http.StatusBadRequest || !strings.Contains(res.body, "Nothing was added: ") {
				t.Errorf("%v: %d\n%s", wrong, res.code, res.body)
			}
		}
		if res := s.post("/do/add", form("https://www.example.com/", "https"), ann); res.code != http.StatusBadRequest || !strings.Contains(res.body, "write only the name of the host") {
			t.Errorf("the address of a page: %d\n%s", res.code, res.body)
		}
		if all, _ := filepath.Glob(filepath.Join(dir, "*", "*")); len(all) != 1 {
			t.Errorf("wrong forms created %v", all)
		}

		if res := s.post("/do/add", form(" www.example.com ", "https", "ping"), ann); res.code != http.StatusSeeOther || res.to != "/" {
			t.Fatalf("%d to %q\n%s", res.code, res.to, res.body)
		}
		if body := s.with("/", ann).body; !strings.Contains(body, "Added www.example.com/https, www.example.com/ping. Every node soon runs them.") {
			t.Errorf("afterwards:\n%s", body)
		}
		if data, err := os.ReadFile(filepath.Join(hosts, "www.example.com", "https")); err != nil || len(data) > 0 {
			t.Errorf("%q, %v", data, err)
		}
		s.post("/do/add", form("db1", "ping"), ann)
		if body := s.with("/", ann).body; !strings.Contains(body, "Unchanged, because the file exists: db1/ping.") {
			t.Errorf("with an existing file:\n%s", body)
		}
		if data, err := os.ReadFile(filepath.Join(hosts, "db1", "ping")); err != nil || string(data) != "interval: 5m\n" {
			t.Errorf("%q, %v", data, err)
		}
	})
}

// A failing check of a parent suppresses notifications about the hosts behind it, so a limit of hosts has to cover those.
func TestAddToSomebodyElsesParent(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring, dir := bustest.NewRing(t), t.TempDir()
		s := newStage(t, Options{Key: func() *key.Ring { return ring }, Config: dir, Tests: []Test{{Name: "ping"}}})
		must(t, os.MkdirAll(filepath.Join(dir, "hosts.d"), 0o755))
		must(t, s.bus.PutContribution(t.Context(), events.Contribution{
			Node: "files", Time: time.Now(), Logins: events.Logins{People: []events.Person{{Name: "net", Role: access.Operator, Hosts: []string{"*.net"}}}},
			Hosts: []events.HostFile{{Host: "db", Parents: []string{"gw.net", "xn--tr-xka.net"}}, {Host: "b.net", Parents: []string{"a.net"}}},
		}))
		net := s.logIn(token(t, ring, "net", time.Now()))
		add := func(host string) int {
			return s.post("/do/add", url.Values{"host": {host}, "test": {"ping"}}, net).code
		}
		testkit.Eventually(t, "the limit is in force", func() bool { return add("db") == http.StatusForbidden })
		for host, code := range map[string]int{"gw.net": http.StatusForbidden, "GW.net": http.StatusForbidden, "tür.net": http.StatusForbidden, "a.net": http.StatusSeeOther} {
			if got := add(host); got != code {
				t.Errorf("%s: %d, want %d", host, got, code)
			}
		}
	})
}

// The usual tests come first, and the others are folded.
func TestUsualTestsFirst(t *testing.T) {
	t.Parallel()
	d := addData{Tests: []Test{{Name: "cert"}, {Name: "ftp"}, {Name: "http"}, {Name: "ping"}, {Name: "ssh"}, {Name: "xmpp"}}}
	names := func(all []Test) (s string) {
		for _, test := range all {
			s += test.Name + " "
		}
		return s
	}
	if usual, more := names(d.Usual()), names(d.More()); usual != "ping http ssh cert " || more != "ftp xmpp " {
		t.Errorf("first %s, then %s", usual, more)
	}
}

// If the files can't be written, the page shows the command to type.
func TestAddWhereNothingCanBeWritten(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		ring, dir := bustest.NewRing(t), t.TempDir()
		must(t, os.WriteFile(filepath.Join(dir, "hosts.d"), nil, 0o600)) // Root can write to any folder, but not to a file as if it were one.
		s := newStage(t, Options{Key: func() *key.Ring { return ring }, Config: dir, Tests: []Test{{"https", ""}}})
		ann := s.logIn(token(t, ring, "ann", time.Now()))
		res := s.post("/do/add", url.Values{"host": {"shop.example.com"}, "test": {"https"}}, ann)
		if res.code != http.StatusConflict || !strings.Contains(res.body, "<code>dmonitor add shop.example.com https</code>") || strings.Contains(res.body, "/do/add") {
			t.Errorf("%d\n%s", res.code, res.body)
		}
	})
}
