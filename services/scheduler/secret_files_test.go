package scheduler

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A check with secrets runs at the address of its host, whether the source names that in the check, as 1.4 has stored it, or not.
func TestChecksWithSecretsKeepTheirAddress(t *testing.T) {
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
	stored := c
	stored.Checks = slices.Clone(c.Checks)
	stored.Checks[1].Args = []string{"q:shop@10.0.0.1"}
	for _, c := range []events.Contribution{c, stored} {
		cat := events.Merge([]events.Contribution{c})
		a, _ := cat.Checks[c.Checks[0].Check].Unwrap()
		b, _ := cat.Checks[c.Checks[1].Check].Unwrap()
		if len(a.Args) > 0 || !slices.Equal(b.Args, []string{"10.0.0.1"}) {
			t.Errorf("published as %q, the checks run with %q and %q", c.Checks[1].Args, a.Args, b.Args)
		}
		if !reflects(cat, c) {
			t.Error("the node would publish its configuration again and again")
		}
	}
}

func TestCopiesOfTheBeatSecretAreUrgent(t *testing.T) {
	c := events.Catalog{Secrets: map[string]events.Secret{"ping": {From: "a", Differ: []string{"b"}}, "shop": {From: "a", Differ: []string{"b"}}}}
	if flaws := confdir.Flaws(c, nil, 0); len(flaws) != 2 || !isUrgent(flaws[0]) || isUrgent(flaws[1]) {
		t.Errorf("flaws: %v", flaws)
	}
}
