package board_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A problem that several nodes report is listed once, and urgent ones come first. While there is an urgent problem, the state isn't OK.
func TestProblems(t *testing.T) {
	t.Parallel()
	b := known(ssh)
	saw(b, ssh, "fra", events.OK, noon)
	login := events.Problem{Kind: "mail", Text: "the mail server refuses the login", Urgent: true, Since: noon}
	file := events.Problem{Kind: "config", Text: "hosts.d/www/ssh:3: no", Since: noon.Add(-time.Hour)}
	later := login
	later.Since = noon.Add(time.Minute)
	all := []events.Health{{Node: "nyc", Problems: []events.Problem{later}}, {Node: "fra", Problems: []events.Problem{file, login}}, {Node: "fra", Problems: []events.Problem{file}}}
	if !b.Health(all) || b.Health(all) {
		t.Error("only what changes is news")
	}
	o := b.Overview(noon)
	if len(o.Problems) != 2 || !slices.Equal(o.Problems[0].Nodes, []string{"fra", "nyc"}) || !o.Problems[0].Since.Equal(noon) || !slices.Equal(o.Problems[1].Nodes, []string{"fra"}) {
		t.Errorf("the problems are %+v", o.Problems)
	}
	if o.State != board.Trouble || o.Summary != "1 urgent problem; 1 OK; 2 of 2 nodes up" || len(b.Urgent()) != 1 {
		t.Errorf("%s: %s", o.State, o.Summary)
	}
	if b.Health(all[2:]); b.Overview(noon).State != board.OK || len(b.Overview(noon).Problems) != 1 {
		t.Errorf("a problem that can wait: %+v", b.Overview(noon))
	}
}

// Warnings are counted, and each text is listed once.
func TestWarnings(t *testing.T) {
	t.Parallel()
	b := known(ssh, http)
	for _, n := range []string{"nyc", "fra"} {
		saw(b, ssh, n, events.Warning, noon)
		saw(b, http, n, events.OK, noon)
	}
	o := b.Overview(noon)
	if o.Summary != "1 OK, 1 warning; 2 of 2 nodes up" || o.State != board.OK || o.Sign() != "warning" || o.Up != 2 {
		t.Errorf("%s (%s): %s", o.State, o.Sign(), o.Summary)
	}
	if len(o.Warnings) != 1 || len(o.Warnings[0].Outputs) != 1 || o.Warnings[0].Outputs[0].Output != "said warning" || !slices.Equal(o.Warnings[0].Outputs[0].Nodes, []string{"fra", "nyc"}) {
		t.Errorf("the warnings are %+v", o.Warnings)
	}
}

// The results of a node that is no longer up don't count: they make a check neither suspected nor OK.
func TestAbsentNode(t *testing.T) {
	t.Parallel()
	b := known(ssh, http)
	b.Presence(board.LastPresence{Node: "sgp", Site: "sgp", Plugins: []string{"ssh"}, Time: noon.Add(-time.Minute)})
	saw(b, ssh, "sgp", events.Fail, noon.Add(-time.Minute))
	saw(b, ssh, "fra", events.OK, noon)
	saw(b, http, "sgp", events.OK, noon)
	o := b.Overview(noon)
	if o.Summary != "1 OK, 1 pending; 2 of 3 nodes up" || !slices.Equal(o.Absent, []string{"sgp"}) {
		t.Errorf("%s, absent %v", o.Summary, o.Absent)
	}
	if d := b.Detail(ssh, noon); d.State != board.OK || d.Nodes[0].Old || !d.Nodes[1].Old {
		t.Errorf("the check is %+v", d)
	}
	// A result that is hours old doesn't count, even if its node is up.
	if o := b.Overview(noon.Add(time.Second)); o.Up != 1 {
		t.Errorf("%+v", o)
	}
	for _, n := range []string{"fra", "nyc"} {
		b.Presence(board.LastPresence{Node: n, Site: n, Plugins: []string{"http", "ssh"}, Time: noon.Add(time.Hour)})
	}
	if o := b.Overview(noon.Add(time.Hour)); o.Unseen != 2 {
		t.Errorf("after an hour without a result: %s", o.Summary)
	}
}

// A dead node whose address nobody can name is one node, not two. A remote prober has no address in nodes.txt.
func TestAbsentNodeCountsOnce(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		prober bool
		silent []string
		want   []string
	}{
		"by its address":      {false, []string{"sgp.example.com:2929"}, []string{"sgp"}},
		"and another address": {false, []string{"10.0.0.4:2929", "10.0.0.3:2929"}, []string{"10.0.0.4:2929", "sgp"}},
		"by its name":         {false, []string{"sgp", "10.0.0.4:2929"}, []string{"10.0.0.4:2929", "sgp"}},
		"a remote prober":     {true, []string{"10.0.0.4:2929"}, []string{"10.0.0.4:2929", "sgp"}},
	} {
		b := known(ssh)
		b.Trouble(events.Trouble{Kind: events.TroubleNode, Node: "sgp", Event: events.Began, Prober: c.prober}, 1)
		b.Members(func(string) events.Role { return events.RoleUnknown }, c.silent)
		if o := b.Overview(noon); !slices.Equal(o.Absent, c.want) || o.Nodes != 2+len(c.want) {
			t.Errorf("%s: %s, absent %v", name, o.Summary, o.Absent)
		}
	}
}

// The advice about an absent node fits its role: a remote prober isn't in any nodes.txt.
func TestTroubleRemedy(t *testing.T) {
	t.Parallel()
	b := known(ssh)
	b.Trouble(events.Trouble{Kind: events.TroubleNode, Node: "sgp", Event: events.Began}, 1)
	for role, want := range map[events.Role]string{events.RoleMember: "nodes.txt", events.RoleProber: "remote prober", events.RoleUnknown: "start it again"} {
		b.Members(func(string) events.Role { return role }, []string{"sgp", "fra"})
		o := b.Overview(noon)
		if got := o.Troubles[0].Remedy; !strings.Contains(got, want) || !strings.Contains(got, "forget sgp") {
			t.Errorf("role %d: %s, want %q", role, got, want)
		}
		if !slices.Equal(o.Absent, []string{"sgp"}) {
			t.Errorf("absent are %v", o.Absent)
		}
	}
}

// Every event except "opened" ends an outage, also one that this version doesn't know yet.
func TestRemoved(t *testing.T) {
	t.Parallel()
	b := known(ssh)
	b.Outage(opened(ssh, "a", noon.Add(-time.Minute)))
	end := closed(ssh, "a", noon.Add(-time.Minute), noon)
	end.Event = "removed"
	b.Outage(end)
	if o := b.Overview(noon); len(o.Open) != 0 || len(o.Resolved) != 1 || board.Happened(end.Event) != "removed" {
		t.Errorf("%+v", o)
	}
}
