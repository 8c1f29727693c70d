package events_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// What a host has in its own folder wins over its group, on whichever node and however old it is.
func TestOwnFolderWinsOverGroup(t *testing.T) {
	t.Parallel()
	old, late := time.Unix(1, 0).UTC(), time.Unix(9, 0).UTC()
	check := func(test, group string, edited time.Time) events.Definition {
		d := sampleDefinition()
		d.Test, d.Group, d.Edited = test, group, edited
		return d
	}
	off := func(test string, edited time.Time) events.OffCheck {
		return events.OffCheck{Host: ssh.Host, Test: test, Edited: edited}
	}
	group := events.Contribution{
		Node: "a", Checks: []events.Definition{check("ssh", "web", late), check("ftp", "web", late), check("smtp", "web", late)},
		Hosts: []events.HostFile{{Host: ssh.Host, Note: "group", Edited: late, Group: "web", Planned: late, PlannedGroup: "web", Groups: []string{"web"}}},
	}
	own := events.Contribution{
		Node: "b", Checks: []events.Definition{check("ssh", "", old), check("pop3", "", old), check("imap", "", late)},
		Off:   []events.OffCheck{off("ftp", old), off("pop3", late), off("imap", old)},
		Hosts: []events.HostFile{{Host: ssh.Host, Note: "own", Edited: old, Groups: []string{"all"}}},
	}
	for _, all := range [][]events.Contribution{{group, own}, {own, group}} {
		c := events.Merge(all)
		var got []string
		for _, d := range c.Sorted() {
			got = append(got, d.Test+":"+d.From)
		}
		if want := "imap:b smtp:a ssh:b"; strings.Join(got, " ") != want {
			t.Errorf("checks %q, want %q", got, want)
		}
		if len(c.Off) != 2 || c.Off[off("ftp", old).Check] != "b" || len(c.Conflicts) > 0 {
			t.Errorf("off %v, conflicts %v", c.Off, c.Conflicts)
		}
		if h := c.Hosts[ssh.Host]; h.Note != "own" || h.Planned != late || !slices.Equal(h.Groups, []string{"all", "web"}) {
			t.Errorf("host %+v", h)
		}
	}
}

func TestGroupPatterns(t *testing.T) {
	t.Parallel()
	c := events.Contribution{
		Node: "a", Checks: []events.Definition{sampleDefinition()}, Hosts: []events.HostFile{{Host: "WWW.example.com", Groups: []string{"web"}}},
		Recipients: []events.Recipient{{Address: "ops@example.com", Hosts: []string{"@web", "db*"}}, {Address: "db@example.com", Hosts: []string{"@db"}}},
	}
	data, err := events.Encode(&c)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(data), `"hosts":["@`) {
		t.Errorf("nodes that don't know groups would notify nobody: %s", data)
	}
	c, err = events.Decode[events.Contribution](c.Subject(), data)
	if err != nil {
		t.Fatal(err)
	}
	cat := events.Merge([]events.Contribution{c})
	if got := cat.RecipientsOf(ssh); !slices.Equal(got, []string{"ops@example.com"}) {
		t.Errorf("notified: %q", got)
	}
	if r := cat.Recipient("ops@example.com"); !r.Wants(events.Check{Host: "db1", Test: "ssh"}) || r.Wants(events.Check{Host: "mail", Test: "ssh"}) {
		t.Errorf("%+v", r)
	}
	for pattern, want := range map[string]bool{"@web": true, "@web/ssh": true, "@web/http": false, "@db": false, "www.*": true} {
		if got := cat.Groups.Match(pattern, ssh); got != want {
			t.Errorf("%s matches: %v", pattern, got)
		}
	}
}

// Of a group's complete lists only the newest counts, whichever node has it. Other lists, other groups and a host's own files stay.
func TestNewestCompleteListCounts(t *testing.T) {
	t.Parallel()
	edited := time.Unix(1, 0).UTC()
	list := func(node string, answered int64, hosts ...string) events.Contribution {
		c := events.Contribution{Node: node, Lists: []events.GroupList{{Group: "web", Runs: true}}}
		if answered > 0 {
			c.Lists[0].Complete = time.Unix(answered, 0)
		}
		for _, host := range hosts {
			d := sampleDefinition()
			d.Host, d.Group, d.Edited = host, "web", edited
			c.Checks = append(c.Checks, d)
			c.Hosts = append(c.Hosts, events.HostFile{Host: host, Groups: []string{"web"}, Group: "web", Note: "web", Edited: edited})
		}
		return c
	}
	away := list("away", 5, "WWW", "gone", "own")
	away.Checks[2].Group = ""
	away.Hosts[2] = events.HostFile{Host: "own", Groups: []string{"db", "web"}, Note: "own", Edited: edited}
	for rule, c := range map[string]struct {
		other                    events.Contribution
		hosts, inGroup, replaced string
	}{
		"a newer list replaces it":   {list("b", 9, "WWW", "new"), "WWW new own", "new www", "away by b"},
		"so does an empty one":       {list("b", 9), "own", "", "away by b"},
		"an older one is replaced":   {list("b", 2, "old"), "WWW gone own", "gone own www", "b by away"},
		"an equal one isn't marked":  {list("b", 2, "WWW", "gone", "own"), "WWW gone own", "gone own www", ""},
		"an ordinary list is merged": {list("b", 0, "plain"), "WWW gone own plain", "gone own plain www", ""},
	} {
		cat := events.Merge([]events.Contribution{c.other, away})
		var checked, replaced []string
		for _, d := range cat.Sorted() {
			checked = append(checked, d.Host)
		}
		for _, l := range cat.Lists {
			if l.ReplacedBy != "" {
				replaced = append(replaced, l.Node+" by "+l.ReplacedBy)
			}
		}
		got := [][]string{checked, slices.Sorted(maps.Keys(cat.Hosts)), slices.Sorted(maps.Keys(cat.Groups["web"])), replaced}
		for i, want := range []string{c.hosts, c.hosts, c.inGroup, c.replaced} {
			if strings.Join(got[i], " ") != want {
				t.Errorf("%s: got %q, want %q", rule, got[i], want)
			}
		}
		if !cat.Groups.Has("db", "own") || cat.Hosts["own"].Note != "own" {
			t.Errorf("%s: the host with its own files is %+v", rule, cat.Hosts["own"])
		}
	}
	if len(away.Checks) != 3 || away.Checks[1].Host != "gone" || len(away.Hosts[2].Groups) != 2 || away.Lists[0].ReplacedBy != "" {
		t.Errorf("Merge has changed a contribution: %+v", away)
	}
}
