package scheduler

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// publish runs a scheduler on a bus, with a directory that has one recipient of a channel.
func publish(t *testing.T, b *bus.Bus, node string, source key.Source) *testkit.Log {
	t.Helper()
	dir, log := t.TempDir(), &testkit.Log{}
	file := filepath.Join(dir, "alert.d/slack/ops")
	if err := os.MkdirAll(filepath.Dir(file), 0o750); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte("url: https://example.com/geheim\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := New(Options{Bus: b, Node: node, Dir: dir, Key: source, Log: zerolog.New(log)})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- s.Run(ctx) }()
	t.Cleanup(func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
		if strings.Contains(log.String(), "geheim") {
			t.Errorf("the log has the secret:\n%s", log)
		}
	})
	return log
}

// awaitRecipient waits for the recipient in the merged configuration, as a reader of the bus sees it.
func awaitRecipient(t *testing.T, b *bus.Bus, what string, good func(events.Recipient) bool) events.Recipient {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), testrun.Patience())
	defer cancel()
	found := make(chan events.Recipient, 1)
	_ = b.FollowCatalog(ctx, func(c events.Catalog) {
		for _, r := range c.Recipients {
			if r.Address == "slack/ops" && good(r) {
				found <- r
				cancel()
				return
			}
		}
	})
	select {
	case r := <-found:
		return r
	default:
		t.Fatalf("%s: not in the configuration", what)
		return events.Recipient{}
	}
}

// One node has the file, and every node can send. While the cluster key is being changed, they still can; when the new key is in use, the
// old one is no longer needed.
func TestSecretsOfAnotherNode(t *testing.T) {
	t.Parallel()
	older, newer := key.New(), key.New()
	var ring atomic.Pointer[key.Ring]
	ring.Store(bustest.NewRing(t, older, newer))
	c := bustest.Keyed(t, ring.Load, ring.Load)
	publish(t, c.Bus(0), c.Name(0), ring.Load)
	opens := func(r events.Recipient, with *key.Ring) {
		t.Helper()
		plain, err := with.Open(r.Sealed, r.Address)
		if err != nil || !strings.Contains(string(plain), "https://example.com/geheim") || strings.Contains(r.Sealed, "geheim") || r.Holder != "" {
			t.Errorf("%+v: %v", r, err)
		}
	}
	opens(awaitRecipient(t, c.Bus(1), "sealed", func(r events.Recipient) bool { return r.Sealed != "" }), bustest.NewRing(t, older))

	next := bustest.NewRing(t, newer, older)
	ring.Store(next)
	resealed := awaitRecipient(t, c.Bus(1), "sealed again", func(r events.Recipient) bool { return key.SealedBy(r.Sealed) == next.IDs()[0] })
	opens(resealed, bustest.NewRing(t, newer))
}

// A node is down while the cluster key is changed. Another one encrypts its secrets again, so the old key can go.
func TestSecretsOfAbsentNode(t *testing.T) {
	t.Parallel()
	older, newer := key.New(), key.New()
	var ring atomic.Pointer[key.Ring]
	ring.Store(bustest.NewRing(t, older, newer))
	c := bustest.Keyed(t, ring.Load)
	sealed, err := ring.Load().Seal([]byte("geheim"), "slack/ops")
	if err != nil {
		t.Fatal(err)
	}
	gone := events.Contribution{Node: "gone", Recipients: []events.Recipient{{Address: "slack/ops", Sealed: sealed, Edited: time.Unix(1, 0)}}, Time: time.Now()}
	if err := c.Bus(0).PutContribution(t.Context(), gone); err != nil {
		t.Fatal(err)
	}
	s, err := New(Options{Bus: c.Bus(0), Node: c.Name(0), Dir: t.TempDir(), Key: ring.Load, Log: zerolog.Nop()})
	if err != nil {
		t.Fatal(err)
	}
	next := bustest.NewRing(t, newer, older)
	ring.Store(next)
	now := func() string {
		all, err := c.Bus(0).Contributions(t.Context())
		if err != nil || len(all) != 1 || len(all[0].Channels) != 1 {
			t.Fatalf("%+v, %v", all, err)
		}
		return all[0].Channels[0].Sealed
	}
	absent := s.renewSecretsOf(t.Context(), nil)
	if len(absent) != 1 || absent[0] != "gone" || now() != sealed {
		t.Errorf("absent are %q; a node that is down for a moment encrypts its secrets itself", absent)
	}
	s.state.handlePresence(events.Presence{Node: "gone", Site: "gone"}, time.Now())
	if got := s.renewSecretsOf(t.Context(), absent); len(got) > 0 || now() != sealed {
		t.Errorf("it is back, but absent are %q", got)
	}
	s.state.removeSilent(time.Now().Add(time.Hour))
	s.renewSecretsOf(t.Context(), absent)
	if plain, err := bustest.NewRing(t, newer).Open(now(), "slack/ops"); err != nil || string(plain) != "geheim" {
		t.Errorf("without the old key: %q, %v", plain, err)
	}
}

// Without a cluster key a secret never leaves its node. Everybody knows the recipient, and which node can send.
func TestSecretsWithoutKey(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := faketime.Member(t)
		publish(t, c.Bus(0), c.Name(0), nil)
		r := awaitRecipient(t, c.Bus(0), "without a key", func(events.Recipient) bool { return true })
		if r.Holder != c.Name(0) || r.Sealed != "" {
			t.Errorf("%+v, want the node as its holder", r)
		}
	})
}
