package copies

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// cluster returns the reports of the nodes that are up. Each letter is a node. The first one leads the stream.
func cluster(listed, up, on string, want int) (all []bus.Member) {
	for name := range strings.SplitSeq(up, "") {
		h := embed.Holders{Want: want}
		if strings.Contains(on, name) {
			h.On, h.Leads = strings.Split(on, ""), name == on[:1]
		}
		m := bus.Member{Name: name, Reaches: strings.Split(up, ""), Holders: map[string]embed.Holders{"OUTAGES": h}}
		for n := range strings.SplitSeq(listed, "") {
			l := embed.Listed{Addr: n + ":2929"}
			if strings.Contains(up, n) {
				l.Name = n
			}
			m.Listed = append(m.Listed, l)
		}
		all = append(all, m)
	}
	return all
}

func with(all []bus.Member, change func([]bus.Member)) []bus.Member { change(all); return all }

// filling returns three nodes. The leader takes all copies for complete, but the third node knows better.
func filling(stalled bool) []bus.Member {
	return with(cluster("abc", "abc", "abc", 3), func(m []bus.Member) {
		m[2].Holders["OUTAGES"] = embed.Holders{Want: 3, On: []string{"c", "a", "b"}, Filling: true, Stalled: stalled}
	})
}

func TestCount(t *testing.T) {
	for _, c := range []struct {
		name          string
		members       []bus.Member
		mayFail, have int
		problem       string
	}{
		{"alone", cluster("", "a", "a", 1), 0, 1, ""},
		{"two", cluster("ab", "ab", "ab", 2), 0, 2, ""},
		{"three", cluster("abc", "abc", "abc", 3), 1, 3, ""},
		{"four", cluster("abcd", "abcd", "bcd", 3), 1, 3, ""},
		{"five", cluster("abcde", "abcde", "abcde", 5), 2, 5, ""},
		{"one of three is down", cluster("abc", "ab", "abc", 3), 0, 2, ""},
		{"one of four is down, which has no copy", cluster("abcd", "abc", "abc", 3), 0, 3, ""},
		{"one of five is down", cluster("abcde", "abcd", "abcde", 5), 1, 4, ""},
		{"the third has no copy", cluster("abc", "abc", "ab", 3), 0, 2, "2 of 3 replicas of OUTAGES are complete; the nodes are copying"},
		{"five with three copies", cluster("abcde", "abcde", "abc", 5), 1, 3, "3 of 5 replicas"},
		{"the third has never started", cluster("abc", "ab", "ab", 3), 0, 2, "no answer from c:2929"},
		{"a copy is on a node that was replaced", cluster("abd", "abd", "abc", 3), 0, 2, "2 of 3 replicas"},
		{"nobody has the stream", cluster("abc", "abc", "", 3), 0, 0, "0 of 3 replicas"},
		{"only the third lists the third", append(cluster("ab", "ab", "ab", 2), cluster("abc", "abc", "ab", 3)[2]), 0, 2, "nodes.txt differs between a and c"},
		{"the third was removed, and still runs", with(append(cluster("ab", "ab", "ab", 2), cluster("abc", "abc", "ab", 3)[2]), func(m []bus.Member) {
			m[0].Dropped = []string{"c"}
		}), 0, 2, ""},
		{"a firewall", with(cluster("abc", "abc", "ab", 3), func(m []bus.Member) { m[1].Listed[2].Name = "" }), 0, 2, "b can't connect to c:2929"},
		{"one direction is enough", with(cluster("abc", "abc", "abc", 3), func(m []bus.Member) { m[1].Listed[2].Name = "" }), 1, 3, ""},
		{"two can't reach each other", with(cluster("abc", "abc", "abc", 3), func(m []bus.Member) { m[1].Reaches, m[2].Reaches = []string{"a", "b"}, []string{"a", "c"} }), 0, 3, ""},
		{"an older node leads", with(cluster("abc", "abc", "abc", 3), func(m []bus.Member) { m[0].Holders = nil }), 1, 3, ""},
		{"a copy is not complete", with(cluster("abc", "abc", "cab", 3), func(m []bus.Member) {
			m[2].Holders["OUTAGES"] = embed.Holders{Want: 3, On: []string{"c", "a", "b"}, Leads: true, Lacking: []string{"a"}}
		}), 0, 2, "2 of 3 replicas"},
		{"a copy is being filled", filling(false), 0, 2, "the nodes are copying"},
		{"a copy stays behind", with(cluster("abc", "abc", "abc", 3), func(m []bus.Member) {
			m[0].Behind = map[string]string{"c": "OUTAGES"}
		}), 0, 2, "the replica of OUTAGES on c is behind"},
		{"an emptied node has no copy yet", with(cluster("abc", "abc", "abc", 3), func(m []bus.Member) {
			m[2].Holders["OUTAGES"] = embed.Holders{Want: 3}
		}), 0, 2, "2 of 3 replicas"},
		{"a disk fails", with(cluster("abc", "abc", "abc", 3), func(m []bus.Member) { m[1].Disk = &events.Problem{Urgent: true} }), 0, 2, "the disk of b fails"},
		{"a cache lacks a copy, and no node has to stay for it", with(cluster("abc", "abc", "abc", 3), func(m []bus.Member) {
			m[0].Holders["RESULTS"] = embed.Holders{Want: 3, Cache: true, On: []string{"a"}}
		}), 1, 1, "1 of 3 replicas of RESULTS"},
	} {
		got := Of(c.members)
		p, _ := got.Problem(time.Time{}, time.Time{})
		if got.MayFail != c.mayFail || got.Have != c.have || (p == nil) != (c.problem == "") || p != nil && (!strings.Contains(p.Text, c.problem) || p.Remedy == "") {
			t.Errorf("%s: %+v, %+v; want that %d may fail, %d copies, and %q", c.name, got, p, c.mayFail, c.have, c.problem)
		}
		if slices.Reverse(c.members); Of(c.members).Sentence() != got.Sentence() {
			t.Errorf("%s: the order of the reports matters", c.name)
		}
	}
}

// Nodes of an older release say nothing about copies, which is not the same as having none.
func TestUnknown(t *testing.T) {
	c := Of([]bus.Member{{Name: "a"}})
	if p, _ := c.Problem(time.Time{}, time.Time{}); c != nil || p != nil {
		t.Errorf("%+v, %+v", c, p)
	}
}

// Missing copies count as being added only for a short time or while they grow, and only if waiting can help.
func TestAdding(t *testing.T) {
	since := time.Unix(0, 0)
	joined := Of(cluster("abc", "abc", "ab", 3))
	broken := Of(with(cluster("abc", "abc", "abc", 3), func(m []bus.Member) { m[1].Disk = &events.Problem{Urgent: true} }))
	for _, c := range []struct {
		count *Count
		after time.Duration
		want  bool
	}{
		{joined, Patience - time.Second, true},
		{joined, Patience, false},
		{broken, 0, false},
		{Of(filling(false)), time.Hour, true},
		{Of(filling(true)), Patience, false},
	} {
		if p, adding := c.count.Problem(since, since.Add(c.after)); adding != c.want || strings.HasPrefix(p.Text, "adding") != c.want || p.Urgent {
			t.Errorf("after %v: %+v, adding: %v", c.after, p, adding)
		}
	}
}
