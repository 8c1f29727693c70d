package bus_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestTheDoorChecksRequestsThatAnotherNodeAnswers(t *testing.T) {
	t.Parallel()
	ring := bustest.NewRing(t)
	c := bustest.Keyed(t, fixed(ring), fixed(ring), fixed(ring))
	text, _, err := ring.Mint(events.CredentialOperator, "ann", time.Now(), time.Time{})
	must(t, err)
	file := filepath.Join(t.TempDir(), "ann.creds")
	must(t, os.WriteFile(file, text, 0o600))
	ann, err := bus.Open(within(t), bus.Options{URL: c.Bus(0).ClientURL(), Node: "laptop", Creds: file})
	must(t, err)
	t.Cleanup(func() { _ = ann.Close(context.Background()) })
	testkit.Eventually(t, "she learns that nobody takes her request", func() bool {
		_, err := ann.Conn().RequestWithContext(within(t), events.SubjectAccept+"ann", []byte("{}"))
		return errors.Is(err, nats.ErrNoResponders)
	})

	nodes := []string{c.Name(1), c.Name(2)}
	for i, node := range nodes {
		sub, err := c.Bus(i + 1).AnswerAcceptances(func(_ events.Acceptance, answer func(events.AcceptanceResult)) {
			answer(events.AcceptanceResult{Node: node})
		})
		must(t, err)
		t.Cleanup(sub.Stop)
	}
	testkit.Eventually(t, "both nodes answer", func() bool {
		all, _ := ann.AcceptLists(within(t), events.Acceptance{}, nodes)
		return len(all) == len(nodes)
	})

	viewer := events.Logins{People: []events.Person{{Name: "ann", Role: events.Viewer, NamedViewer: true}}}
	testkit.Eventually(t, "her file is stored", func() bool {
		return c.Bus(2).PutContribution(within(t), events.Contribution{Node: "git", Time: time.Now(), Logins: viewer}) == nil
	})
	testkit.Eventually(t, "she is refused", func() bool {
		_, err := ann.AcceptLists(within(t), events.Acceptance{}, nodes)
		return refusal.Is(err, refusal.Forbidden)
	})
	if err := ann.Repair(within(t), c.Name(1)); err == nil || !strings.Contains(err.Error(), "ann has the role viewer") {
		t.Errorf("a viewer's repair: %v", err)
	}

	t.Log("She still reads reports, also from a member that has started without a majority or a catalog.")
	reads := func(b *bus.Bus, want int) {
		testkit.Eventually(t, "the members report", func() bool {
			ctx, stop := context.WithTimeout(t.Context(), time.Second)
			defer stop()
			reports := 0
			for data := range b.Ask(ctx, events.SubjectMembers, nil) {
				reports += strings.Count(string(data), `"listed"`)
			}
			return reports == want
		})
	}
	reads(ann, c.Len())
	for i := range c.Len() {
		c.Stop(i)
	}
	c.Wipe(0)
	c.Open(0)
	later, err := bus.Open(within(t), bus.Options{URL: c.Bus(0).ClientURL(), Node: "laptop", Creds: file})
	must(t, err)
	t.Cleanup(func() { _ = later.Close(context.Background()) })
	reads(later, 1)
}
