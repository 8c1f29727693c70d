// Package desktest helps to test that the changes of a desk reach the audit.
package desktest

import (
	"slices"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/desk"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// WithoutAudit calls do while the audit takes no entries. All other streams work.
func WithoutAudit(t *testing.T, b *bus.Bus, do func()) {
	t.Helper()
	listen := func(subject string) {
		s, err := b.JetStream().Stream(t.Context(), events.StreamAudit)
		if err != nil {
			t.Fatal(err)
		}
		config := s.CachedInfo().Config
		config.Subjects = []string{subject}
		if _, err := b.JetStream().UpdateStream(t.Context(), config); err != nil {
			t.Fatal(err)
		}
	}
	listen(events.SubjectAuditFiles)
	do()
	listen(events.AllAudit)
}

// Complete lets two nodes start, one after the other, and complete the audit from a trail.
func Complete(t *testing.T, b *bus.Bus, trail func(*bus.Bus) desk.Trail) {
	t.Helper()
	for range 2 {
		a := desk.NewAuditor(b, time.Now, zerolog.Nop(), trail(b))
		for range 2 { // The first step finds the changes, and the second one writes.
			testkit.Eventually(t, "a step succeeds", func() bool { return a.Step(t.Context()) == nil })
		}
	}
}

// Want fails the test unless the audit has exactly these entries of a kind, the oldest first, each as "who what".
func Want(t *testing.T, b *bus.Bus, kind store.AuditKind, want ...string) {
	t.Helper()
	all, err := store.NewAudit(b).List(t.Context(), store.AuditFilter{Kind: kind})
	var got []string
	for _, e := range slices.Backward(all) {
		got = append(got, e.Who()+" "+e.What())
	}
	if err != nil || !slices.Equal(got, want) {
		t.Fatalf("the audit has\n%q, want\n%q; %v", got, want, err)
	}
}

// Record stores an entry with a random id, as releases up to format 5 do.
func Record(t *testing.T, b *bus.Bus, e store.AuditEntry) {
	t.Helper()
	if err := store.NewAudit(b).Record(t.Context(), e); err != nil {
		t.Fatal(err)
	}
}
