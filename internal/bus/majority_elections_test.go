//go:build elections

package bus_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A member that restarts alone uses the configuration that it stored earlier, until the bus can be read. A member with no copy
// or a broken one has no configuration then, nor has a process that embeds no member. Majority returns the reason.
func TestWithoutMajority(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	for i := range c.Len() {
		eventually(t, "the majority", func() bool { return c.Bus(i).Majority(within(t)) == nil })
	}
	client := c.Client(t)
	eventually(t, "the majority, from a client", func() bool { return client.Majority(within(t)) == nil })
	eventually(t, "the contribution to be stored", func() bool {
		return c.Bus(0).PutContribution(within(t), contribution("n0", "one.example.com")) == nil
	})
	until(t, follow(t, c.Bus(0)), "one.example.com")
	until(t, follow(t, c.Bus(1)), "one.example.com")
	eventually(t, "both to have written it down", func() bool {
		for i := range 2 {
			if _, err := os.Stat(filepath.Join(c.Options(i).Data, "catalog.json")); err != nil {
				return false
			}
		}
		return true
	})

	for i := range c.Len() {
		c.Stop(i)
	}
	c.Open(0)
	alone := c.Bus(0)
	began := time.Now()
	got := follow(t, alone)
	until(t, got, "one.example.com")
	if took := time.Since(began); took < bus.RememberAfter {
		t.Errorf("remembered after %v, before it was sure that it has to", took)
	}
	eventually(t, "the two others to be named", func() bool { // A member that is slow to answer its own probe counts itself, too.
		why := alone.Majority(within(t))
		if t.Log(why); why == nil {
			t.Fatal("one of three is a majority")
		}
		return strings.Contains(why.Error(), "2 of 3 nodes away: 127.0.0.1:")
	})
	nobody, stop := context.WithTimeout(t.Context(), 20*time.Second)
	defer stop()
	asked := time.Now()
	if err := alone.Majority(nobody); err == nil || time.Since(asked) > 15*time.Second {
		t.Errorf("asked again: %v after %v", err, time.Since(asked))
	}

	must(t, os.WriteFile(filepath.Join(c.Options(1).Data, "catalog.json"), []byte("rubbish"), 0o600))
	c.Open(1)
	rubbish := follow(t, c.Bus(1)) // by now the two have a majority, or will soon
	if cat := receive(t, "the configuration", rubbish); len(cat.Checks) != 1 {
		t.Errorf("after rubbish: %+v", cat)
	}
	eventually(t, "the majority", func() bool { return alone.Majority(within(t)) == nil })
	eventually(t, "the change to be stored", func() bool {
		return alone.PutContribution(within(t), contribution("n1", "two.example.com")) == nil
	})
	until(t, got, "one.example.com", "two.example.com")
	c.Start(2)
}

// A leader that is cut off leads nobody, and soon learns that. The others have a majority.
func majorityCut(t *testing.T, c *bustest.Cluster) {
	for i := range c.Len() {
		eventually(t, "the majority", func() bool { return c.Bus(i).Majority(within(t)) == nil })
	}
	c.Cut(0)
	defer c.Heal(0)
	eventually(t, "the one that is cut off to know it", func() bool {
		err := c.Bus(0).Majority(within(t))
		return err != nil && strings.Contains(err.Error(), "2 of 3 nodes away")
	})
	eventually(t, "the majority without it", func() bool {
		return c.Bus(1).Majority(within(t)) == nil && c.Bus(2).Majority(within(t)) == nil
	})
	c.Heal(0)
	eventually(t, "the majority again", func() bool { return c.Bus(0).Majority(within(t)) == nil })
}

// Without a majority an order is refused soon, however long its sender would wait. Nobody receives a refused order: otherwise a
// silence would be in force that the log doesn't have. Everybody receives a stored one.
func TestRefusedOrder(t *testing.T) {
	t.Parallel()
	c := bustest.New(t, 3)
	down := check("www.example.com")
	lone := (leaderOf(t, c, events.StreamRemarks) + 1) % c.Len() // A leader would refuse an acknowledgement by itself.
	propose(t, c.Bus(lone), opened(down, "n0"), 0)
	ack := events.Order{Kind: events.OrderAcknowledge, Check: &down}
	silence := events.Order{Kind: events.OrderSilence, Pattern: "www.*", For: events.Millis(time.Hour)}
	var heard <-chan string
	for i := range c.Len() {
		heard = hearQuiet(t, c.Bus((lone+1+i)%c.Len())) // the lone one's comes last
		for _, o := range []events.Order{ack, silence} {
			o.By = string(o.Kind)
			eventually(t, "the stored messages to arrive", func() bool {
				_, err := c.Bus(lone).Do(within(t), o, nil)
				return err == nil && hears(heard, o.By, time.Second)
			})
		}
	}

	c.Cut(lone)
	eventually(t, "it to know that it is alone", func() bool { return c.Bus(lone).Majority(within(t)) != nil })
	for _, o := range []events.Order{ack, silence} {
		o.By = "nobody"
		patient, stop := context.WithTimeout(t.Context(), testrun.Patience()/4)
		if _, err := c.Bus(lone).Do(patient, o, nil); err == nil || patient.Err() != nil {
			t.Errorf("%s without a majority, or tried for all the time there was: %v", o.Kind, err)
		}
		stop()
		if hears(heard, o.By, 100*time.Millisecond) { // It would have arrived seconds before the refusal.
			t.Errorf("received %s, which was refused", o.Kind)
		}
	}
}

// hearQuiet returns the authors of the silences and remarks that a mailer receives.
func hearQuiet(t *testing.T, b *bus.Bus) <-chan string {
	t.Helper()
	heard := make(chan string, 100)
	stop, err := b.Hear(bus.Hearing{
		Presence: func(events.Presence) {}, Uncommitted: func(events.Uncommitted) {}, Told: func(events.Told) {},
		ToldAsk: func(events.ToldAsk) {}, Committed: func(string) {}, Outage: func(events.Outage) {}, Again: func() {},
		Remark:  func(r events.Remark) { heard <- r.By },
		Silence: func(s events.Silence) { heard <- s.By },
	})
	must(t, err)
	t.Cleanup(stop)
	return heard
}

// hears reports whether a message of this author arrives in time.
func hears(heard <-chan string, by string, wait time.Duration) bool {
	for end := time.After(wait); ; {
		select {
		case got := <-heard:
			if got == by {
				return true
			}
		case <-end:
			return false
		}
	}
}
