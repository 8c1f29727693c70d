package main

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func member(name string, listed ...embed.Listed) bus.Member {
	m := bus.Member{Name: name, Site: name, Version: "v1", Listed: listed}
	for _, l := range listed {
		m.Reaches = append(m.Reaches, l.Name)
	}
	return m
}

// The list of nodes with their states and roles, merged from the answers of members and the presence of probers.
func TestViewNodes(t *testing.T) {
	a, b := embed.Listed{Addr: "a:2929", Name: "a"}, embed.Listed{Addr: "b:2929", Name: "b"}
	bAway, dead := embed.Listed{Addr: "b:2929"}, embed.Listed{Addr: "dead:2929"}
	remembers := member("a", a, bAway)
	remembers.Known = map[string]string{"b:2929": "b", "dead:2929": "not listed any more"}
	prober := func(node string) events.Presence { return events.Presence{Node: node, Site: node, Version: "v1"} }
	for _, tc := range []struct {
		name    string
		members []bus.Member
		present []events.Presence
		holder  string
		want    []string // lines, columns by one space
	}{
		{"alone, without nodes.txt", []bus.Member{member("a")}, []events.Presence{prober("a")}, "a", []string{"a - up a v1 runs checks, scheduler"}},
		{
			"a third voice",
			[]bus.Member{member("a", a, b), member("b", a, b)},
			[]events.Presence{prober("a")},
			"",
			[]string{"a a:2929 up a v1 runs checks", "b b:2929 up b v1 bus only"},
		},
		{
			"one that is away, and nobody knows its name",
			[]bus.Member{member("a", a, dead)},
			[]events.Presence{prober("a")},
			"a",
			[]string{"a a:2929 up a v1 runs checks, scheduler", "? dead:2929 AWAY - - -"},
		},
		{
			"one that is away, and a member knows its name",
			[]bus.Member{remembers},
			nil, "",
			[]string{"a a:2929 up a v1 bus only", "b b:2929 AWAY - - -"},
		},
		{
			"one that has another name than it had",
			[]bus.Member{remembers, member("c", a, embed.Listed{Addr: "b:2929", Name: "c"})},
			nil, "",
			[]string{"a a:2929 up a v1 bus only", "c b:2929 up c v1 bus only"},
		},
		{
			"one that another member can't reach",
			[]bus.Member{member("a", a, bAway), member("b", a, b)},
			nil, "",
			[]string{"a a:2929 up a v1 bus only", "b b:2929 up b v1 bus only"},
		},
		{
			"a prober elsewhere",
			[]bus.Member{member("a", a)},
			[]events.Presence{prober("a"), prober("far")},
			"",
			[]string{"a a:2929 up a v1 runs checks", "far - up far v1 runs checks, remote prober"},
		},
		{
			"two names of one host",
			[]bus.Member{member("a", a, b), member("b", embed.Listed{Addr: "inside:2929", Name: "a"}, b)},
			nil, "",
			[]string{"a a:2929 up a v1 bus only", "b b:2929 up b v1 bus only"},
		},
		{
			"lists that differ",
			[]bus.Member{member("a", a, b), member("b", b)},
			nil, "",
			[]string{"nodes.txt differs on b; copy the same file to every node"},
		},
	} {
		t.Run(tc.name, func(t *testing.T) {
			v := view.MergeNodes(tc.members, tc.present, tc.holder)
			var out bytes.Buffer
			printNodeList(&out, &v)
			text := strings.Join(strings.Fields(strings.ReplaceAll(out.String(), "\n", " | ")), " ")
			for _, line := range tc.want {
				if !strings.Contains(text, "| "+line+" ") {
					t.Errorf("no %q in\n%s", line, text)
				}
			}
			if strings.Contains(text, "not listed") {
				t.Errorf("who is in no list is shown:\n%s", text)
			}
			if data, err := json.Marshal(v); err != nil || bytes.Contains(data, []byte("null")) {
				t.Errorf("%v: %s", err, data)
			}
		})
	}
}

// A remote prober that is gone is listed with the time.
func TestPrintGoneProber(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	printNodeList(&out, &view.Nodes{Nodes: []view.Node{{Node: "tokyo", GoneSince: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)}}})
	if !strings.Contains(out.String(), "tokyo  -        gone since 2026-03-01 12:00") {
		t.Error(&out)
	}
}

// For a node with another cluster key, the list shows the reason.
func TestOtherKeyIsShown(t *testing.T) {
	t.Parallel()
	const why = "it has another cluster key than this node"
	s := view.Status{Members: view.MergeNodes([]bus.Member{member("a", embed.Listed{Addr: "a:2929", Name: "a"}, embed.Listed{Addr: "b:2929", Why: why})}, nil, "")}
	away := func() []view.Finding {
		s.CheckItself(time.Now())
		return slices.DeleteFunc(s.Itself, func(f view.Finding) bool { return f.What != "AWAY" })
	}
	found := away()
	if len(found) != 1 || found[0].Text != "b:2929 is in nodes.txt, but a can't connect to it: "+why || !strings.Contains(found[0].Remedy, "cluster.key") {
		t.Errorf("%+v", found)
	}
	s.Members.Nodes[1].Node = "b" // it was up before, with the right key
	s.Troubles = []events.Trouble{{Kind: events.TroubleNode, Node: "b"}}
	if again := away(); len(again) != 1 || !strings.HasSuffix(again[0].Text, why) {
		t.Errorf("with its absence in the log of troubles: %+v", again)
	}
	s.Members.Nodes[1].Node = ""
	var out bytes.Buffer
	if printNodeList(&out, &s.Members); !strings.Contains(out.String(), "\n  b:2929: a can't connect to it: "+why+"\n") {
		t.Errorf("%s", &out)
	}
}

// After removing a node's configuration, the command lists the hosts whose addresses only that node had.
func TestForgottenAddress(t *testing.T) {
	t.Parallel()
	dropped := events.Contribution{Node: "a", Hosts: []events.HostFile{{Host: "www", Address: "192.0.2.7"}, {Host: "db", Address: "192.0.2.8"}, {Host: "gw"}}}
	var out bytes.Buffer
	printForgotten(&out, dropped, events.Catalog{Hosts: map[string]events.HostFile{"db": {Address: "192.0.2.8"}}})
	want := "forgot node a with 0 checks and 0 recipients\n  www is now checked by its name: its address 192.0.2.7 was configured on that node\n"
	if out.String() != want {
		t.Errorf("%s", out.String())
	}
}
