package board_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An outage is folded under its cause if all parents of its host are down since about the same time.
func TestBehind(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		parents string // "host<parent,parent ..."
		down    string // "host/test@seconds before noon ..."
		want    string // "cause(child child) ..., the newest cause first
	}{
		"alone":                            {"web<gw", "web/http@9", "web/http()"},
		"behind a gateway":                 {"web<gw db<gw", "gw/ping@9 web/http@8 web/ping@8 db/ping@10", "gw/ping(db/ping web/http web/ping)"},
		"the gateway's ping decides":       {"web<gw", "gw/ssh@9 web/http@8", "web/http() gw/ssh()"},
		"one check of it decides":          {"web<gw/ssh", "gw/ssh@9 web/http@8", "gw/ssh(web/http)"},
		"a chain has one cause":            {"web<sw sw<gw", "gw/ping@9 sw/ping@9 web/http@8", "gw/ping(sw/ping web/http)"},
		"one of two ways is left":          {"web<gw,sw", "gw/ping@9 web/http@8", "web/http() gw/ping()"},
		"both ways are down":               {"web<gw,sw", "gw/ping@9 sw/ping@9 web/http@8", "gw/ping(web/http) sw/ping()"},
		"it was down long before":          {"web<gw", "gw/ping@9 web/http@9000", "gw/ping() web/http()"},
		"it failed long after":             {"web<gw", "gw/ping@9000 web/http@9", "web/http() gw/ping()"},
		"a circle has no cause":            {"web<gw gw<web", "gw/ping@9 web/ping@9", "gw/ping() web/ping()"},
		"a parent that nobody checks":      {"web<router", "web/ping@9", "web/ping()"},
		"a parent's parent is no parent's": {"web<sw sw<gw", "gw/ping@9 web/http@8", "web/http() gw/ping()"},
	} {
		merged := events.Contribution{Node: "fra"}
		for _, host := range []string{"db", "gw", "sw", "web"} {
			for _, test := range []string{"http", "ping", "ssh"} {
				merged.Checks = append(merged.Checks, events.Definition{
					Host: host, Test: test, Plugin: test, Timeout: events.Millis(time.Second), Interval: events.Millis(time.Minute), Agree: 2, Edited: noon,
				})
			}
		}
		for line := range strings.FieldsSeq(c.parents) {
			host, parents, _ := strings.Cut(line, "<")
			merged.Hosts = append(merged.Hosts, events.HostFile{Host: host, Parents: strings.Split(parents, ","), Edited: noon})
		}
		b := board.New()
		b.Catalog(events.Merge([]events.Contribution{merged}))
		for d := range strings.FieldsSeq(c.down) {
			what, ago, _ := strings.Cut(d, "@")
			check, err := events.ParseCheck(what)
			seconds, err2 := time.ParseDuration(ago + "s")
			if err != nil || err2 != nil {
				t.Fatal(err, err2)
			}
			b.Outage(opened(check, what, noon.Add(-seconds)))
		}
		var got []string
		for _, g := range b.Overview(noon).Groups() {
			var children []string
			for _, s := range g.Children {
				children = append(children, s.Check.String())
			}
			got = append(got, fmt.Sprintf("%s(%s)", g.Check, strings.Join(children, " ")))
		}
		if s := strings.Join(got, " "); s != c.want {
			t.Errorf("%s: %s, want %s", name, s, c.want)
		}
	}
}

// In the matrix, the cause comes before the checks that are down because of it. Those of one host share a row.
func TestBehindInMatrix(t *testing.T) {
	t.Parallel()
	gw := events.Check{Host: "gw.lab", Test: "ping"}
	c := catalog(ssh, http, gw)
	c.Hosts = map[string]events.HostFile{ssh.Host: {Host: ssh.Host, Parents: []string{gw.Host}}}
	b := known()
	b.Catalog(c)
	for i, check := range []events.Check{gw, http, ssh} {
		b.Outage(opened(check, fmt.Sprint(i), noon))
	}
	rows := b.Matrix(noon, "", 1).Rows
	if len(rows) != 2 || rows[0].Host != gw.Host || len(rows[0].Behind) > 0 || !slices.Equal(rows[1].Tests, []string{"http", "ssh"}) || !slices.Equal(rows[1].Behind, []string{gw.Host}) {
		t.Errorf("the rows are %+v", rows)
	}
}

// When a host answers, the mailers notify people of its outage after all. From then on that outage stands alone.
func TestOutageThatIsNotifiedIsNotBehindItsParent(t *testing.T) {
	t.Parallel()
	gw, db := events.Check{Host: "gw", Test: "ping"}, events.Check{Host: "db", Test: "postgres"}
	b := board.New()
	b.Catalog(events.Merge([]events.Contribution{{
		Node: "fra", Hosts: []events.HostFile{{Host: "db", Parents: []string{"gw"}, Edited: noon}},
		Checks: []events.Definition{{Check: gw}, {Check: db}},
	}}))
	child := opened(db, "db", noon.Add(-time.Hour))
	b.Outage(opened(gw, "gw", child.Opened))
	b.Outage(child)
	for i, r := range []events.Remark{{ID: "1", Kind: events.Suppressed, Cause: events.ByParent}, {ID: "2", Kind: events.Reminded}} {
		r.Outage = child.Outage
		r.Time = noon
		b.Remark(r)
		if groups := b.Overview(noon).Groups(); len(groups) != i+1 {
			t.Errorf("%s: %d groups", r.Kind, len(groups))
		}
	}
}
