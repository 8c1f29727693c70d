package events

import (
	"fmt"
	"testing"
	"time"
)

func TestResolved(t *testing.T) {
	t.Parallel()
	home, rack := KnownNode{Node: "home", Site: "home"}, KnownNode{Node: "pi", Site: "home"}
	prober := KnownNode{Node: "far", Site: "far", Prober: true}
	one, two := []KnownNode{home}, []KnownNode{home, prober}
	auto := func(host string) Definition {
		return Definition{Host: host, Test: "t", Agree: 2, AutoAgree: true}
	}
	with := func(d Definition, change func(*Definition)) Definition {
		change(&d)
		return d
	}
	beat := func(d *Definition) { d.Plugin = BeatPlugin }
	number := func(d *Definition) { d.AutoAgree = false }
	own := func(d *Definition) { number(d); d.OwnAgree = true }
	cluster := &Cluster{CheckFrom: []CheckFrom{
		{Hosts: []string{"both.lan"}, Nodes: []string{"home", "far"}},
		{Hosts: []string{"rack.lan"}, Nodes: []string{"home", "pi"}},
		{Hosts: []string{"*.lan", "192.168.0.0/16", "@printers", "10.0.0.7", "fd00::/8"}, Nodes: []string{"home"}},
	}}
	hosts := []HostFile{{Host: "nas", Address: "192.168.1.2"}, {Host: "laser", Groups: []string{"printers"}}, {Host: "tv", Address: "10.0.0.7"}}
	for rule, c := range map[string]struct {
		known []KnownNode
		def   Definition
		want  string // agree, nodes, and whether a new node may run it
	}{
		"until a node is known, two must agree":      {nil, auto("www"), "2 [] true"},
		"one site decides alone, and no stranger":    {one, auto("www"), "1 [] false"},
		"so do two nodes of one site":                {[]KnownNode{home, rack}, auto("www"), "1 [] false"},
		"two sites must agree":                       {two, auto("www"), "2 [] true"},
		"a prober runs no heartbeat check":           {two, with(auto("www"), beat), "1 [] false"},
		"a number stays":                             {one, with(auto("www"), number), "2 [] true"},
		"nodes leaves one site":                      {two, with(auto("www"), func(d *Definition) { d.Nodes = []string{"far"} }), "1 [far] false"},
		"a node that was forgotten is no site":       {one, auto("both.lan"), "1 [home far] false"},
		"until a node is known, each name is one":    {nil, auto("both.lan"), "2 [home far] false"},
		"a glob fits a name with a port":             {two, auto("nas.lan:8096"), "1 [home] false"},
		"the first entry counts":                     {two, auto("both.lan"), "2 [home far] false"},
		"its nodes may be one site":                  {[]KnownNode{home, rack, prober}, auto("rack.lan"), "1 [home pi] false"},
		"a glob ignores case":                        {two, auto("TV.LAN"), "1 [home] false"},
		"a network fits a name":                      {two, auto("192.168.7.20"), "1 [home] false"},
		"also with a port":                           {two, auto("192.168.7.20:8096"), "1 [home] false"},
		"and with IPv6":                              {two, auto("fd00::5"), "1 [home] false"},
		"and an address":                             {two, auto("nas"), "1 [home] false"},
		"one IP fits an address":                     {two, auto("tv"), "1 [home] false"},
		"another network doesn't":                    {two, auto("192.169.7.20"), "2 [] true"},
		"a group fits":                               {two, auto("laser"), "1 [home] false"},
		"check_from lowers a default":                {two, with(auto("nas"), number), "1 [home] false"},
		"but not the check's own number":             {two, with(auto("nas"), own), "2 [home] false"},
		"the check's own nodes stay":                 {two, with(auto("nas"), func(d *Definition) { d.Nodes = []string{"far"} }), "1 [far] false"},
		"a heartbeat check gets no nodes from there": {[]KnownNode{home, {Node: "b", Site: "b"}}, with(auto("nas"), beat), "2 [] true"},
	} {
		cat := Merge([]Contribution{{Node: "home", Checks: []Definition{c.def}, Hosts: hosts, Cluster: cluster}, {Node: RevokedName, Known: c.known}})
		d := cat.Checks[c.def.Check]
		if d.Agree == 1 && d.LooksFrom("far") && !cat.Knows("far") {
			t.Errorf("%s: a node that isn't known may decide alone", rule)
		}
		if got := fmt.Sprint(d.Agree, d.Nodes, d.LooksFrom("new")); got != c.want {
			t.Errorf("%s: %s, want %s", rule, got, c.want)
		}
	}
}

// A site decides alone without its probers, but never without other nodes, and never against a number that somebody has set.
func TestFallback(t *testing.T) {
	t.Parallel()
	home := KnownNode{Node: "home", Site: "home"}
	fra := KnownNode{Node: "fra", Site: "fra"}
	far := KnownNode{Node: "far", Site: "far", Prober: true}
	near := KnownNode{Node: "near", Site: "near", Prober: true}
	pi := KnownNode{Node: "pi", Site: "home", Prober: true}
	auto := Definition{Agree: 2, AutoAgree: true}
	for rule, c := range map[string]struct {
		known []KnownNode
		def   Definition
		want  string
	}{
		"a node with probers":            {[]KnownNode{far, home, near}, auto, "[home]"},
		"a prober at its site is a part": {[]KnownNode{far, home, pi}, auto, "[home pi]"},
		"one site needs none":            {[]KnownNode{home, pi}, auto, "[]"},
		"two nodes have none":            {[]KnownNode{far, fra, home}, auto, "[]"},
		"unless only one runs the check": {[]KnownNode{far, fra, home}, Definition{Agree: 2, AutoAgree: true, Nodes: []string{"far", "home"}}, "[home]"},
		"probers alone have none":        {[]KnownNode{far, home, near}, Definition{Agree: 2, AutoAgree: true, Nodes: []string{"far", "near"}}, "[]"},
		"a number stays":                 {[]KnownNode{far, home}, Definition{Agree: 2}, "[]"},
	} {
		cat := Catalog{Known: c.known}
		if got := fmt.Sprint(cat.Resolved(c.def).Fallback); got != c.want {
			t.Errorf("%s: %s, want %s", rule, got, c.want)
		}
	}
}

// A source may have only check_from. Neither half of cluster.yaml displaces the other, whichever is newer.
func TestCheckFromIsMergedByItself(t *testing.T) {
	t.Parallel()
	entries := func(node string) []CheckFrom { return []CheckFrom{{Hosts: []string{"*.lan"}, Nodes: []string{node}}} }
	for _, newer := range []time.Duration{-time.Hour, time.Hour} {
		at := time.Unix(1e9, 0)
		sources := []Contribution{
			{Node: "git", Cluster: &Cluster{SMTPURL: "smtp://mail", Edited: at}},
			{Node: "home", Cluster: &Cluster{CheckFrom: entries("home"), Edited: at.Add(newer)}},
		}
		cat := Merge(sources)
		if c := cat.Cluster; c.SMTPURL == "" || c.From != "git" || len(c.CheckFrom) != 1 || c.CheckFromIn != "home" || len(cat.FileConflicts) > 0 {
			t.Errorf("%v: %+v, conflicts %v", newer, c, cat.FileConflicts)
		}
		cat = Merge(append(sources, Contribution{Node: "pi", Cluster: &Cluster{CheckFrom: entries("pi"), Edited: at.Add(2 * time.Hour)}}))
		if got := fmt.Sprint(cat.Cluster.CheckFrom, cat.FileConflicts); got != "[{[*.lan] [pi]}] [{cluster.yaml pi home}]" {
			t.Errorf("with two lists: %s", got)
		}
	}
}
