package scheduler

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// One node reports what can never work in any file. The problem names the node that has the file.
func TestHolderOf(t *testing.T) {
	t.Parallel()
	check := func(host, test, group, from string) events.Definition {
		return events.Definition{Host: host, Test: test, Group: group, From: from}
	}
	c := events.Catalog{
		Checks:  map[events.Check]events.Definition{},
		Hosts:   map[string]events.HostFile{"db": {From: "osaka"}},
		Lists:   []events.GroupList{{Group: "mail", Node: "nyc"}, {Group: "web", Node: "fra"}},
		Rotas:   map[string]events.Rota{"ops": {From: "sin"}},
		Cluster: &events.Cluster{From: "lon"},
	}
	for _, d := range []events.Definition{check("db", "ssh", "", "tokyo"), check("www", "http", "web", "osaka"), check("www", "ping", "", "tokyo")} {
		c.Checks[d.Check] = d
	}
	for file, want := range map[string]string{
		"hosts.d/db/ssh": "tokyo", "hosts.d/db/_host": "osaka", "groups.d/web/http": "osaka", "groups.d/web/hosts": "fra", "groups.d/mail": "nyc",
		"oncall.d/Ops": "sin", "cluster.yaml": "lon", "alert.d/ops@example.com": "", ".": "",
	} {
		if got := holderOf(file, &c); got != want {
			t.Errorf("%s: %q, want %q", file, got, want)
		}
	}
	list := &problemList{}
	r := reporter{to: list, dir: "/etc/dmonitor"}
	r.updateFlaws(confdir.Problems{{File: "groups.d/web/http", Message: "agree: too many"}}, c)
	for _, p := range list.All() {
		if p.Node != "osaka" {
			t.Errorf("reported as a problem of %q", p.Node)
		}
	}
	if len(list.All()) != 1 {
		t.Errorf("%d problems", len(list.All()))
	}
}

// The name of an old or applied source is no node's name, so it stands in the text.
func TestFlawInASourceThatIsNoNode(t *testing.T) {
	t.Parallel()
	c := events.Merge([]events.Contribution{
		{Node: "x", Source: events.Source{Kind: events.SourceOld, Name: "tokyo.old"}, Recipients: []events.Recipient{{Address: "ann@example.com"}}},
		{Node: "fra", Recipients: []events.Recipient{{Address: "slack/ops"}}},
	})
	list := &problemList{}
	r := reporter{to: list}
	r.updateFlaws(confdir.Problems{{File: "alert.d/ann@example.com", Message: "odd"}, {File: "alert.d/slack/ops", Message: "odd"}}, c)
	var got []string
	for _, p := range list.All() {
		got = append(got, p.Node+"|"+p.Source+"|"+p.Text)
	}
	slices.Sort(got)
	want := []string{"fra||alert.d/slack/ops: odd", "|tokyo.old|alert.d/ann@example.com: odd (the file is in the source tokyo.old)"}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
