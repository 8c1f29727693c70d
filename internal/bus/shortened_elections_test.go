//go:build elections

package bus_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// loseBeginning removes the outages before a sequence from the copy of a stopped member, and leaves the rest of its data alone. A fast
// clock did that to older versions.
func loseBeginning(t *testing.T, data string, before uint64) {
	t.Helper()
	scratch := t.TempDir()
	must(t, os.CopyFS(filepath.Join(scratch, "bus-cluster"), os.DirFS(filepath.Join(data, "bus-cluster"))))
	alone := bustest.On(t, scratch)
	must(t, streamOf(t, alone.Bus(0), events.StreamOutages).Purge(within(t), jetstream.WithPurgeSequence(before)))
	alone.Stop(0)
	messages := filepath.Join("jetstream", "$G", "streams", events.StreamOutages, "msgs")
	must(t, os.RemoveAll(filepath.Join(data, "bus-cluster", messages)))
	must(t, os.Rename(filepath.Join(scratch, "bus-single", messages), filepath.Join(data, "bus-cluster", messages)))
}

// alwaysReads reports whether so many readings in a row find all outages that no copy is left out by chance.
func alwaysReads(t *testing.T, b *bus.Bus, outages int) bool {
	for range 60 {
		if last, err := b.LastOutages(oneTry(t)); err != nil || len(last) != outages {
			return false
		}
	}
	return true
}

func TestACopyWithoutItsBeginningIsAvoidedAndRepaired(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	for _, host := range []string{"a", "b", "c"} {
		eventually(t, "an outage", func() bool { _, err := c.Bus(0).Propose(oneTry(t), opened(check(host), "n0"), 0); return err == nil })
	}
	must(t, c.Bus(0).CatchUp(within(t)))
	must(t, c.Bus(1).CatchUp(within(t)))
	c.Stop(1)
	c.Stop(2)
	loseBeginning(t, c.Options(1).Data, 3)

	// While n2 is down, n1 is needed for the majority.
	c.Start(1)
	eventually(t, "n1 asks for a repair", func() bool { return strings.Contains(c.Log(), "dmonitor nodes repair n1") })
	for i := range 2 {
		eventually(t, "only n0 answers "+c.Name(i), func() bool { return alwaysReads(t, c.Bus(i), 3) })
	}
	eventually(t, "n1 is asked to lead", func() bool {
		answer, err := c.Bus(0).Conn().RequestWithContext(oneTry(t), "$JS.API.STREAM.LEADER.STEPDOWN.OUTAGES", []byte(`{"placement":{"preferred":"n1"}}`))
		return err == nil && strings.Contains(string(answer.Data), `"success":true`)
	})
	eventually(t, "n0 leads again", func() bool { return leaderOf(t, c, events.StreamOutages) == 0 })
	if err := c.Bus(0).Repair(within(t), "n1"); err == nil {
		t.Fatal("n1 gives up its copies although n2 is down")
	}

	c.Start(2)
	eventually(t, "n1 accepts the repair", func() bool { return c.Bus(0).Repair(within(t), "n1") == nil })
	if err := receive(t, "n1 starts again", c.Bus(1).Failed()); !errors.Is(err, bus.ErrStartAgain) {
		t.Fatal(err)
	}
	c.Stop(1)
	c.Start(1)
	must(t, c.Bus(1).CatchUp(within(t)))
}
