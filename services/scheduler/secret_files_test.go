package scheduler

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/key"
)

func TestSealFiles(t *testing.T) {
	old, fresh := key.New(), key.New()
	with := func(keys string) secrets {
		ring, err := key.Parse("key", []byte(keys))
		if err != nil {
			t.Fatal(err)
		}
		return secrets{key: func() *key.Ring { return ring }}
	}
	files, values := []events.Secret{{Name: "shop"}}, map[string]events.SecretValue{"shop": events.NewSecretValue("geheim")}
	if got, err := (secrets{}).sealFiles(files, values); err != nil || got[0].Sealed != "" {
		t.Errorf("without a key: %+v, %v", got, err)
	}
	stored, err := with(old).sealFiles(files, values)
	if err != nil {
		t.Fatal(err)
	}
	both := with(fresh + "\n" + old)
	kept, err := both.sealFiles(stored, nil)
	if err != nil {
		t.Fatal(err)
	}
	for rule, sealed := range map[string]string{"the file is bad now": kept[0].Sealed, "its node is down": both.renewed(nil, stored...)[stored[0].Sealed]} {
		if plain, err := with(fresh).ring().Open(sealed, events.SecretContext("shop")); err != nil || string(plain) != "geheim" {
			t.Errorf("%s, and the key was changed: %q, %v", rule, plain, err)
		}
	}
}

func TestAddAddresses(t *testing.T) {
	run := func(host string) events.Definition {
		return events.Definition{Run: events.Run{Check: events.Check{Host: host, Test: "q"}, Plugin: "q"}.WithSecrets([]string{"shop"})}
	}
	c := events.Contribution{Node: "n", Checks: []events.Definition{run("a"), run("b")}, Hosts: []events.HostFile{{Host: "b", Address: "10.0.0.1"}}}
	addAddresses(&c)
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
