package bus

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
)

// reportFrom returns the report of a member: its list, and the nodes that were removed from it. A "?" in the list is a node that
// doesn't answer.
func reportFrom(name string, list []string, dropped ...string) memberReport {
	r := memberReport{Name: name, ID: "id-" + name, Dropped: dropped}
	for _, n := range list {
		l := embed.Listed{Addr: n + ":2929", Name: n}
		if n == "?" {
			l.Name = ""
		}
		r.Listed = append(r.Listed, l)
	}
	return r
}

func list(names ...string) []string { return names }

// Servers are removed from the majority at the right time while nodes.txt is edited on one host after the other.
func TestRetired(t *testing.T) {
	for _, tc := range []struct {
		name    string
		reports []memberReport
		away    []string // for long
		want    []string
	}{
		{"nothing has changed", []memberReport{reportFrom("a", list("a", "b", "c")), reportFrom("b", list("a", "b", "c")), reportFrom("c", list("a", "b", "c"))}, nil, nil},
		{"only one host was edited", []memberReport{reportFrom("a", list("a", "b"), "c"), reportFrom("b", list("a", "b", "c")), reportFrom("c", list("a", "b", "c"))}, nil, nil},
		{"both were edited", []memberReport{reportFrom("a", list("a", "b"), "c"), reportFrom("b", list("a", "b")), reportFrom("c", list("a", "b", "c"))}, nil, []string{"c"}},
		{"both were edited, and it is off", []memberReport{reportFrom("a", list("a", "b")), reportFrom("b", list("a", "b"), "c")}, nil, []string{"c"}},
		{"both know nothing of it, and it is there: about to be listed", []memberReport{reportFrom("a", list("a", "b")), reportFrom("b", list("a", "b")), reportFrom("c", list("a", "b", "c"))}, nil, nil},
		{"both know nothing of it, and it has been away for long", []memberReport{reportFrom("a", list("a", "b")), reportFrom("b", list("a", "b"))}, list("c"), []string{"c"}},
		{"one of those who stay is away", []memberReport{reportFrom("a", list("a", "?"), "c")}, list("c"), nil},
		{"one of those who stay doesn't answer", []memberReport{reportFrom("a", list("a", "b"), "c")}, list("c"), nil},
		{"the leader is the one that goes", []memberReport{reportFrom("b", list("b", "c"), "a"), reportFrom("c", list("b", "c"), "a"), reportFrom("a", list("a", "b", "c"))}, nil, nil},
	} {
		t.Run(tc.name, func(t *testing.T) {
			var peers []embed.Peer
			for _, n := range list("a", "b", "c") {
				peers = append(peers, embed.Peer{Name: n, ID: "id-" + n})
			}
			var got []string
			for _, p := range retired("a", tc.reports, peers, func(p embed.Peer) bool { return slices.Contains(tc.away, p.Name) }) {
				got = append(got, p.Name)
			}
			if !slices.Equal(got, tc.want) {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

// A node finds out that it is no member if the others list nodes, and none lists this one.
func TestUnlisted(t *testing.T) {
	for _, tc := range []struct {
		name    string
		reports []memberReport
		want    []string
	}{
		{"listed by one", []memberReport{reportFrom("a", list("a", "b", "c")), reportFrom("b", list("b", "c")), reportFrom("c", list("a", "b", "c"))}, nil},
		{"listed by none", []memberReport{reportFrom("a", list("a", "b", "c")), reportFrom("b", list("b", "c")), reportFrom("c", list("b", "c"))}, []string{"b", "c"}},
		{"one that doesn't know a name in its list may mean this one", []memberReport{reportFrom("a", list("a", "b")), reportFrom("b", list("?", "b"))}, nil},
		{"nobody else there", []memberReport{reportFrom("a", list("a", "b"))}, nil},
		{"one that knows nothing yet", []memberReport{reportFrom("a", list("a", "b")), reportFrom("b", nil)}, nil},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := unlisted("a", tc.reports); !slices.Equal(got, tc.want) {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

// The history with the newest outage is carried over; of several, that of the member whose name comes first.
func TestNewestHistory(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	had := func(name string, newest time.Time) memberReport {
		r := reportFrom(name, nil)
		r.History = &history{ID: name, Newest: newest}
		return r
	}
	for _, tc := range []struct {
		name    string
		reports []memberReport
		want    string
		none    bool
	}{
		{"nobody has one", []memberReport{reportFrom("a", nil), reportFrom("b", nil)}, "a", true},
		{"one has", []memberReport{reportFrom("a", nil), had("b", now)}, "b", false},
		{"the newest", []memberReport{had("a", now.Add(-time.Hour)), had("b", now), had("c", now.Add(-time.Minute))}, "b", false},
		{"as new as another's", []memberReport{had("a", now), had("b", now)}, "a", false},
		{"one without outages, but with other things", []memberReport{reportFrom("a", nil), had("b", time.Time{})}, "b", false},
		{"one with, one without", []memberReport{had("a", time.Time{}), had("b", now)}, "b", false},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got, h := newestHistory(tc.reports); got != tc.want || (h == nil) != tc.none {
				t.Errorf("got %q, %+v; want %q", got, h, tc.want)
			}
		})
	}
}

// A node that was removed from the list is remembered. A node that doesn't answer for a moment doesn't count as removed.
func TestMemberListLearns(t *testing.T) {
	at := func(names ...string) []embed.Listed { return reportFrom("", names).Listed }
	var l memberList
	step := func(now []embed.Listed, want ...string) {
		t.Helper()
		if l.learn(now); !slices.Equal(l.dropped, want) {
			t.Errorf("after %v: dropped %q, want %q", now, l.dropped, want)
		}
	}
	step(at("a", "b", "c"))
	step([]embed.Listed{{Addr: "a:2929", Name: "a"}, {Addr: "b:2929"}, {Addr: "c:2929", Name: "c"}})
	if got, want := l.known(), (known{"a:2929": "a", "b:2929": "b", "c:2929": "c"}); !maps.Equal(got, want) {
		t.Errorf("known are %v, want %v", got, want)
	}
	step(at("a", "b"), "c")
	if got, want := l.known(), (known{"a:2929": "a", "b:2929": "b"}); !maps.Equal(got, want) {
		t.Errorf("known are %v, want %v", got, want)
	}
	step(at("a", "b"), "c")
	step(at("a", "b", "c"))
	step(at("a", "?")) // the node at the new address may be b or c
	step([]embed.Listed{{Addr: "a:2929", Name: "a"}, {Addr: "?:2929", Name: "b"}}, "c")
}

// Which member creates the streams is decided when all members have reported their history, not before.
func TestTurn(t *testing.T) {
	old := reportFrom("b", nil)
	old.History = &history{ID: "b"}
	for _, tc := range []struct {
		name    string
		reports []memberReport
		want    string
	}{
		{"two of three", []memberReport{reportFrom("a", nil), reportFrom("b", nil)}, "2 of 3 nodes have reported what they stored before: a, b"},
		{"mine", []memberReport{reportFrom("a", nil), reportFrom("b", nil), reportFrom("c", nil)}, ""},
		{"another one has a history", []memberReport{reportFrom("a", nil), old, reportFrom("c", nil)}, "the node b carries over its history"},
		{"another one's name comes first", []memberReport{reportFrom("A", nil), reportFrom("a", nil), reportFrom("b", nil)}, "the node A makes the streams"},
		{"a stranger has answered as well", []memberReport{reportFrom("a", nil), reportFrom("b", nil), reportFrom("c", nil), reportFrom("d", nil)}, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			got := ""
			if _, err := whoseTurn("a", 3, tc.reports); err != nil {
				got = err.Error()
			}
			if got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

// A copy is complete when its holder says so, whatever the log's leader thinks of it.
func TestSame(t *testing.T) {
	info := &jetstream.StreamInfo{
		State:   jetstream.StreamState{Msgs: 4, LastSeq: 6},
		Cluster: &jetstream.ClusterInfo{Leader: "a", Replicas: []*jetstream.PeerInfo{{Name: "b", Current: true}}},
	}
	info.Config.Name = "S"
	has := func(name string, msgs, last uint64) memberReport {
		r := reportFrom(name, nil)
		r.Copies = copies{"S": {Msgs: msgs, Last: last}}
		return r
	}
	for _, tc := range []struct {
		name    string
		reports []memberReport
		want    bool
	}{
		{"both have it", []memberReport{has("a", 4, 6), has("b", 4, 6)}, true},
		{"one has nothing yet", []memberReport{has("a", 4, 6), reportFrom("b", nil)}, false},
		{"one lacks the last", []memberReport{has("a", 4, 6), has("b", 3, 5)}, false},
		{"one lacks one in between", []memberReport{has("a", 4, 6), has("b", 3, 6)}, false},
		{"one doesn't answer", []memberReport{has("a", 4, 6)}, false},
		{"who has no copy is not asked for one", []memberReport{has("a", 4, 6), has("b", 4, 6), reportFrom("c", nil)}, true},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if err := same("S", info, tc.reports); (err == nil) != tc.want {
				t.Errorf("got %v", err)
			}
		})
	}
	for have, want := range map[embed.Copy]bool{{Msgs: 4, Last: 6}: true, {Msgs: 4, Last: 5}: false, {Msgs: 3, Last: 6}: false, {Msgs: 4, Last: 7}: true} {
		if err := behind(info, copies{"S": have}); (err == nil) != want {
			t.Errorf("%+v: %v", have, err)
		}
	}
	if behind(info, nil) == nil {
		t.Error("no copy at all is not behind")
	}
}
