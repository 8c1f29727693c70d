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

func TestNatural(t *testing.T) {
	t.Parallel()
	sorted := []string{"10.0.0.9", "10.0.0.10", "a", "db1", "DB2", "web", "web02", "web2", "web2a", "web10", "web99999999999999999999998", "web99999999999999999999999"}
	for i, a := range sorted {
		for j, b := range sorted {
			if got := board.Natural(a, b); got < 0 != (i < j) || got == 0 != (i == j) {
				t.Errorf("%s and %s compare as %d", a, b, got)
			}
		}
	}
}

// grouped returns a board with these checks, which are OK on two nodes. A host is in the groups that its entry in groups lists.
func grouped(groups map[string]string, names ...string) *board.Board {
	b, c := board.New(), events.Contribution{Node: "fra"}
	for host, in := range groups {
		c.Hosts = append(c.Hosts, events.HostFile{Host: host, Groups: strings.Fields(in)})
	}
	for _, name := range names {
		check, _ := events.ParseCheck(name)
		c.Checks = append(c.Checks, events.Definition{Check: check, Plugin: "ssh", Interval: events.Millis(time.Minute), Agree: 2})
	}
	b.Catalog(events.Merge([]events.Contribution{c, {Node: events.StoreName, Paused: []events.Pause{{Host: "old", Test: "ssh"}}}}))
	for _, node := range []string{"fra", "nyc"} {
		b.Presence(board.LastPresence{Node: node, Site: node, Plugins: []string{"ssh"}, Time: noon})
		for _, d := range c.Checks {
			saw(b, d.Check, node, events.OK, noon)
		}
	}
	return b
}

func goDown(b *board.Board, name string, ago time.Duration) {
	c, _ := events.ParseCheck(name)
	b.Outage(&events.Outage{Outage: name, Event: events.Opened, Check: c, Opened: noon.Add(-ago)})
}

func listed(l board.List) string {
	var all []string
	for _, s := range l.Sections {
		all = append(all, s.Group+":")
		for _, e := range s.Lines {
			all = append(all, e.Check.String())
		}
	}
	return strings.Join(all, " ")
}

// Checks are listed by group, those with outages first. A search knows names, patterns, groups and states.
func TestSearch(t *testing.T) {
	t.Parallel()
	b := grouped(map[string]string{"web2": "web", "web10": "web", "db1": "db web"}, "web10/ssh", "web2/ssh", "web2/http", "db1/ssh", "lone/ssh")
	goDown(b, "web10/ssh", time.Minute)
	b.Silence(events.Silence{ID: "s", Pattern: "@web/http", From: noon, Until: noon.Add(time.Hour)})
	for search, want := range map[board.Search]string{
		{}:                       "@web: web2/http web2/ssh web10/ssh @db: db1/ssh : lone/ssh old/ssh",
		{Flat: true}:             ": web10/ssh db1/ssh lone/ssh old/ssh web2/http web2/ssh",
		{Host: "web2"}:           "@web: web2/http web2/ssh",
		{Find: "@WEB"}:           "@web: db1/ssh web2/http web2/ssh web10/ssh",
		{Find: "@web/http"}:      "@web: web2/http",
		{Find: "@web ok ssh"}:    "@web: db1/ssh web2/ssh",
		{Find: "down paused"}:    "@web: web10/ssh : old/ssh",
		{Find: "silenced"}:       "@web: web2/http",
		{Find: "web?/ssh"}:       "@web: web2/ssh",
		{Find: "EB1", Page: 999}: "@web: web10/ssh",
		{Find: "@none"}:          "",
	} {
		if got := listed(b.List(search, noon)); got != want {
			t.Errorf("%+v finds %q: want %q", search, got, want)
		}
	}
	if got := fmt.Sprint(b.List(board.Search{Find: "lone"}, noon).All); got != "{6 map[down:1 ok:4 paused:1 silenced:1]}" {
		t.Errorf("all checks are counted as %s", got)
	}
}

// The pages of a long list have each check once. Without a search, a group lists only the checks that aren't OK.
func TestLongList(t *testing.T) {
	t.Parallel()
	var names, found []string
	groups := map[string]string{}
	for i := range 730 {
		names, groups[fmt.Sprint("h", i)] = append(names, fmt.Sprintf("h%d/ssh", i)), fmt.Sprint("g", i/130)
	}
	b := grouped(groups, names...)
	for page := 1; page <= b.List(board.Search{Find: "ok"}, noon).Pages; page++ {
		found = append(found, strings.Fields(listed(b.List(board.Search{Find: "ok", Page: page}, noon)))...)
	}
	if found = slices.DeleteFunc(found, func(s string) bool { return s[0] == '@' }); !slices.Equal(found, names) {
		t.Errorf("the pages have %q", found)
	}
	goDown(b, "h300/ssh", time.Minute)
	if got := listed(b.List(board.Search{}, noon)); got != "@g2: h300/ssh @g0: @g1: @g3: @g4: @g5: : old/ssh" {
		t.Errorf("folded, the list is %q", got)
	}
}

// A host's card is about its oldest outage that needs somebody. Hosts that need nobody come last.
func TestCards(t *testing.T) {
	t.Parallel()
	b := grouped(nil, "a/1", "a/2", "a/3", "a/4", "b/1", "c/1", "d/1")
	for name, minutes := range map[string]int{"a/1": 5, "a/2": 7, "a/3": 9, "b/1": 1, "c/1": 2, "d/1": 20} {
		goDown(b, name, time.Duration(minutes)*time.Minute)
	}
	for _, id := range []string{"a/3", "b/1"} {
		b.Remark(events.Remark{ID: id, Outage: id, Kind: events.Acknowledged, Step: 1})
	}
	b.Silence(events.Silence{ID: "s", Pattern: "c", From: noon, Until: noon.Add(time.Hour)})
	cards, got := b.Cards(b.Overview(noon), 3), ""
	for _, c := range cards.First {
		got += fmt.Sprintf("%s %d/%d/%d %t; ", c.Check, c.Unacknowledged(), len(c.Down), len(c.Others), c.Calm())
	}
	if want := "a/2 2/3/1 false; d/1 1/1/0 false; b/1 0/1/0 true; "; got != want || len(cards.Brief) != 1 || cards.Waiting != 3 || cards.Hosts != 4 {
		t.Errorf("%s%d more, %d waiting, %d hosts: want %s", got, len(cards.Brief), cards.Waiting, cards.Hosts, want)
	}
}

// With over 30 checks, a group lists only the checks that aren't OK, until the reader opens it.
func TestFoldedGroups(t *testing.T) {
	t.Parallel()
	names := []string{"a/1", "a/2", "b/1", "b/2"}
	for i := range 25 {
		names = append(names, fmt.Sprint("c/", i))
	}
	groups := map[string]string{"a": "acme", "b": "acme-two", "c": "corp"}
	if got := listed(grouped(groups, names...).List(board.Search{}, noon)); strings.Count(got, "/") != 30 {
		t.Errorf("of 30 checks, the list has %q", got)
	}
	b := grouped(groups, append(names, "c/more")...)
	goDown(b, "c/7", time.Minute)
	for search, want := range map[board.Search]string{
		{}:                        "@corp: c/7 @acme: @acme-two: : old/ssh",
		{Open: "@gone/@acme-two"}: "@corp: c/7 @acme: @acme-two: b/1 b/2 : old/ssh",
		{Find: "@acme"}:           "@acme: a/1 a/2",
	} {
		if got := listed(b.List(search, noon)); got != want {
			t.Errorf("%+v lists %q: want %q", search, got, want)
		}
	}
}
