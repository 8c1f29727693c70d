//go:build elections

package bus_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func catalogSurvives(t *testing.T, c *bustest.Cluster) {
	client := c.Client(t)
	got := follow(t, client)
	receive(t, "the first state", got)
	home := -1
	for i := range c.Len() {
		if c.Bus(i).ClientURL() == client.Conn().ConnectedUrl() {
			home = i
		}
	}
	if home < 0 {
		t.Fatalf("connected to %s, which is no member", client.Conn().ConnectedUrl())
	}
	c.Stop(home)
	defer c.Start(home)
	other := c.Bus((home + 1) % 3)
	eventually(t, "writing after the member stopped", func() bool {
		return other.PutContribution(within(t), contribution("n0", "three.example.com")) == nil
	})
	until(t, got, "three.example.com")
}

// What was stored is in the very next Catalog, on any member. Removed contributions are missing, and one that can't be read
// hides no others. The test has a cluster of its own, because contributions of other tests would disturb it.
func TestCatalogIsAsOfNow(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	// Catalog returns an error during an election, and while the copy that answers is behind. Its first answer counts.
	answer := func(i int) (cat events.Catalog, err error) {
		t.Helper()
		eventually(t, "an answer of Catalog", func() bool {
			if cat, err = c.Bus(i).Catalog(within(t)); err != nil {
				t.Logf("member %d: %v", i, err)
			}
			return err == nil || errors.Is(err, events.ErrVersion)
		})
		return cat, err
	}
	want := func(what string, hosts ...string) {
		t.Helper()
		for i := range c.Len() {
			cat, err := answer(i)
			if err != nil {
				t.Fatalf("%s, on member %d: %v", what, i, err)
			}
			var got []string
			for _, d := range cat.Sorted() {
				got = append(got, d.Host)
			}
			if !slices.Equal(got, hosts) {
				t.Errorf("%s, on member %d: %q, want %q", what, i, got, hosts)
			}
		}
	}
	want("nothing yet")
	for i := range 30 {
		eventually(t, "the contribution to be stored", func() bool { return c.Bus(i%3).PutContribution(within(t), contribution("n1", hostN(i))) == nil })
		want("after a change", hostN(i))
	}
	_, err := c.Bus(1).JetStream().Publish(within(t), "$KV.CONFIG.n2", []byte("{rubbish"))
	must(t, err)
	want("with rubbish", hostN(29))
	_, err = c.Bus(1).JetStream().Publish(within(t), "$KV.CONFIG.n3", []byte(`{"v":99,"node":"n3"}`))
	must(t, err)
	if _, err := answer(2); !errors.Is(err, events.ErrVersion) {
		t.Errorf("with a contribution of a newer version: %v, want ErrVersion", err)
	}
	if all, err := c.Bus(2).Contributions(within(t)); err != nil || len(all) != 1 {
		t.Errorf("contributions beside one of a newer version: %+v, %v", all, err)
	}
	_, err = c.Bus(1).JetStream().Publish(within(t), "$KV.CONFIG.n3", []byte("{rubbish"))
	must(t, err)
	kv, err := c.Bus(0).JetStream().KeyValue(within(t), events.BucketConfig)
	must(t, err)
	must(t, kv.Delete(within(t), "n1"))
	want("after a node was taken out")
}
