package feature

import (
	"errors"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
)

// A node that was down during the whole upgrade has no stored format.
func TestRemindMeWaitsForANodeThatWasNeverSeen(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	b := c.Bus(0)
	put := func(i int) {
		testkit.Eventually(t, "the format is stored", func() bool { return store.NewFormats(b).Put(t.Context(), c.Name(i), events.Format) == nil })
	}
	put(0)
	put(1)
	testkit.Eventually(t, "the others know the node's name", func() bool { // They learn it from its first report.
		members, _ := b.AskMembers(t.Context())
		return slices.ContainsFunc(members, func(m bus.Member) bool {
			return m.Name == c.Name(0) && slices.Contains(slices.Collect(maps.Values(m.Known)), c.Name(2))
		})
	})
	c.Stop(2)
	testkit.Eventually(t, "it is refused", func() bool {
		err := MayRemind(t.Context(), b)
		if err == nil {
			t.Fatal("it is allowed")
		}
		return errors.Is(err, ErrOlder) && strings.HasSuffix(err.Error(), " on "+c.Name(2))
	})
	if byLabel, byHost := MaySilence(t.Context(), b, "*/*{team=db}"), MaySilence(t.Context(), b, "db*"); !errors.Is(byLabel, ErrOlder) || byHost != nil {
		t.Errorf("a silence by label: %v; by host: %v", byLabel, byHost)
	}
	put(2)
	testkit.Eventually(t, "it is allowed", func() bool { return MayRemind(t.Context(), b) == nil })
}
