package view

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func member(name string, listed ...embed.Listed) bus.Member {
	m := bus.Member{Name: name, Site: name, Version: "v1", Listed: listed}
	for _, l := range listed {
		m.Reaches = append(m.Reaches, l.Name)
	}
	return m
}

// An absent node counts as gone even if members remember its name. Its configuration still counts, and the operator has to know that.
func TestRememberedIsGone(t *testing.T) {
	m := member("a", embed.Listed{Addr: "a:2929", Name: "a"}, embed.Listed{Addr: "b:2929"})
	m.Known = map[string]string{"b:2929": "b"}
	v := MergeNodes([]bus.Member{m}, nil, "")
	if v.knows("b") || !v.knows("a") {
		t.Errorf("%+v", v.Nodes)
	}
	c := member("c", embed.Listed{Addr: "b:2929", Name: "b"}) // can reach it
	if v := MergeNodes([]bus.Member{m, c}, nil, ""); !v.knows("b") {
		t.Errorf("%+v", v.Nodes)
	}
}

// A remote prober that is gone stays in the list, until it is forgotten. Members that are gone are listed by their addresses.
func TestGoneProbers(t *testing.T) {
	t.Parallel()
	noon := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	m := member("a", embed.Listed{Addr: "a:2929", Name: "a"}, embed.Listed{Addr: "b:2929"})
	m.Known, m.Dropped, m.Former = map[string]string{"b:2929": "b"}, []string{"c"}, map[string]time.Time{"old": noon}
	missing := func(node string, e events.TroubleEvent, prober, retired bool) events.Trouble {
		return events.Trouble{Kind: events.TroubleNode, Node: node, Event: e, Began: noon, Prober: prober, Retired: retired}
	}
	later := noon.Add(time.Minute)
	for _, c := range []struct {
		name     string
		troubles []events.Trouble
		results  []string // nodes
		want     string
	}{
		{"it is up", nil, []string{"a", "far"}, ""},
		{"it stopped just now", nil, []string{"a", "tokyo"}, "tokyo 12:01"},
		{"the operators were notified", []events.Trouble{missing("tokyo", events.Began, true, false)}, []string{"tokyo"}, "tokyo 12:00"},
		{"it has no results any more", []events.Trouble{missing("tokyo", events.Began, true, false)}, nil, "tokyo 12:00"},
		{"it was forgotten", []events.Trouble{missing("tokyo", events.Ended, true, true)}, []string{"tokyo"}, ""},
		{"it came back, and is gone again", []events.Trouble{missing("tokyo", events.Ended, true, false)}, []string{"tokyo"}, "tokyo 12:01"},
		{"members", []events.Trouble{missing("b", events.Began, false, false)}, []string{"b", "c", "old"}, ""},
	} {
		v := MergeNodes([]bus.Member{m}, []events.Presence{{Node: "a"}, {Node: "far"}}, "")
		last := map[string]time.Time{}
		for _, node := range c.results {
			last[node] = later
		}
		v.addGone(v.gone(c.troubles, last))
		got := ""
		for _, r := range v.Nodes {
			if !r.GoneSince.IsZero() {
				got += r.Node + r.GoneSince.Format(" 15:04")
			}
		}
		if got != c.want {
			t.Errorf("%s: gone %q, want %q", c.name, got, c.want)
		}
	}
}
