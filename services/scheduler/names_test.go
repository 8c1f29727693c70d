package scheduler

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// No name counts as a typing error before all nodes had time to announce themselves.
func TestNodeNames(t *testing.T) {
	var n nodeNames
	if names := n.known(dayOne); names != nil {
		t.Errorf("no node has announced itself, but the names are %q", names)
	}
	n.add("b", dayOne)
	n.add("a", dayOne)
	if names := n.known(dayOne.Add(time.Second)); names != nil {
		t.Errorf("at the start: %q", names)
	}
	if names := n.known(dayOne.Add(time.Hour)); !slices.Equal(names, []string{"a", "b"}) {
		t.Errorf("later: %q", names)
	}
}

// An entry that can never work is a problem, but not an urgent one. It is listed beside those of files.
func TestReportFlaws(t *testing.T) {
	list := &problemList{}
	r := reporter{to: list, dir: "/etc/dmonitor"}
	r.update(confdir.Problems{{File: "hosts.d/a/ssh", Message: "bad"}}, events.Merge([]events.Contribution{contribution("tokyo", "a", "b")}))
	r.updateFlaws(confdir.Problems{{File: "hosts.d/b/ssh", Message: "nodes: no node is known by the name tokio", Remedy: "did you mean tokyo?"}}, events.Catalog{})
	if want := "/etc/dmonitor/hosts.d/a/ssh: bad\nhosts.d/b/ssh: nodes: no node is known by the name tokio"; list.String() != want {
		t.Errorf("reported:\n%s\nwant:\n%s", list, want)
	}
	r.updateFlaws(nil, events.Catalog{})
	if want := "/etc/dmonitor/hosts.d/a/ssh: bad"; list.String() != want {
		t.Errorf("after the repair:\n%s", list)
	}
}

// The node that schedules for all reports what is wrong with the merged configuration. It uses the names that other nodes know,
// because a remote prober has no scheduler. The name of a node that has been down since the start doesn't count as a typing
// error.
func TestKnownNodes(t *testing.T) {
	t.Parallel()
	b, err := bus.Open(t.Context(), bus.Options{Node: "tokyo", Data: t.TempDir(), ClientListen: "127.0.0.1:0", Log: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = b.Close(context.Background()) }()
	if err := b.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	s, err := New(Options{Bus: b, Node: "tokyo", Dir: t.TempDir(), Log: zerolog.Nop(), Defaults: confdir.Defaults{}})
	if err != nil {
		t.Fatal(err)
	}
	long := time.Now().Add(-time.Hour)
	s.names.add("a-prober", long)
	s.names.add("tokyo", long)
	if _, mine := s.knownNodes(t.Context()); mine {
		t.Error("another node schedules for all, and this one reports")
	}
	s.leading.Store(true)
	id := events.TroubleID(events.TroubleKey{Kind: events.TroubleNode, Node: "paris"}, long)
	gone := events.Trouble{
		Trouble: id, ID: events.TroubleEventID(id, 1), Step: 1, Event: events.Began, Time: long, Began: long, Reason: "node paris is gone", By: "tokyo",
		Kind: events.TroubleNode, Node: "paris",
	}
	if _, err := b.ProposeTrouble(t.Context(), gone, 0); err != nil {
		t.Fatal(err)
	}
	if names, mine := s.knownNodes(t.Context()); !mine || !slices.Equal(names, []string{"a-prober", "paris", "tokyo"}) {
		t.Errorf("%q, %t", names, mine)
	}
	s.names = nodeNames{}
	s.knownNodes(t.Context())
	if names := s.names.known(time.Now().Add(time.Hour)); names != nil {
		t.Errorf("no node has announced itself, but the time for that has begun, with %q", names)
	}
}
