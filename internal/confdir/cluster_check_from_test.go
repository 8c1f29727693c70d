package confdir

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const withCheckFrom = `check_from:
  - hosts: ["*.lan", 192.168.0.0/16, "@printers"]
    nodes: [home]
  - hosts: fd00::/8
    nodes: office
`

func TestCheckFrom(t *testing.T) {
	t.Parallel()
	s, problems := ReadCluster(oneFile(ClusterFile, withCheckFrom, 0o644))
	if len(problems) > 0 || fmt.Sprint(s.Cluster.CheckFrom) != "[{[*.lan 192.168.0.0/16 @printers] [home]} {[fd00::/8] [office]}]" {
		t.Errorf("%+v, %v", s.Cluster, problems)
	}
	for _, c := range []struct{ old, next, want string }{
		{withCheckFrom, "check_from: home", "1: check_from: want a list"},
		{withCheckFrom, "check_from:\n  hosts: [a]\n  nodes: [b]", "1: check_from: want a list"},
		{withCheckFrom, "check_from: [home]", "1: check_from: an entry needs both"},
		{"    nodes: [home]\n", "", "2: check_from: an entry needs both"},
		{"nodes: [home]", "node: [home]", `3: unknown key "node"; did you mean nodes?`},
		{"[home]", "[]", "3: nodes: the list is empty"},
		{"[home]", "[Home.lan]", "3: nodes: "},
		{"/16", "/33", "2: hosts: a value with / must be a network"},
		{"*.lan", "nas.lan/ping", "2: hosts: a value with / must be a network"},
		{"*.lan", "a.lan, b.lan", "2: hosts: want one name"},
		{"*.lan", "[a", "2: hosts: "},
	} {
		_, problems := ReadCluster(oneFile(ClusterFile, strings.Replace(withCheckFrom, c.old, c.next, 1), 0o644))
		if len(problems) != 1 || !strings.Contains(problems[0].String(), "cluster.yaml:"+c.want) {
			t.Errorf("%q: %v; want %s", c.next, problems, c.want)
		}
	}
}

// Whatever is wrong in check_from, the other keys are in force, and so is the last valid check_from.
func TestMistakeInCheckFromSparesTheMailServer(t *testing.T) {
	t.Parallel()
	old, _ := ReadCluster(oneFile(ClusterFile, withCheckFrom, 0o644))
	for _, bad := range []string{
		"check_from:\n", "check_from: home\n", "check_from:\n- hosts: [*.lan]\n\n# at home\n  nodes: [home]\n",
		"check_from:\r\n  - hosts: [a\r\n\r\n    nodes: [Home]\r\n", "check_from:\n  - hosts: [a]\nnodes: [home]\n", withCheckFrom + withCheckFrom,
	} {
		fresh, problems := ReadCluster(oneFile(ClusterFile, "smtp_url: smtp://mail.example.com\n"+bad+"mail_from: a@example.com\n", 0o644))
		c := Keep(old, fresh, problems).Cluster
		if len(problems) == 0 || c.SMTPURL == "" || c.MailFrom == "" || len(c.CheckFrom) != 2 {
			t.Errorf("%q: %+v, %v", bad, c, problems)
		}
	}
	if s, _ := ReadCluster(oneFile(ClusterFile, withCheckFrom+"smtp_ur: a\nmail_from: a@example.com\n", 0o644)); s.Cluster != nil {
		t.Errorf("with a mistake in another key: %+v", s.Cluster)
	}
}

func TestPatternThatCanMatchNoHost(t *testing.T) {
	t.Parallel()
	for pattern, notes := range map[string]int{
		".lan": 1, "192.168.": 1, "*.lan.": 1, "^nas$": 1, "*.lan": 0, "nas[0-9].lan": 0, "192.168.*": 0, "fd00::1": 0, "10.0.0.0/8": 0,
	} {
		s, problems := ReadCluster(oneFile(ClusterFile, `check_from: [{hosts: ["`+pattern+`"], nodes: [home]}]`, 0o644))
		if flaws := Flaws(s.Catalog("home"), nil, 0); len(problems) > 0 || len(flaws) != notes {
			t.Errorf("%s: %v, %v; want %d notes", pattern, problems, flaws, notes)
		}
	}
}

func TestFlawsOfCheckFrom(t *testing.T) {
	t.Parallel()
	s, problems := Read(fstest.MapFS{
		ClusterFile:            {Data: []byte(withCheckFrom)},
		"hosts.d/nas.lan/ping": {},
		"hosts.d/nas.lan/ssh":  {Data: []byte("agree: 2")},
	}, Defaults{})
	flaws := append(problems, Flaws(s.Catalog("home"), []string{"home", "ofice"}, 2)...)
	want := []string{
		"hosts.d/nas.lan/ssh: agree: 2 sites have to report DOWN, and check_from in cluster.yaml leaves 1",
		`cluster.yaml: check_from: there is no group "printers"`,
		"cluster.yaml: check_from: no node is known by the name office; did you mean ofice?",
	}
	if len(flaws) != len(want) {
		t.Fatal(flaws)
	}
	for i := range want {
		if !strings.HasPrefix(flaws[i].String(), want[i]) {
			t.Errorf("%s; want %s", flaws[i], want[i])
		}
	}
}

// Auto never asks for more sites than may run a check, and a check's own number wins.
func TestAutoAgree(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"": "2 auto", "sites: 1": "1 auto", "nodes: [a]": "1 auto", "nodes: [a, b]": "2 auto", "agree: 3": "3 own", "agree: 2": "2 own",
	} {
		d, problems := ParseCheckText(events.Check{Host: "www", Test: "ping"}, []byte(text), Defaults{AutoAgree: true})
		from := map[[2]bool]string{{true, false}: "auto", {false, true}: "own"}[[2]bool{d.AutoAgree, d.OwnAgree}]
		if got := fmt.Sprint(d.Agree, " ", from); got != want || len(problems) > 0 {
			t.Errorf("%q: %s, %v; want %s", text, got, problems, want)
		}
	}
}

// A source that 1.3 has stored has the default 2. The same file on one of today's nodes is no conflict, also if they are at one site.
func TestAutoBesideTheNumber(t *testing.T) {
	t.Parallel()
	files := fstest.MapFS{"hosts.d/www/ssh": {}, "hosts.d/www/ping": {Data: []byte("nodes: [a, b]")}}
	old, _ := Read(files, Defaults{Agree: 2})
	ours, _ := Read(files, Defaults{Agree: 2, AutoAgree: true})
	known := []events.KnownNode{{Node: "a", Site: "rack"}, {Node: "b", Site: "rack"}}
	cat := events.Merge([]events.Contribution{{Node: "a", Checks: old.Checks}, {Node: "b", Checks: ours.Checks}, {Node: events.RevokedName, Known: known}})
	if len(cat.Checks) != 2 || len(cat.Conflicts) > 0 {
		t.Errorf("%d checks; conflicts: %v", len(cat.Checks), cat.Conflicts)
	}
}
