package scheduler

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAddAddresses(t *testing.T) {
	run := func(host string) events.Definition {
		d := definition(host, time.Minute)
		d.Plugin = "q"
		d.Run = d.WithSecrets([]string{"shop"})
		return d
	}
	s := confdir.Snapshot{Checks: []events.Definition{run("a"), run("b")}, Hosts: []events.HostFile{{Host: "b", Address: "10.0.0.1", Edited: dayOne}}}
	c, err := source.Compile(source.Folder{Name: "n", Snapshot: s}, nil, source.Secrets{}, dayOne)
	if err != nil {
		t.Fatal(err)
	}
	if got := slices.Concat(c.Checks[0].Args, c.Checks[1].Args); !slices.Equal(got, []string{"q:shop", "q:shop@10.0.0.1"}) {
		t.Errorf("published: %q", got)
	}
	if !reflects(events.Merge([]events.Contribution{c}), c) {
		t.Error("the node would publish its configuration again and again")
	}
}

func TestCopiesOfTheBeatSecretAreUrgent(t *testing.T) {
	c := events.Catalog{Secrets: map[string]events.Secret{"ping": {From: "a", Differ: []string{"b"}}, "shop": {From: "a", Differ: []string{"b"}}}}
	if flaws := confdir.Flaws(c, nil, 0); len(flaws) != 2 || !isUrgent(flaws[0]) || isUrgent(flaws[1]) {
		t.Errorf("flaws: %v", flaws)
	}
}
