//go:build cluster

package cluster

import (
	"context"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/demo/host"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// A gateway and the host behind it fail together: there is one mail, about the gateway, whichever fails first. Then the host
// goes down during a silence, and is still down when the silence is removed: then people are notified, once, although there
// are three mailers.
func TestQuietOnPurpose(t *testing.T) {
	t.Parallel()
	s := rig.NewStage(t, 3, interval)
	rig.WaitClients(t, s.Nodes)
	results := rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.results.>")
	s.WaitResults(t, results, 3)
	b := member(t, s.Nodes[1])
	gateway, child := events.Check{Host: "gw.example.com", Test: "tcp"}, events.Check{Host: "127.0.0.1", Test: "tcp"}
	gw := putGateway(t, b, gateway, child.Host)
	rig.Until(t, "all nodes check the gateway", func() bool {
		seen := map[string]bool{}
		for _, e := range results.Events() {
			if strings.HasSuffix(e.Subject, ".tcp."+gateway.Host) {
				seen[e.Subject] = true
			}
		}
		return len(seen) == 3
	})

	gw.Down()
	s.Host.Down()
	rig.Until(t, "nobody is notified of the host, on purpose", withheld(t, b, child, events.Opened, events.ByParent))
	mailed(t, s, "DOWN tcp on gw.example.com")
	if err := gw.Up(); err != nil {
		t.Fatal(err)
	}
	s.Up(t)
	rig.Until(t, "nor of its end", withheld(t, b, child, events.Closed, events.ByParent))
	mailed(t, s, "DOWN tcp on gw.example.com", "UP tcp on gw.example.com")

	done, err := b.Do(t.Context(), events.Order{By: "ann", Kind: events.OrderSilence, Pattern: child.Host, For: events.Millis(time.Hour)}, nil)
	if err != nil {
		t.Fatal(err)
	}
	s.Host.Down()
	rig.Until(t, "nobody is notified of the silenced host", withheld(t, b, child, events.Opened, events.BySilence))
	if _, err := b.Do(t.Context(), events.Order{By: "ann", Kind: events.OrderLift, Silence: done.Silence.ID}, nil); err != nil {
		t.Fatal(err)
	}
	mailed(t, s, "DOWN tcp on gw.example.com", "UP tcp on gw.example.com", "STILL DOWN tcp on 127.0.0.1")
	s.Up(t)
	mailed(t, s, "DOWN tcp on gw.example.com", "UP tcp on gw.example.com", "STILL DOWN tcp on 127.0.0.1", "UP tcp on 127.0.0.1")
	s.Settle(t, results, 3)
	if n := len(s.Inbox.Mails()); n != 4 {
		t.Errorf("%d mails, want 4", n)
	}
}

// member connects to a node as one of its own parts does.
func member(t *testing.T, n *rig.Node) *bus.Bus {
	t.Helper()
	file, _ := rig.Mint(t, rig.Key(), events.CredentialNode, "desk")
	b, err := bus.Open(t.Context(), bus.Options{URL: "nats://" + n.Addr + ":4222", Creds: file, Node: "desk", Log: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = b.Close(context.Background()) })
	return b
}

// putGateway adds a check of a gateway, and makes it the parent of a host.
func putGateway(t *testing.T, b *bus.Bus, gateway events.Check, behind string) *host.Host {
	t.Helper()
	gw, err := host.New(host.Options{HTTPListen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	rig.Background(t, gw.Run)
	_, port, err := net.SplitHostPort(gw.HTTPAddr())
	if err != nil {
		t.Fatal(err)
	}
	err = b.PutContribution(t.Context(), events.Contribution{
		Node: "desk", Time: time.Now(), Hosts: []events.HostFile{{Host: behind, Parents: []string{gateway.Host}, Edited: time.Now()}},
		Checks: []events.Definition{{
			Check: gateway, Plugin: "tcp", Args: []string{"-H", "127.0.0.1", "-p", port}, Timeout: events.Millis(time.Second),
			Interval: events.Millis(time.Second), Agree: 2, Edited: time.Now(),
		}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return gw
}

func withheld(t *testing.T, b *bus.Bus, c events.Check, e events.Event, why events.Cause) func() bool {
	return func() bool {
		found := false
		err := b.RemarksOf(t.Context(), c, time.Time{}, func(r events.Remark) error {
			found = found || r.Kind == events.Suppressed && r.Event == e && r.Cause == why
			return nil
		})
		return err == nil && found
	}
}

// mailed waits for the last of these mails, and fails unless they are all that came.
func mailed(t *testing.T, s *rig.Stage, want ...string) {
	t.Helper()
	var got []string
	rig.Until(t, "a mail: "+want[len(want)-1], func() bool {
		got = nil
		for _, m := range s.Inbox.Mails() {
			got = append(got, m.Subject)
		}
		return len(got) >= len(want)
	})
	if !slices.EqualFunc(got, want, strings.HasPrefix) {
		t.Fatalf("mails\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}
